// The locks, records and values of one key.
import type { IteratorRange } from '#kit/engine';
import { decodeVersionKey, lockKey, versionKey, versionRange } from '#kit/mvcc/keys';
import { type Lock, decodeLock, encodeLock } from '#kit/mvcc/lock';
import type { MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { type CommittedWrite, type Write, WriteKind, decodeWrite, encodeWrite } from '#kit/mvcc/write';

export async function getLock({ reader }: MvccTransaction, key: Uint8Array): Promise<Lock | undefined> {
  const bytes = await reader.get('lock', lockKey(key));
  return bytes && decodeLock(bytes);
}

export function putLock({ batch }: MvccTransaction, key: Uint8Array, lock: Lock): void {
  batch.push({ type: 'put', cf: 'lock', key: lockKey(key), value: encodeLock(lock) });
}

export function deleteLock({ batch }: MvccTransaction, key: Uint8Array): void {
  batch.push({ type: 'delete', cf: 'lock', key: lockKey(key) });
}

export async function getValue(transaction: MvccTransaction, key: Uint8Array): Promise<Uint8Array | undefined> {
  const range = versionRange(key, { newest: transaction.startTimestamp });
  const version = await findRecord(
    transaction,
    range,
    ({ kind }) => kind === WriteKind.Put || kind === WriteKind.Delete,
  );
  return version?.kind === WriteKind.Put
    ? transaction.reader.get('default', versionKey(key, version.startTimestamp))
    : undefined;
}

export function putValue({ batch, startTimestamp }: MvccTransaction, key: Uint8Array, value: Uint8Array): void {
  batch.push({ type: 'put', cf: 'default', key: versionKey(key, startTimestamp), value });
}

export function deleteValue({ batch, startTimestamp }: MvccTransaction, key: Uint8Array): void {
  batch.push({ type: 'delete', cf: 'default', key: versionKey(key, startTimestamp) });
}

export function putWrite({ batch }: MvccTransaction, key: Uint8Array, commitTimestamp: bigint, write: Write): void {
  batch.push({ type: 'put', cf: 'write', key: versionKey(key, commitTimestamp), value: encodeWrite(write) });
}

export function currentWrite(transaction: MvccTransaction, key: Uint8Array): Promise<CommittedWrite | undefined> {
  const { startTimestamp } = transaction;
  // Choice: only the result is prescribed. The search begins at the start timestamp, and goes towards the newest
  // record.
  const range = { ...versionRange(key, { oldest: startTimestamp }), isDescending: true };
  return findRecord(transaction, range, (write) => write.startTimestamp === startTimestamp);
}

export function mostRecentWrite(transaction: MvccTransaction, key: Uint8Array): Promise<CommittedWrite | undefined> {
  return findRecord(transaction, { ...versionRange(key, {}), expected: 1 }, () => true);
}

async function findRecord(
  { reader }: MvccTransaction,
  range: IteratorRange,
  isWanted: (write: Write) => boolean,
): Promise<CommittedWrite | undefined> {
  const records = reader.iterator('write', range);
  try {
    for (let record = await records.next(); record; record = await records.next()) {
      const write = decodeWrite(record.value);
      if (isWanted(write)) return { ...write, commitTimestamp: decodeVersionKey(record.key).timestamp };
    }
    return undefined;
  } finally {
    records.close();
  }
}
