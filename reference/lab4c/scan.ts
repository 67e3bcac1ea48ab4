/** Part 4c: reads the keys of a range. */
import { getLock, getValue } from '#labs/lab4a/mvcc';
import { EMPTY_BYTES, equalBytes } from '#kit/bytes';
import { locked } from '#kit/mvcc/key-errors';
import { decodeVersionKey, lockKey, nextUserKey, versionKey } from '#kit/mvcc/keys';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { WriteKind, decodeWrite } from '#kit/mvcc/write';
import type { KvPair, ScanRequest, ScanResponse } from '#kit/wire/kvrpc';

import { nextKey } from './scanner';

/**
 * Reads up to `request.limit` keys from `request.startKey` on, as `kvGet` would see them at the
 * timestamp `request.version`.
 *
 * The rules are in "Keys of a scan" and "Locks in a scan": `npx typekv docs lab4c#keys-of-a-scan`.
 *
 * @hint
 * Inside one `store.read`, find a key with `nextKey` and read it as `kvGet` does. Continue from
 * `nextUserKey` of that key, which skips its older records. A key without a value and without an
 * error does not count, and does not end the scan.
 */
export function kvScan(
  store: MvccStore,
  { startKey, limit, version }: ScanRequest,
): Promise<ScanResponse> {
  return store.read(version, async (transaction) => {
    const pairs: KvPair[] = [];
    let key = await nextKey(transaction, startKey);
    while (key !== undefined && pairs.length < limit) {
      const pair = await readPair(transaction, key);
      if (pair !== undefined) pairs.push(pair);
      const rest = await readInOnePass(transaction, nextUserKey(key), pairs, limit);
      key = pairs.length < limit ? await nextKey(transaction, rest) : undefined;
    }
    return { pairs };
  });
}

/** `undefined` if the key does not exist at the timestamp of the transaction. */
async function readPair(
  transaction: MvccTransaction,
  key: Uint8Array,
): Promise<KvPair | undefined> {
  const lock = await getLock(transaction, key);
  if (lock !== undefined && lock.startTimestamp <= transaction.startTimestamp) {
    return { key, value: EMPTY_BYTES, error: locked(key, lock) };
  }
  const value = await getValue(transaction, key);
  return value && { key, value };
}

/** After so many old records of one key, a new iterator is cheaper than reading on. */
const OLD_RECORDS_MAX = 8;

/**
 * An optimization: `nextKey` and `readPair` open three iterators for each key. This function needs
 * only one for all keys from `start` on, as long as a key has no lock and its newest record is a
 * version that the transaction sees.
 *
 * @returns the first key that it has not read
 */
async function readInOnePass(
  transaction: MvccTransaction,
  start: Uint8Array,
  pairs: KvPair[],
  limit: number,
): Promise<Uint8Array> {
  if (pairs.length >= limit) return start;
  const { reader, startTimestamp } = transaction;
  const locks = reader.iterator('lock', { start: lockKey(start) });
  const firstLock = await locks.next().finally(() => locks.close());
  const records = reader.iterator('write', {
    start: lockKey(start),
    ...(firstLock && { end: firstLock.key }),
  });
  let last: Uint8Array | undefined;
  let oldRecords = 0;
  try {
    while (pairs.length < limit && oldRecords < OLD_RECORDS_MAX) {
      const record = await records.next();
      if (record === undefined) break;
      const { userKey: key, timestamp } = decodeVersionKey(record.key);
      oldRecords = last !== undefined && equalBytes(key, last) ? oldRecords + 1 : 0;
      if (oldRecords > 0) continue;
      const { kind, startTimestamp: writtenAt } = decodeWrite(record.value);
      if (timestamp > startTimestamp || kind === WriteKind.Rollback || kind === WriteKind.Lock) {
        break;
      }
      const value =
        kind === WriteKind.Put
          ? await reader.get('default', versionKey(key, writtenAt))
          : undefined;
      if (value !== undefined) pairs.push({ key, value });
      last = key;
    }
  } finally {
    records.close();
  }
  return last === undefined ? start : nextUserKey(last);
}
