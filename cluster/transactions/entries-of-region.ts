import { kvScan } from '#labs/lab4c/scan';
import { endingAt } from '#cluster/store/service/region-storage';
import { AssertionError } from '#kit/assert';
import type { KeyRange } from '#kit/engine';
import { decodeUserKey, lockKey, nextUserKey } from '#kit/mvcc/keys';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { KvPair } from '#kit/wire/kvrpc';

/** How many keys are read at once. The first ones are fewer: many requests need only some. */
const FIRST_BATCH = 16;
const BATCH_MAX = 256;

/** More than a region can have. */
const NO_LIMIT = 2 ** 32 - 1;

export interface ReadPart {
  readonly entries: readonly KvPair[];
  /** How many keys were read. Deleted ones count, too. */
  readonly keys: number;
  /** What is not read yet; `undefined`: nothing. */
  readonly rest: Required<KeyRange> | undefined;
}

/**
 * What a transaction sees of a range in one region, part by part. A part can be empty. A key that is locked has the
 * error instead of a value, as with `kvScan`.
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
 * Where the range is divided, so that its first part has `keys` keys with versions, whether they are deleted or not.
 * Without this limit, a request could pass any number of deleted keys to find one that is not. @returns `undefined` if
 * the range has fewer
 */
async function boundaryAfter(
  { reader }: MvccTransaction,
  { start, end }: Required<KeyRange>,
  keys: number,
  isDescending: boolean,
): Promise<Uint8Array | undefined> {
  let range = { start: lockKey(start), end: lockKey(end) };
  for (let count = 1; ; count++) {
    // An iterator per key: it need not pass the other versions.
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

/** For handlers of the labs that are called inside of another request: all of them see its snapshot. */
function onlyReading(transaction: MvccTransaction): MvccStore {
  const refuse = (): never => {
    throw new AssertionError('a read writes');
  };
  return { read: (_, run) => run(transaction), update: refuse };
}
