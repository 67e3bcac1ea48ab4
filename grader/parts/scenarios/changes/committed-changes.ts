import { printDistinctly } from '#grader/parts/scenarios/awkward-data';
import { equalValues } from '#harness/checkers/difference';
import type { StoreGroup } from '#harness/scenario/store/store-group';
import { compareBytes, toHex } from '#kit/bytes';
import type { Change, ChangedTransaction } from '#kit/changes/change';
import type { MemTree } from '#kit/engines/mem-tree';
import { decodeVersionKey, versionKey } from '#kit/mvcc/keys';
import { WriteKind, decodeWrite } from '#kit/mvcc/write';
import { printTimestamp } from '#kit/timestamp';

/** Reads from the disks all committed transactions that changed data, ordered by commit timestamp. */
export function committedTransactions(group: StoreGroup): readonly ChangedTransaction[] {
  const changes = new Map<string, Change>();
  for (const { disk } of group.stores)
    for (const change of changesOn(disk.tree)) changes.set(`${change.commitTimestamp} ${toHex(change.key)}`, change);
  return transactionsOf([...changes.values()]);
}

export function* changesOn(tree: MemTree): Generator<Change> {
  const records = tree.cursor('write');
  for (let record = records.next(); record !== undefined; record = records.next()) {
    const { kind, startTimestamp } = decodeWrite(record.value);
    if (kind !== WriteKind.Put && kind !== WriteKind.Delete) continue;
    const { userKey: key, timestamp: commitTimestamp } = decodeVersionKey(record.key);
    const value = kind === WriteKind.Put ? tree.get('default', versionKey(key, startTimestamp)) : undefined;
    yield { key, value, startTimestamp, commitTimestamp };
  }
}

export function transactionsOf(changes: readonly Change[]): readonly ChangedTransaction[] {
  const transactions = Map.groupBy(changes, ({ commitTimestamp }) => commitTimestamp);
  const ordered = [...transactions].sort(([left], [right]) => (left < right ? -1 : 1));
  return ordered.map(([commitTimestamp, own]) => ({
    startTimestamp: own[0]!.startTimestamp,
    commitTimestamp,
    changes: own.sort((left, right) => compareBytes(left.key, right.key)),
  }));
}

export function isSameTransaction(left?: ChangedTransaction, right?: ChangedTransaction): boolean {
  const fields = ({ startTimestamp, commitTimestamp, changes }: ChangedTransaction): object => ({
    startTimestamp,
    commitTimestamp,
    changes: changes.map(({ key, value }) => ({ key, value })),
  });
  return equalValues(left && fields(left), right && fields(right));
}

/** Formats a transaction for messages: `transaction 5, committed at 8: "a"="1", "b" deleted`. */
export function describeTransaction({ startTimestamp, commitTimestamp, changes }: ChangedTransaction): string {
  const texts = changes.map((change) => describeChange(change));
  return (
    `transaction ${printTimestamp(startTimestamp)}, committed at ${printTimestamp(commitTimestamp)}: ` +
    `${texts.join(', ') || 'no changes'}`
  );
}

export function describeChange({ key, value }: Pick<Change, 'key' | 'value'>): string {
  return value === undefined ? `${printDistinctly(key)} deleted` : `${printDistinctly(key)}=${printDistinctly(value)}`;
}
