// Part lab4c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab4c`. `npx typekv docs lab4c` opens the lesson.
/** Part 4c: reads the keys of a range. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import type { ScanRequest, ScanResponse } from '#kit/wire/kvrpc';

/**
 * Reads up to `request.limit` keys from `request.startKey` on, as `kvGet` would
 * see them at the timestamp `request.version`.
 *
 * The rules are in "Keys of a scan" and "Locks in a scan":
 * `npx typekv docs lab4c#keys-of-a-scan`.
 */
export function kvScan(
  store: MvccStore,
  { startKey, limit, version }: ScanRequest,
): Promise<ScanResponse> {
  throw new NotImplemented('lab4c: kvScan');
}
