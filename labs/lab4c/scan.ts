// Part lab4c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab4c`. `npx typekv docs lab4c` opens the lesson.
/** Part 4c: reads the keys of a range. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import type { ScanRequest, ScanResponse } from '#kit/wire/kvrpc';

/**
 * Returns the first `request.limit` keys from `request.startKey` on that exist
 * at the timestamp `request.version`, with their values, in ascending order. A
 * scan sees what `kvGet` sees for each key of the region.
 *
 * A key for which `kvGet` answers `locked` is in the response too: with this
 * error and an empty value. It counts for the limit, and the scan continues
 * after it.
 */
export function kvScan(
  store: MvccStore,
  { startKey, limit, version }: ScanRequest,
): Promise<ScanResponse> {
  throw new NotImplemented('lab4c: kvScan');
}
