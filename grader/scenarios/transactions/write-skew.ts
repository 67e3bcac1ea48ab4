import type { Transaction } from '#harness/checkers/snapshot-isolation/transaction';
import type { ScenarioContext } from '#harness/scenario/context';

/**
 * Covers "write skew": two transactions that both committed, each of which read a key that the other one wrote at the
 * same time. Snapshot isolation allows it, serializability does not. A solution that prevents it refuses transactions
 * that may commit.
 */
export function coverWriteSkew(context: Pick<ScenarioContext, 'cover'>, transactions: readonly Transaction[]): void {
  const writers = transactions.filter(
    ({ status, commitTimestamp }) => status === 'committed' && commitTimestamp !== undefined,
  );
  const hasSkew = writers.some((left) => writers.some((right) => left.id < right.id && isSkew(left, right)));
  if (hasSkew) context.cover('write skew');
}

function isSkew(left: Transaction, right: Transaction): boolean {
  const areConcurrent = left.startTimestamp < right.commitTimestamp! && right.startTimestamp < left.commitTimestamp!;
  return areConcurrent && readsWriteOf(left, right) && readsWriteOf(right, left);
}

/** Whether `reader` read a key that `writer` wrote. */
function readsWriteOf(reader: Transaction, writer: Transaction): boolean {
  const written = new Set(writer.operations.flatMap((operation) => (operation.kind === 'write' ? operation.key : [])));
  return reader.operations.some((operation) => operation.kind === 'read' && written.has(operation.key));
}
