/** Builds the entries of the response that a scan must have. */
import type { LockOptions } from '#grader/parts/scenarios/mvcc/records';
import { type Data, dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';
import { EMPTY_BYTES } from '#kit/bytes';
import { locked } from '#kit/mvcc/key-errors';
import { WriteKind } from '#kit/mvcc/write';
import type { KvPair } from '#kit/wire/kvrpc';

export function pair(key: Data, value: Data): KvPair {
  return { key: dataBytes(key), value: dataBytes(value) };
}

/** The entry of a key that has the lock which `lockedBy` builds from the same arguments. */
export function lockedPair(
  key: Data,
  startTimestamp: bigint,
  { primary = key, ttlMs = 3000, kind = WriteKind.Put }: LockOptions = {},
): KvPair {
  const error = locked(dataBytes(key), { primary: dataBytes(primary), startTimestamp, ttlMs, kind });
  return { key: dataBytes(key), value: EMPTY_BYTES, error };
}
