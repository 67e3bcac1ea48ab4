/**
 * A model of a region: its data as plain lists, and the transaction requests as Percolator describes them. Solutions
 * are compared with this model, so it is simple rather than fast. Requests return a new region and never change the old
 * one.
 */
import { equalBytes } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { decodeVersionKey, lockKey, versionRange } from '#kit/mvcc/keys';
import { type Lock, decodeLock } from '#kit/mvcc/lock';
import { type CommittedWrite, WriteKind, decodeWrite, writeKindOf } from '#kit/mvcc/write';
import type { CommitRequest, Mutation, PrewriteRequest } from '#kit/wire/kvrpc';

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

export function diskOf(region: RegionModel): MemTree {
  return MemTree.empty().apply(recordsOf(region));
}

/** A batch that turns the disk of one model into that of another. */
export function changesBetween(before: RegionModel, after: RegionModel): WriteBatch {
  const removed = recordsOf(difference(before, after)).map(({ cf, key }) => ({ type: 'delete', cf, key }) as const);
  return [...removed, ...recordsOf(difference(after, before))];
}

/** The items of `region` that are not in `other`. Requests keep the objects of the items that they do not change. */
export function difference(region: RegionModel, other: RegionModel): RegionModel {
  return {
    locks: region.locks.filter((lock) => !other.locks.includes(lock)),
    writes: region.writes.filter((write) => !other.writes.includes(write)),
    values: region.values.filter((value) => !other.values.includes(value)),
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

/** The records of a key in the column family `write`, the newest first. */
export function writesOf({ writes }: RegionModel, key: Uint8Array): readonly CommittedWrite[] {
  const ofKey = writes.filter((write) => equalBytes(write.key, key));
  return ofKey.sort((left, right) => (left.commitTimestamp < right.commitTimestamp ? 1 : -1));
}

/** Returns the commit or rollback record that the transaction with this start timestamp left for a key. */
export function writeOf(region: RegionModel, key: Uint8Array, startTimestamp: bigint): CommittedWrite | undefined {
  return writesOf(region, key).find((write) => write.startTimestamp === startTimestamp);
}

/** The value that a transaction reads if it ignores locks. */
export function valueAt(region: RegionModel, key: Uint8Array, timestamp: bigint): Uint8Array | undefined {
  const changes = writesOf(region, key).filter(({ kind }) => kind === WriteKind.Put || kind === WriteKind.Delete);
  const visible = changes.find(({ commitTimestamp }) => commitTimestamp <= timestamp);
  if (visible?.kind !== WriteKind.Put) return undefined;
  return region.values.find((stored) => equalBytes(stored.key, key) && stored.startTimestamp === visible.startTimestamp)
    ?.value;
}

/**
 * The reason why a key cannot be locked: another transaction's lock, or a conflicting write with this commit timestamp.
 */
export type Obstacle = OfKey & ({ readonly lock: Lock } | { readonly conflict: bigint });

export function prewrite(
  region: RegionModel,
  request: PrewriteRequest,
): { readonly region: RegionModel; readonly obstacles: readonly Obstacle[] } {
  const obstacles = request.mutations.flatMap(({ key }) => obstacleOf(region, key, request.startVersion) ?? []);
  return { region: obstacles.length > 0 ? region : withLocks(region, request), obstacles };
}

/** The region after a prewrite that has succeeded. */
export function withLocks(
  region: RegionModel,
  { mutations, primaryLock: primary, startVersion: startTimestamp, lockTtl: ttlMs }: PrewriteRequest,
): RegionModel {
  const lock = (before: RegionModel, { op, key, value }: Mutation): RegionModel => {
    if (lockOf(before, key) !== undefined) return before;
    const kind = writeKindOf(op);
    return {
      ...before,
      locks: [...before.locks, { key, primary, startTimestamp, ttlMs, kind }],
      values: kind === WriteKind.Put ? [...before.values, { key, startTimestamp, value }] : before.values,
    };
  };
  return mutations.reduce(lock, region);
}

/** The records that the page lets a prewrite ignore. */
export interface PrewriteChecks {
  /** Whether the rollback records of other transactions are no conflict. */
  readonly passesRollbacks?: boolean;
  /** Whether another transaction's commit exactly at the start timestamp is no conflict. */
  readonly passesCommitAtStart?: boolean;
}

export function obstacleOf(
  region: RegionModel,
  key: Uint8Array,
  startTimestamp: bigint,
  { passesRollbacks, passesCommitAtStart }: PrewriteChecks = {},
): Obstacle | undefined {
  const lock = lockOf(region, key);
  if (lock?.startTimestamp === startTimestamp) return undefined;
  if (lock !== undefined) return { key, lock };
  const newest = writesOf(region, key).find(
    (write) => !passesRollbacks || write.kind !== WriteKind.Rollback || write.startTimestamp === startTimestamp,
  );
  const isPassed =
    passesCommitAtStart && newest?.commitTimestamp === startTimestamp && newest.startTimestamp < startTimestamp;
  const isConflict = newest !== undefined && newest.commitTimestamp >= startTimestamp && !isPassed;
  return isConflict ? { key, conflict: newest.commitTimestamp } : undefined;
}

/** @returns `undefined` if a key cannot be committed: the region stays as it is */
export function commit(
  region: RegionModel,
  { startVersion, commitVersion, keys }: CommitRequest,
): RegionModel | undefined {
  return keys.reduce<RegionModel | undefined>(
    (before, key) => before && commitKey(before, key, startVersion, commitVersion),
    region,
  );
}

function commitKey(
  region: RegionModel,
  key: Uint8Array,
  startTimestamp: bigint,
  commitTimestamp: bigint,
): RegionModel | undefined {
  const lock = lockOf(region, key);
  if (lock?.startTimestamp === startTimestamp)
    return withWrite(withoutLock(region, key), { key, kind: lock.kind, startTimestamp, commitTimestamp });
  const write = writeOf(region, key, startTimestamp);
  return write === undefined || write.kind === WriteKind.Rollback ? undefined : region;
}

/** Rolls back one key of a transaction that has not committed it. */
export function rollback(region: RegionModel, key: Uint8Array, startTimestamp: bigint): RegionModel {
  if (writeOf(region, key, startTimestamp) !== undefined) return region;
  const isLocked = lockOf(region, key)?.startTimestamp === startTimestamp;
  const values = region.values.filter(
    (stored) => stored.startTimestamp !== startTimestamp || !equalBytes(stored.key, key),
  );
  const unlocked = isLocked ? { ...withoutLock(region, key), values } : region;
  return withWrite(unlocked, { key, kind: WriteKind.Rollback, startTimestamp, commitTimestamp: startTimestamp });
}

function withWrite(region: RegionModel, write: OfKey & CommittedWrite): RegionModel {
  return { ...region, writes: [...region.writes, write] };
}

function withoutLock(region: RegionModel, key: Uint8Array): RegionModel {
  return { ...region, locks: region.locks.filter((lock) => !equalBytes(lock.key, key)) };
}
