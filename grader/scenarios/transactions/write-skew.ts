import type { Transaction } from '#harness/checkers/snapshot-isolation/transaction';
import type { ScenarioContext } from '#harness/scenario/context';

/**
 * Reports the coverage point "write skew": two concurrent transactions both committed, and each read a key that the
 * other wrote. Snapshot isolation allows this; serializability does not. A solution that prevents it aborts
 * transactions that may commit.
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
