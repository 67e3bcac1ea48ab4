// Part lab4c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab4c`. `npx typekv docs lab4c` opens the lesson.
/** Part 4c: reads the keys of a range. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import type { ScanRequest, ScanResponse } from '#kit/wire/kvrpc';

/**
 * Returns the first `request.limit` keys from `request.startKey` on that exist
 * at the timestamp `request.version`, with their values, in ascending order.
 * For each key of the region, a scan sees what `kvGet` would see.
 *
 * If `kvGet` would answer `locked` for a key, the key is in the response too,
 * with that error and an empty value. Such an entry counts toward the limit,
 * and the scan continues after it.
 */
export function kvScan(
  store: MvccStore,
  { startKey, limit, version }: ScanRequest,
): Promise<ScanResponse> {
  throw new NotImplemented('lab4c: kvScan');
}
