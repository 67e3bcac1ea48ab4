/** Goal: any number of ranges stays protected, with bounded work. Method: record what the validation reads. */
import { bytesOf, textOf } from '#kit/bytes';
import { contains } from '#kit/store/key-range';
import { nextUserKey } from '#kit/mvcc/keys';

import { ProtectedReads } from './protected-reads';
import type { BoundedRange, SnapshotReads } from './snapshot-reads';

/** Room for about 7,000 short ranges. */
const BYTES_MAX = 2 * 1024 * 1024;

/** @param locked the keys that have a lock during the reads */
async function validatedRanges(
  keys: readonly string[],
  locked: readonly string[] = [],
  lockedAtCommit = locked,
): Promise<BoundedRange[]> {
  let locks = new Set(locked);
  const reads = new ProtectedReads((key) => locks.has(textOf(key)), BYTES_MAX);
  for (const start of keys.map(bytesOf)) reads.add(1n, { start, end: nextUserKey(start) });
  locks = new Set(lockedAtCommit);
  reads.finish();
  const scanned: BoundedRange[] = [];
  const snapshotAt = (version: bigint): SnapshotReads => {
    const scan = async (range: BoundedRange): Promise<object> => {
      if (version === 2n) scanned.push(range);
      return { entries: [], after: undefined };
    };
    const get = (start: Uint8Array) => scan({ start, end: nextUserKey(start) }).then(() => ({ notFound: true }));
    return { scan, get } as unknown as SnapshotReads;
  };
  await reads.validate(2n, snapshotAt);
  return scanned;
}

test('a key is read again only once, and not at all if the commit locks it', async () => {
  const ranges = await validatedRanges(['c', 'a', 'b', 'a'], ['b']);
  expect(ranges.map(({ start }) => textOf(start))).toEqual(['a', 'c']);
});

test('of 10,000 locked keys, only the one whose lock was rolled back is read again', async () => {
  const keys = Array.from({ length: 10_000 }, (_, i) => `k${i}`);
  const ranges = await validatedRanges(keys, keys, keys.slice(1));
  expect(ranges.map(({ start }) => textOf(start))).toEqual(['k0']);
});

test('30,000 keys of two tables become fewer ranges, which have all of them and no key of a third table', async () => {
  const keys = Array.from({ length: 30_000 }, (_, i) => `${i % 2 === 0 ? 'a' : 'c'}/${(i * 7_919) % 1_000_003}`);
  const ranges = await validatedRanges(keys);
  expect(ranges.length).toBeLessThanOrEqual(8_192);
  let next = 0;
  const isCovered = (key: Uint8Array): boolean => {
    while (next < ranges.length && !contains(ranges[next]!, key)) next++;
    return next < ranges.length;
  };
  expect(keys.toSorted().filter((key) => !isCovered(bytesOf(key)))).toEqual([]);
  expect(ranges.filter((range) => contains(range, bytesOf('b/1')))).toEqual([]);
});
