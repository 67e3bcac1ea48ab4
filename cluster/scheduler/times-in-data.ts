import { RAW_KEYS_END } from '#cluster/keys/key-ranges';
import type { Engine, EngineSnapshot, KeyRange, KeyValue } from '#kit/engine';
import { decodeLockKey, decodeVersionKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { decodeWrite } from '#kit/mvcc/write';
import { decomposeTimestamp } from '#kit/timestamp';

import { TIMESTAMP_MS_MAX } from './timestamp-oracle';

/** What a scheduler must not go back behind. */
export interface ClusterTimes {
  /** All timestamps before this millisecond may have been allocated. */
  readonly timestampBoundMs: number;
  readonly safePoint: bigint;
}

/**
 * The times with which a scheduler without a state must begin, according to the data of a store. It reads all locks and
 * commit records.
 *
 * The data do not tell how far they were collected, so the safe point is the newest timestamp among the keys that are
 * collected. Clients without a key prefix have their transactions among the raw keys, which are not.
 */
export async function timesInData(engine: Engine): Promise<ClusterTimes> {
  const reader = engine.snapshot();
  try {
    const safePoint = await newestIn(reader, { start: RAW_KEYS_END });
    const ofRawKeys = await newestIn(reader, { end: RAW_KEYS_END });
    const newest = safePoint > ofRawKeys ? safePoint : ofRawKeys;
    return { timestampBoundMs: newest === 0n ? 0 : decomposeTimestamp(newest).physicalMs + 1, safePoint };
  } finally {
    reader.close();
  }
}

async function newestIn(reader: EngineSnapshot, range: KeyRange): Promise<bigint> {
  let newest = 0n;
  for (const cf of ['lock', 'write'] as const) {
    const entries = reader.iterator(cf, range);
    for (let entry = await entries.next(); entry !== undefined; entry = await entries.next())
      for (const timestamp of timestampsOf(cf, entry))
        if (timestamp > newest && decomposeTimestamp(timestamp).physicalMs < TIMESTAMP_MS_MAX) newest = timestamp;
    entries.close();
  }
  return newest;
}

function timestampsOf(cf: 'lock' | 'write', { key, value }: KeyValue): bigint[] {
  try {
    if (cf === 'write') return [decodeVersionKey(key).timestamp, decodeWrite(value).startTimestamp];
    decodeLockKey(key);
    const { startTimestamp, asyncCommit } = decodeLock(value);
    return [startTimestamp, asyncCommit?.minCommitTimestamp ?? 0n];
  } catch {
    // The raw API stores other data in the same column families.
    return [];
  }
}
