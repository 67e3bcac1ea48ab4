import { cover } from '#cluster/coverage';
import { EMPTY_BYTES, equalBytes } from '#kit/bytes';
import { decodeVersionKey, lockKey, versionKey, versionRange } from '#kit/mvcc/keys';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { type CommittedWrite, WriteKind, decodeWrite } from '#kit/mvcc/write';
import { type GCRequest, GCResponse } from '#kit/wire/kvrpc';

/**
 * Limits on the records that one request reads and deletes. They keep the request short, and its batch small enough for
 * one Raft message.
 */
const READS_MAX = 10_000;
const DELETES_MAX = 1_000;

/**
 * Deletes the region's versions that no transaction at `request.safePoint` or later can read, starting at
 * `request.startKey`. For each key, the newest version up to the safe point is kept, unless it is a delete. The
 * response says where the next request continues.
 *
 * The caller must ensure that all transactions that started before the safe point have ended, and that their locks are
 * resolved. Such a transaction would miss deleted versions in its reads and its conflict checks.
 */
export async function kvGC(store: MvccStore, { safePoint, startKey }: GCRequest): Promise<GCResponse> {
  const { keys, nextKey } = await store.read(safePoint, (transaction) => findGarbage(transaction, startKey));
  if (keys.length === 0) return GCResponse.create({ nextKey });
  return store.update(safePoint, keys, async (transaction) => {
    for (const key of keys)
      if (!(await deleteGarbage(transaction, key))) return GCResponse.create({ nextKey: lockKey(key) });
    return GCResponse.create({ nextKey });
  });
}

/**
 * Returns a stateful predicate that tells whether a write record is garbage. Call it with the records of one key, from
 * the newest to the oldest.
 */
function garbageFilter(safePoint: bigint): (record: CommittedWrite) => boolean {
  let isHidden = false;
  return ({ commitTimestamp, kind }) => {
    if (commitTimestamp > safePoint) return false;
    const isRead = kind === WriteKind.Put && !isHidden;
    isHidden ||= kind === WriteKind.Put || kind === WriteKind.Delete;
    return !isRead;
  };
}

/**
 * Finds user keys that have garbage, in ascending order.
 * @param transaction has the safe point as its start timestamp
 * @param start the encoded key at which the search begins
 */
async function findGarbage({ reader, startTimestamp: safePoint }: MvccTransaction, start: Uint8Array) {
  const records = reader.iterator('write', { start });
  const keys: Uint8Array[] = [];
  let current: Uint8Array | undefined;
  let isGarbage = garbageFilter(safePoint);
  let reads = 0;
  try {
    for (let record = await records.next(); record !== undefined; record = await records.next()) {
      const { userKey, timestamp } = decodeVersionKey(record.key);
      if (current === undefined || !equalBytes(current, userKey)) {
        if (reads >= READS_MAX || keys.length === DELETES_MAX) {
          cover(`a collection reached its limit of ${reads >= READS_MAX ? 'reads' : 'keys'}`);
          return { keys, nextKey: lockKey(userKey) };
        }
        current = userKey;
        isGarbage = garbageFilter(safePoint);
      }
      reads++;
      if (isGarbage({ ...decodeWrite(record.value), commitTimestamp: timestamp }) && keys.at(-1) !== current)
        keys.push(current);
    }
    return { keys, nextKey: EMPTY_BYTES };
  } finally {
    records.close();
  }
}

/**
 * Adds deletes for the garbage of one key to the batch, until the batch reaches `DELETES_MAX`.
 * @returns whether all garbage of the key fitted into the batch
 */
async function deleteGarbage(transaction: MvccTransaction, key: Uint8Array): Promise<boolean> {
  const { batch } = transaction;
  const garbage = await garbageOf(transaction, key);
  const room = Math.max(0, DELETES_MAX - batch.length);
  // Delete the oldest records first. If a tombstone were deleted before the versions that it hides, they would become
  // visible again.
  for (const { kind, startTimestamp, commitTimestamp } of garbage.reverse().slice(0, room)) {
    batch.push({ type: 'delete', cf: 'write', key: versionKey(key, commitTimestamp) });
    if (kind === WriteKind.Put) batch.push({ type: 'delete', cf: 'default', key: versionKey(key, startTimestamp) });
  }
  if (garbage.length > room) cover('a collection reached its limit of deletes');
  return garbage.length <= room;
}

/** The write records of the key that are garbage, from the newest to the oldest. */
async function garbageOf(
  { reader, startTimestamp: safePoint }: MvccTransaction,
  key: Uint8Array,
): Promise<CommittedWrite[]> {
  const records = reader.iterator('write', versionRange(key, { newest: safePoint }));
  const isGarbage = garbageFilter(safePoint);
  const garbage: CommittedWrite[] = [];
  try {
    for (let record = await records.next(); record !== undefined; record = await records.next()) {
      const write = { ...decodeWrite(record.value), commitTimestamp: decodeVersionKey(record.key).timestamp };
      if (isGarbage(write)) garbage.push(write);
    }
    return garbage;
  } finally {
    records.close();
  }
}
