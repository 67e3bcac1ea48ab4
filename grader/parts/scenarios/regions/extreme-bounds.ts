import { sortedDistinct } from '#grader/parts/scenarios/awkward-data';
import { bytesOf } from '#kit/bytes';
import { MAX_KEY_BYTES } from '#kit/limits';
import { lockKey, versionKey } from '#kit/mvcc/keys';

/**
 * Bounds of regions, in ascending order: runs of 0x00 and 0xff up to the longest key, and raw keys that look like the
 * stored keys of a transaction. None is empty.
 */
export function extremeBounds(): readonly Uint8Array[] {
  const k = bytesOf('k');
  const runs = [0x00, 0xff].flatMap((byte) =>
    [1, 8, 9, 256, MAX_KEY_BYTES - 1, MAX_KEY_BYTES].map((length) => new Uint8Array(length).fill(byte)),
  );
  return sortedDistinct([...runs, lockKey(k), versionKey(k, 9n), versionKey(k, 7n)]);
}

/** Each of `extremeBounds` with the one before and the one after it. At both ends, that is the empty key. */
export function extremeTriples(): readonly (readonly [start: Uint8Array, key: Uint8Array, end: Uint8Array])[] {
  const none = new Uint8Array(0);
  return extremeBounds().map((key, i, all) => [all[i - 1] ?? none, key, all[i + 1] ?? none]);
}
