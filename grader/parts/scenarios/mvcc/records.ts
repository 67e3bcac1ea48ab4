/** Builders for the MVCC records that transactions leave on the disk. Tests use them to set up their initial data. */
import type { Data } from '#grader/parts/scenarios/store/simulated-raw-client';
import { bytesOf } from '#kit/bytes';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import { lockKey, versionKey } from '#kit/mvcc/keys';
import { type Lock, encodeLock } from '#kit/mvcc/lock';
import { WriteKind, encodeWrite } from '#kit/mvcc/write';
import { MANY } from '#harness/scenario/padding';

import { handOut } from './large-values';

/** `MANY` keys, in ascending order. */
export const MANY_KEYS: readonly string[] = Array.from({ length: MANY }, (_, i) => `key ${1_000 + i}`);

/** The records of a transaction that started at `start`, put `value`, and committed at `commit`. */
export function committedPut(key: Data, value: Data, start: bigint, commit: bigint): WriteBatch {
  return [storedValue(key, value, start), committed(key, WriteKind.Put, start, commit)];
}

/** A record of the column family `write`. */
export function committed(key: Data, kind: WriteKind, start: bigint, commit: bigint, origin?: number): WriteOperation {
  return {
    type: 'put',
    cf: 'write',
    key: versionKey(toRead(key), commit),
    value: encodeWrite({ kind, startTimestamp: start, origin }),
  };
}

export function rolledBack(key: Data, start: bigint): WriteOperation {
  return committed(key, WriteKind.Rollback, start, start);
}

/** A value without the write record that would make it visible. */
export function storedValue(key: Data, value: Data, start: bigint): WriteOperation {
  return { type: 'put', cf: 'default', key: versionKey(toRead(key), start), value: handOut(toRead(value)) };
}

export interface LockOptions extends Pick<Lock, 'asyncCommit' | 'origin'> {
  /** Default: the key itself. */
  readonly primary?: Data;
  /** Default 3000. */
  readonly ttlMs?: number;
  /** Default: `Put`. */
  readonly kind?: WriteKind;
}

/** The lock of the transaction that started at `start`. */
export function lockedBy(
  key: Data,
  start: bigint,
  { primary = key, ttlMs = 3000, kind = WriteKind.Put, asyncCommit, origin }: LockOptions = {},
): WriteOperation {
  const value = encodeLock({ primary: toRead(primary), startTimestamp: start, ttlMs, kind, asyncCommit, origin });
  return { type: 'put', cf: 'lock', key: lockKey(toRead(key)), value };
}

/** The operation that removes a lock. */
export function unlocked(key: Data): WriteOperation {
  return { type: 'delete', cf: 'lock', key: lockKey(toRead(key)) };
}

/** The operation that removes the value of a transaction. */
export function removedValue(key: Data, start: bigint): WriteOperation {
  return { type: 'delete', cf: 'default', key: versionKey(toRead(key), start) };
}

/** Encoding copies the bytes anyway, so this function does not. */
function toRead(data: Data): Uint8Array {
  return typeof data === 'string' ? bytesOf(data) : data;
}
