import { cover } from '#cluster/coverage';
import { endingAt } from '#cluster/store/service/region-reader';
import { compareBytes } from '#kit/bytes';
import type { EngineIterator, KeyRange, KeyValue } from '#kit/engine';
import { decodeUserKey, lockKey, nextUserKey } from '#kit/mvcc/keys';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { KvPair } from '#kit/wire/kvrpc';

import { ScanBudget, boundedScan, plainScan } from './bounded-scan';
import { keptOpen } from './wrap-readers';

/**
 * The number of keys in the first batch of a scan, and in the largest. Batches start small and grow, because many
 * requests need only a few keys.
 */
const FIRST_BATCH = 16;
const BATCH_MAX = 256;

/** A scan limit that is greater than the number of keys in any region. */
const NO_LIMIT = 2 ** 32 - 1;

export interface ReadPart {
  readonly entries: readonly KvPair[];
  /** The number of write records that were read for them, including those of deleted keys. */
  readonly records: number;
  /** The range that remains to be read; `undefined` after the last batch. */
  readonly rest: Required<KeyRange> | undefined;
}

/**
 * Scans a range of one region at the transaction's timestamp, in batches. A batch can be empty. As in `kvScan`, a
 * locked key has an error instead of a value.
 * @param isDescending whether the last key comes first
 */
export async function* entriesOfRegion(
  transaction: MvccTransaction,
  range: Required<KeyRange>,
  isDescending: boolean,
): AsyncGenerator<ReadPart> {
  let rest: Required<KeyRange> | undefined = range;
  for (let size = FIRST_BATCH; rest !== undefined; size = Math.min(BATCH_MAX, 4 * size)) {
    const part: ReadPart = await (isDescending ? lastPart : firstPart)(transaction, rest, size);
    if (size === BATCH_MAX && part.rest !== undefined) cover('a batch of the coprocessor reached its limit of keys');
    yield part;
    rest = part.rest;
    if (isDescending) size = part.records;
  }
}

async function firstPart(transaction: MvccTransaction, range: Required<KeyRange>, limit: number): Promise<ReadPart> {
  const budget = new ScanBudget(range.start);
  const request = { startKey: range.start, limit, version: transaction.startTimestamp };
  const { pairs: entries, resumeKey } = await boundedScan(onlyReading(transaction, range.end), request, budget);
  const start = entries.length === limit ? nextUserKey(entries.at(-1)!.key) : resumeKey;
  const hasMore = start !== undefined && compareBytes(start, range.end) < 0;
  return { entries, records: budget.records, rest: hasMore ? { start, end: range.end } : undefined };
}

/** `kvScan` only reads forward. So this finds the key of a record near the end, and scans from there. */
async function lastPart(
  transaction: MvccTransaction,
  { start, end }: Required<KeyRange>,
  records: number,
): Promise<ReadPart> {
  const versions = transaction.reader.iterator('write', {
    start: lockKey(start),
    end: lockKey(end),
    isDescending: true,
  });
  const record = await nthOf(versions, records).finally(() => versions.close());
  const boundary = record && decodeUserKey(record.key);
  const request = { startKey: boundary ?? start, limit: NO_LIMIT, version: transaction.startTimestamp };
  const { pairs, resumeKey } = await (records === 1 ? plainScan : boundedScan)(onlyReading(transaction, end), request);
  // The values are too large for one batch. The last keys must come first, so the scan begins again with fewer.
  if (resumeKey !== undefined && compareBytes(resumeKey, end) < 0) {
    cover('a batch of the coprocessor was repeated with fewer keys');
    return lastPart(transaction, { start, end }, Math.max(1, Math.min(records >> 1, pairs.length - 1)));
  }
  return { entries: pairs.toReversed(), records, rest: boundary && { start, end: boundary } };
}

/** @param count 1 for the next entry */
async function nthOf(entries: EngineIterator, count: number): Promise<KeyValue | undefined> {
  let entry = await entries.next();
  for (let left = count - 1; left > 0 && entry !== undefined; left--) entry = await entries.next();
  return entry;
}

/**
 * A read-only `MvccStore` on the snapshot of a transaction, up to the user key `end`. It lets one request call a
 * lab4 handler several times with the same snapshot.
 */
function onlyReading(whole: MvccTransaction, end: Uint8Array): MvccStore {
  const reader = keptOpen(endingAt(lockKey(end), whole.reader));
  const read: MvccStore['read'] = (startTimestamp, run) => run({ ...whole, reader, startTimestamp });
  // The batch is that of the surrounding read, which fails if the handler adds to it.
  return { read, update: (startTimestamp, _keys, run) => read(startTimestamp, run) };
}
