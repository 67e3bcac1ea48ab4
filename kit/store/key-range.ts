import { EMPTY_BYTES, compareBytes } from '#kit/bytes';
import type { KeyRange } from '#kit/engine';

/** Whether `start <= key < end`. `rangeOf` of `#kit/store/snapshot-data` gives the range of a region. */
export function contains({ start, end }: KeyRange, key: Uint8Array): boolean {
  return (start === undefined || compareBytes(start, key) <= 0) && (end === undefined || compareBytes(key, end) < 0);
}

/** The keys that are in both ranges; it may be empty. */
export function intersection(left: KeyRange, right: KeyRange): KeyRange {
  const start = left.start && (!right.start || compareBytes(left.start, right.start) > 0) ? left.start : right.start;
  const end = left.end && (!right.end || compareBytes(left.end, right.end) < 0) ? left.end : right.end;
  if (start && end) return { start, end };
  return start ? { start } : end ? { end } : {};
}

/** The keys that begin with `prefix`. */
export function rangeOfPrefix(prefix: Uint8Array): KeyRange {
  const last = prefix.findLastIndex((byte) => byte !== 0xff);
  if (last < 0) return { start: prefix };
  const end = prefix.slice(0, last + 1);
  end[last]!++;
  return { start: prefix, end };
}

/** Whether a key can be in both ranges. */
export function overlaps(left: KeyRange, right: KeyRange): boolean {
  const { start, end } = intersection(left, right);
  return end === undefined || compareBytes(start ?? EMPTY_BYTES, end) < 0;
}
