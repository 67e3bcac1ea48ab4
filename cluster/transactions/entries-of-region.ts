import { kvScan } from '#labs/lab4c/scan';
import { endingAt } from '#cluster/store/service/region-reader';
import { AssertionError } from '#kit/assert';
import type { KeyRange } from '#kit/engine';
import { decodeUserKey, lockKey, nextUserKey } from '#kit/mvcc/keys';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { KvPair } from '#kit/wire/kvrpc';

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
  /** The number of keys that count against the request's limit, including deleted keys. */
  readonly keys: number;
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
  for (let keys = FIRST_BATCH; rest !== undefined; keys = Math.min(BATCH_MAX, 4 * keys)) {
    const boundary = await boundaryAfter(transaction, rest, keys, isDescending);
    const [part, next]: [Required<KeyRange>, Required<KeyRange> | undefined] =
      boundary === undefined ? [rest, undefined] : divide(rest, boundary, isDescending);
    const entries = await entriesIn(transaction, part);
    yield { entries: isDescending ? entries.toReversed() : entries, keys, rest: next };
    rest = next;
  }
}

function divide(
  { start, end }: Required<KeyRange>,
  at: Uint8Array,
  isDescending: boolean,
): [Required<KeyRange>, Required<KeyRange>] {
  const [before, after] = [
    { start, end: at },
    { start: at, end },
  ];
  return isDescending ? [after, before] : [before, after];
}

/**
 * Finds the boundary of the next batch: the point after `keys` keys, counting deleted keys too. A limit on live keys
 * alone would not bound the work, because any number of deleted keys can lie between two live ones.
 * @returns `undefined` if the range has fewer keys
 */
async function boundaryAfter(
  { reader }: MvccTransaction,
  { start, end }: Required<KeyRange>,
  keys: number,
  isDescending: boolean,
): Promise<Uint8Array | undefined> {
  let range = { start: lockKey(start), end: lockKey(end) };
  for (let count = 1; ; count++) {
    // Seek with a new iterator for each key, to skip the older versions of the previous key.
    const versions = reader.iterator('write', { start: range.start, end: range.end, isDescending });
    const version = await versions.next().finally(() => versions.close());
    if (version === undefined) return undefined;
    const userKey = decodeUserKey(version.key);
    const boundary = isDescending ? userKey : nextUserKey(userKey);
    if (count === keys) return boundary;
    range = isDescending
      ? { start: range.start, end: lockKey(boundary) }
      : { start: lockKey(boundary), end: range.end };
  }
}

async function entriesIn(transaction: MvccTransaction, { start, end }: Required<KeyRange>): Promise<readonly KvPair[]> {
  const region = onlyReading({ ...transaction, reader: endingAt(lockKey(end), transaction.reader) });
  return (await kvScan(region, { startKey: start, limit: NO_LIMIT, version: transaction.startTimestamp })).pairs;
}

/**
 * A read-only `MvccStore` on the snapshot of `transaction`. It lets one request call a lab4 handler several times with
 * the same snapshot.
 */
function onlyReading(transaction: MvccTransaction): MvccStore {
  const refuse = (): never => {
    throw new AssertionError('a read writes');
  };
  return { read: (_, run) => run(transaction), update: refuse };
}
