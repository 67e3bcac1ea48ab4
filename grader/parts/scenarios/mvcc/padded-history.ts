/**
 * Gives a key the records of many other transactions, which do not change the right result of a call. They fill unused
 * timestamps: before the key's oldest record, just before the timestamp of the call, and after the newest record.
 */
import { bytesOf } from '#kit/bytes';
import { UINT64_BYTES, putUint64, putUint64Descending } from '#kit/codec/uint64';
import type { MemTree } from '#kit/engines/mem-tree';
import { MAX_TIMESTAMP, versionKey } from '#kit/mvcc/keys';
import { type CommittedWrite, WriteKind, encodeWrite } from '#kit/mvcc/write';

import type { EntryRun } from './padded-reader';
import { modelOfKey } from './region-model';

export interface HistoryOptions {
  /** The start timestamp of the transaction that makes the call. */
  readonly timestamp: bigint;
  /** The number of records in each of the three places. */
  readonly count: number;
  /** Consecutive numbers select different kinds and places. */
  readonly turn: number;
  /** Whether the call is a prewrite, for which a newer record would be a conflict. */
  readonly isPrewrite?: boolean;
}

/** If the timestamps of a case are so far apart, padding fits between any two of them. */
export const ROOMY_STEP = 2_400n;
/** Padding keeps this distance from the next timestamp of the case, because the case may use its neighbours later. */
const MARGIN = 100n;

const { Put, Delete, Lock, Rollback } = WriteKind;
const IDLE_KINDS = [[Rollback, Lock], [Rollback], [Lock]];
const ANY_KINDS = [[Put], [Put, Rollback, Delete, Lock], [Delete], [Rollback]];

export function paddedHistory(disk: MemTree, key: Uint8Array, options: HistoryOptions): EntryRun[] {
  const { timestamp, count, turn, isPrewrite } = options;
  const { locks, writes } = modelOfKey(disk, key);
  const starts = [...locks, ...writes].map(({ startTimestamp }) => startTimestamp);
  const used = [timestamp, ...starts, ...writes.map(({ commitTimestamp }) => commitTimestamp)];
  used.sort((left, right) => (left < right ? -1 : 1));
  const own = writes.find(({ startTimestamp }) => startTimestamp === timestamp);
  const ends = new Set([used[0]!, isPrewrite ? timestamp : (own?.commitTimestamp ?? timestamp)]);
  // In one turn of three, the newest record of the case stays the newest, unless the call must find its own record.
  if (!isPrewrite && (turn % 3 !== 1 || own !== undefined)) ends.add(used.at(-1)! + 2n ** 30n);

  const isVersion = ({ kind }: CommittedWrite): boolean => kind === Put || kind === Delete;
  const visible = writes.find((write) => isVersion(write) && write.commitTimestamp <= timestamp);
  return [...ends].flatMap((end) => {
    const previous = used.findLast((other) => other < end) ?? 0n;
    if (end > MAX_TIMESTAMP || end - previous <= 2n * (BigInt(count) + MARGIN) - 1n) return [];
    // While a key is locked, other transactions can only be rolled back on it.
    const isLocked =
      locks.some(({ startTimestamp }) => startTimestamp < end) ||
      writes.some(({ startTimestamp, commitTimestamp }) => startTimestamp < end && end <= commitTimestamp);
    const isHidden = end > timestamp || (visible !== undefined && end <= visible.startTimestamp);
    const choices = isHidden ? ANY_KINDS : IDLE_KINDS;
    return runsOf(key, end - MARGIN, count, isLocked ? [Rollback] : choices[turn % choices.length]!);
  });
}

/** The records and values of `count` transactions. The newest starts at `newest`, and they take turns with `kinds`. */
function runsOf(key: Uint8Array, newest: bigint, count: number, kinds: readonly WriteKind[]): EntryRun[] {
  const startAt = (i: number): bigint => newest - BigInt(2 * i);
  const kindAt = (i: number): WriteKind => kinds[i % kinds.length]!;
  // Changing the timestamp of an encoded key or record is much faster than encoding it again.
  const [anyKey, anyRecords] = [versionKey(key, 0n), kinds.map((kind) => encodeWrite({ kind, startTimestamp: 0n }))];
  const keyAt = (timestamp: bigint): Uint8Array => {
    const bytes = anyKey.slice();
    putUint64Descending(bytes, bytes.length - UINT64_BYTES, timestamp);
    return bytes;
  };
  const recordAt = (i: number): Uint8Array => {
    const bytes = anyRecords[i % kinds.length]!.slice();
    putUint64(bytes, bytes.length - UINT64_BYTES, startAt(i));
    return bytes;
  };
  const records = runOf('write', count, (i) => keyAt(kindAt(i) === Rollback ? startAt(i) : startAt(i) + 1n), recordAt);
  if (kinds[0] !== Put) return [records];
  const keyOfValue = (i: number): Uint8Array => keyAt(startAt(i * kinds.length));
  return [records, runOf('default', Math.ceil(count / kinds.length), keyOfValue, () => bytesOf('padding'))];
}

function runOf(cf: string, length: number, keyAt: EntryRun['keyAt'], valueAt: EntryRun['valueAt']): EntryRun {
  return { cf, length, keyAt, valueAt, first: keyAt(0), last: keyAt(length - 1) };
}
