import { cover } from '#cluster/coverage';
import { kvScan } from '#labs/lab4c/scan';
import { compareBytes } from '#kit/bytes';
import type { EngineIterator, EngineSnapshot, IteratorRange } from '#kit/engine';
import { MAX_TRANSACTION_KEY_BYTES } from '#kit/limits';
import { decodeUserKey, lockKey, nextUserKey } from '#kit/mvcc/keys';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import type { StorageReader } from '#kit/storage';
import type { ScanRequest, ScanResponse } from '#kit/wire/kvrpc';

import { SCAN_RECORDS_MAX } from './work-limits';
import { withReaders } from './wrap-readers';

/** A value counts as one record for each of this many bytes, so a scan also stops after about 4 MiB. */
const BYTES_PER_RECORD = 1_024;

/** A range of the column family `write`, with a hint that an engine may ignore. */
export interface VersionsRange extends IteratorRange {
  /**
   * The timestamp of the reader. After a put or a delete that was committed at or before it, an ascending iterator may
   * leave out the older records of the same user key.
   *
   * Why this is safe: that record hides the older ones from the reader, and the garbage collection deletes them for the
   * same reason. Newer records, rollbacks and records of locks hide nothing. Each key keeps at least one record, so the
   * budget still bounds the work.
   */
  readonly readAt?: bigint;
}

/**
 * Runs `kvScan` with a start key that is not longer than a key can be. The page after a key of the maximum length
 * starts with one more byte, so this function moves such a start to the next possible key.
 */
export function plainScan(store: MvccStore, request: ScanRequest): Promise<ScanResponse> {
  // The handler may change its request, for example count the limit down.
  if (request.startKey.length <= MAX_TRANSACTION_KEY_BYTES) return kvScan(store, { ...request });
  const previous = request.startKey.subarray(0, MAX_TRANSACTION_KEY_BYTES);
  const last = previous.findLastIndex((byte) => byte < 0xff);
  if (last < 0) return Promise.resolve({ pairs: [] });
  return kvScan(store, { ...request, startKey: previous.subarray(0, last + 1).with(last, previous[last]! + 1) });
}

/**
 * Runs `kvScan` with bounded work. `request.limit` counts only live keys, and any number of deleted keys can lie
 * between two of them. A request that crossed them all could time out in every attempt.
 * @returns a response with a `resumeKey` if the scan has stopped before its limit and before the end of its range
 */
export function boundedScan(
  store: MvccStore,
  request: ScanRequest,
  budget = new ScanBudget(request.startKey),
): Promise<ScanResponse> {
  const metered = withReaders(store, (reader) => budget.meter(reader, request));
  return plainScan(metered, request).then((response) => {
    const { resumeKey } = budget;
    if (resumeKey === undefined) return response;
    // The handler may have seen later keys before the budget ran out, but not all of their records.
    const pairs = response.pairs.filter(({ key }) => compareBytes(key, resumeKey) < 0);
    return { ...response, pairs, ...(pairs.length < request.limit && { resumeKey }) };
  });
}

/**
 * Counts the write records that a scan reads. When the budget runs out, the region appears to end after the current
 * user key. All records before that point stay visible, so the result is right for those keys, in whichever way the
 * handler reads them.
 */
export class ScanBudget {
  /** The user key at which the region appears to end; `undefined` while the budget lasts. */
  resumeKey: Uint8Array | undefined;
  /** `resumeKey`, encoded. */
  private end: Uint8Array | undefined;
  private left = SCAN_RECORDS_MAX;
  private readonly start: Uint8Array;

  constructor(startKey: Uint8Array) {
    this.start = lockKey(startKey);
  }

  /** The number of write records that the scan has read. */
  get records(): number {
    return SCAN_RECORDS_MAX - this.left;
  }

  /** The reader also tells the engine what the scan needs: how many keys, and at which timestamp. */
  meter(reader: StorageReader, { version, limit }: ScanRequest): EngineSnapshot {
    const hints: VersionsRange = { readAt: version, expected: limit };
    return {
      get: (cf, key) => reader.get(cf, key).then(this.countValue),
      iterator: (cf, range) => this.iterator(reader, cf, cf === 'write' ? { ...hints, ...range } : range),
      close: () => reader.close(),
    };
  }

  private iterator(reader: StorageReader, cf: string, range: IteratorRange | undefined): EngineIterator {
    const entries = reader.iterator(cf, range);
    if (range?.isDescending === true) return entries;
    return {
      next: async () => {
        const entry = await entries.next();
        if (entry === undefined) return undefined;
        if (this.end !== undefined) return compareBytes(entry.key, this.end) < 0 ? entry : undefined;
        if (cf === 'write') this.count(entry.key);
        else this.countValue(entry.value);
        return entry;
      },
      close: () => entries.close(),
    };
  }

  private readonly countValue = (value: Uint8Array | undefined): Uint8Array | undefined => {
    this.left -= Math.floor((value?.length ?? 0) / BYTES_PER_RECORD);
    return value;
  };

  private count(recordKey: Uint8Array): void {
    // The scan must pass at least its first key, or the next request would be the same.
    if (--this.left > 0 || compareBytes(recordKey, this.start) < 0) return;
    cover('a scan stopped at its limit of records');
    this.resumeKey = nextUserKey(decodeUserKey(recordKey));
    this.end = lockKey(this.resumeKey);
  }
}
