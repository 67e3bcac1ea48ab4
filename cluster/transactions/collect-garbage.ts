import { EMPTY_BYTES, equalBytes } from '#kit/bytes';
import { decodeVersionKey, lockKey, versionKey, versionRange } from '#kit/mvcc/keys';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { type CommittedWrite, WriteKind, decodeWrite } from '#kit/mvcc/write';
import { type GCRequest, GCResponse } from '#kit/wire/kvrpc';

/**
 * A request does not read or delete more records than this, so that it takes a short time and its batch fits into a
 * message.
 */
const READS_MAX = 10_000;
const DELETES_MAX = 1_000;

/**
 * Deletes versions in the region that no transaction with a start timestamp of `request.safePoint` or later reads, from
 * `request.startKey` on. Of each key, the newest version up to the safe point stays, unless it is a delete. The
 * response says where the next request begins.
 *
 * The caller makes sure that no transaction with an earlier start timestamp exists any more: it has resolved their
 * locks, and their clients have given up. Such a transaction would miss versions, and conflicts with them.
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

/** Whether a record is garbage. Takes the records of one key, the newest first. */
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
 * @param transaction its start timestamp is the safe point
 * @param start in the key space of the region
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
        if (reads >= READS_MAX || keys.length === DELETES_MAX) return { keys, nextKey: lockKey(userKey) };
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

/** @returns whether all garbage of the key is deleted: the request may have deleted enough before */
async function deleteGarbage(transaction: MvccTransaction, key: Uint8Array): Promise<boolean> {
  const { batch } = transaction;
  const garbage = await garbageOf(transaction, key);
  const room = Math.max(0, DELETES_MAX - batch.length);
  // The oldest first: a delete must stay as long as there is a version that it hides.
  for (const { kind, startTimestamp, commitTimestamp } of garbage.reverse().slice(0, room)) {
    batch.push({ type: 'delete', cf: 'write', key: versionKey(key, commitTimestamp) });
    if (kind === WriteKind.Put) batch.push({ type: 'delete', cf: 'default', key: versionKey(key, startTimestamp) });
  }
  return garbage.length <= room;
}

/** The newest first. */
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
