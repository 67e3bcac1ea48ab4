import { MAX_KEY_BYTES } from '#kit/limits';
import { contains } from '#kit/store/key-range';
import { rangeOf } from '#kit/store/snapshot-data';
import type { Region } from '#kit/wire/meta';

/** Long keys are slow to compare, so a region with long bounds gets fewer of them. */
const BYTES_MAX = 2 ** 18;
const SUFFIX_BYTES = 4;

/**
 * Up to `count` ascending keys in a region, which no case uses. If possible they come directly after the start key, so
 * that a loop meets them before the keys of the case. A very narrow region has no room for them, and gets none.
 */
export function fillerKeys(region: Region, count: number): Uint8Array[] {
  const { startKey } = region;
  const afterStart = Uint8Array.of((startKey[0] ?? 0) + 1);
  const fits = (prefix: Uint8Array): boolean =>
    prefix.length + SUFFIX_BYTES <= MAX_KEY_BYTES &&
    [0, count].every((number) => contains(rangeOf(region), fillerKey(prefix, number)));
  const isShort = (startKey.length + SUFFIX_BYTES) * count <= BYTES_MAX;
  const prefix = (isShort ? [startKey, afterStart] : [afterStart, startKey]).find(fits);
  if (prefix === undefined) return [];
  const length = Math.min(count, Math.floor(BYTES_MAX / (prefix.length + SUFFIX_BYTES)));
  return Array.from({ length }, (_, number) => fillerKey(prefix, number));
}

function fillerKey(prefix: Uint8Array, number: number): Uint8Array {
  const key = new Uint8Array(prefix.length + SUFFIX_BYTES);
  key.set(prefix);
  key.set([0x00, 0x70, number >> 8, number & 0xff], prefix.length);
  return key;
}
