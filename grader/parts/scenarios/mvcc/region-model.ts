/** The data of a region as plain lists. Tests build their situations from them, and never change a list. */
import { equalBytes } from '#kit/bytes';
import type { KeyValue, WriteBatch } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { decodeUserKey, decodeVersionKey, lockKey, versionRange } from '#kit/mvcc/keys';
import { type Lock, decodeLock } from '#kit/mvcc/lock';
import { type CommittedWrite, decodeWrite } from '#kit/mvcc/write';

import { committed, lockedBy, storedValue } from './records';

interface OfKey {
  readonly key: Uint8Array;
}

export interface RegionModel {
  readonly locks: readonly (OfKey & Lock)[];
  readonly writes: readonly (OfKey & CommittedWrite)[];
  readonly values: readonly (OfKey & { readonly startTimestamp: bigint; readonly value: Uint8Array })[];
}

export const EMPTY_REGION: RegionModel = { locks: [], writes: [], values: [] };

/** Converts the model into the records that must be on the disk. */
export function recordsOf({ locks, writes, values }: RegionModel): WriteBatch {
  return [
    ...locks.map(({ key, ...lock }) => lockedBy(key, lock.startTimestamp, lock)),
    ...writes.map(({ key, kind, startTimestamp, commitTimestamp, origin }) =>
      committed(key, kind, startTimestamp, commitTimestamp, origin),
    ),
    ...values.map(({ key, value, startTimestamp }) => storedValue(key, value, startTimestamp)),
  ];
}

/** A batch that turns the disk of one model into that of another. */
export function changesBetween(before: RegionModel, after: RegionModel): WriteBatch {
  const removed = recordsOf(difference(before, after)).map(({ cf, key }) => ({ type: 'delete', cf, key }) as const);
  return [...removed, ...recordsOf(difference(after, before))];
}

/** The items of `region` that are not in `other`. It compares objects, not their fields. */
export function difference(region: RegionModel, other: RegionModel): RegionModel {
  return {
    locks: region.locks.filter((lock) => !other.locks.includes(lock)),
    writes: region.writes.filter((write) => !other.writes.includes(write)),
    values: region.values.filter((value) => !other.values.includes(value)),
  };
}

/** The items of both. */
export function union(
  region: RegionModel,
  { locks = [], writes = [], values = [] }: Partial<RegionModel>,
): RegionModel {
  return {
    locks: [...region.locks, ...locks],
    writes: [...region.writes, ...writes],
    values: [...region.values, ...values],
  };
}

/** All items of a disk. */
export function modelOf(tree: MemTree): RegionModel {
  const decodeAll = <Item>(cf: string, decode: (entry: KeyValue) => Item): Item[] => {
    const [cursor, items] = [tree.cursor(cf), [] as Item[]];
    for (let entry = cursor.next(); entry !== undefined; entry = cursor.next()) items.push(decode(entry));
    return items;
  };
  return {
    locks: decodeAll('lock', ({ key, value }) => ({ key: decodeUserKey(key), ...decodeLock(value) })),
    writes: decodeAll('write', ({ key, value }) => {
      const { userKey, timestamp } = decodeVersionKey(key);
      return { key: userKey, ...decodeWrite(value), commitTimestamp: timestamp };
    }),
    values: decodeAll('default', ({ key, value }) => {
      const { userKey, timestamp } = decodeVersionKey(key);
      return { key: userKey, startTimestamp: timestamp, value };
    }),
  };
}

/** The lock and the records that a disk has of one key, without its values. */
export function modelOfKey(tree: MemTree, key: Uint8Array): RegionModel {
  const lock = tree.get('lock', lockKey(key));
  const cursor = tree.cursor('write', versionRange(key, {}));
  const writes: (OfKey & CommittedWrite)[] = [];
  for (let entry = cursor.next(); entry !== undefined; entry = cursor.next())
    writes.push({ key, ...decodeWrite(entry.value), commitTimestamp: decodeVersionKey(entry.key).timestamp });
  return { locks: lock === undefined ? [] : [{ key, ...decodeLock(lock) }], writes, values: [] };
}

export function lockOf({ locks }: RegionModel, key: Uint8Array): Lock | undefined {
  return locks.find((lock) => equalBytes(lock.key, key));
}

/** Whether the key has the lock of the transaction with this start timestamp. */
export function hasLock(region: RegionModel, key: Uint8Array, startTimestamp: bigint): boolean {
  return lockOf(region, key)?.startTimestamp === startTimestamp;
}

/** The records of a key in the column family `write`, the newest first. */
export function writesOf({ writes }: RegionModel, key: Uint8Array): readonly CommittedWrite[] {
  const ofKey = writes.filter((write) => equalBytes(write.key, key));
  return ofKey.sort((left, right) => (left.commitTimestamp < right.commitTimestamp ? 1 : -1));
}

/** Returns the commit or rollback record that the transaction with this start timestamp left for a key. */
export function writeOf(region: RegionModel, key: Uint8Array, startTimestamp: bigint): CommittedWrite | undefined {
  return writesOf(region, key).find((write) => write.startTimestamp === startTimestamp);
}
