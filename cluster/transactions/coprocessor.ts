import { KeySpace } from '#cluster/keys/key-space';
import type { KeyRange, KeyValue } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { nextUserKey } from '#kit/mvcc/keys';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { type ComputeRequest, ComputeResponse } from '#kit/wire/coprocessor';
import { type LockInfo, ScanResponse } from '#kit/wire/kvrpc';

import { entriesOfRegion } from './entries-of-region';

export interface Computation {
  /** What to compute: see `ComputeRequest`. */
  readonly data: Uint8Array;
  /** `Infinity`: only the limits of the coprocessor itself. */
  readonly maxRows: number;
  /** The entries, in batches and in the order of the request. The coprocessor may stop after any of them. */
  readonly entries: AsyncIterable<readonly KeyValue[]>;
}

export interface Computed {
  readonly data: Uint8Array;
  /** The key of the last entry that it has used, if it has stopped there. */
  readonly last?: Uint8Array;
}

/**
 * Computes something from the entries of a region at the store that has them. A store does not know what: the program
 * that starts the store supplies it.
 */
export interface Coprocessor {
  /** The prefix of its keys on the stores. `compute` sees them without it: see `TransactionOptions.keyPrefix`. */
  readonly keyPrefix: Uint8Array;
  /** @throws NotImplemented if it does not know what to compute, for example because the client is newer */
  compute(computation: Computation): Promise<Computed>;
}

/** Reading ends at a lock of another transaction. */
class LockMet extends Error {
  constructor(readonly lock: LockInfo) {
    super('a key is locked');
  }
}

/**
 * A request reads about so many keys at most, so that it never takes long. Deleted ones count, too: there can be many
 * of them in a row.
 */
const KEYS_MAX = 16_384;

/**
 * Calls the coprocessor with the entries of all ranges, as of one snapshot. At the first lock, it ends, and the
 * response has only the lock.
 */
export function compute(store: MvccStore, request: ComputeRequest, coprocessor: Coprocessor): Promise<ComputeResponse> {
  const { data, startTs, pagingSize, isDescending } = request;
  const keys = new KeySpace(coprocessor.keyPrefix);
  const ranges = request.ranges.map(({ start, end }) => {
    if (keys.has(start) && keys.has(end)) return { start, end };
    throw new TypeKVError('InvalidArgument', 'the coprocessor of this store does not read these keys');
  });
  const run = data.length === 0 ? listEntries : coprocessor.compute;
  return store.read(startTs, async (transaction) => {
    /** Where reading has ended early, if it has. */
    let end: Uint8Array | undefined;
    async function* entries(): AsyncGenerator<readonly KeyValue[]> {
      let left = KEYS_MAX;
      for (const range of isDescending ? ranges.toReversed() : ranges)
        for await (const part of entriesOfRegion(transaction, range, isDescending)) {
          for (const { error } of part.entries) if (error?.locked !== undefined) throw new LockMet(error.locked);
          yield part.entries.map((pair) => keys.entry(pair));
          left -= part.keys;
          if (left > 0 || part.rest === undefined) continue;
          end = isDescending ? part.rest.end : part.rest.start;
          return;
        }
    }
    try {
      const computed = await run({ data, maxRows: pagingSize === 0 ? Infinity : pagingSize, entries: entries() });
      const last = computed.last && keys.position(computed.last);
      const used = last === undefined || isDescending ? (last ?? end) : nextUserKey(last);
      const range = used && usedUntil(used, ranges, isDescending);
      return ComputeResponse.create({ data: computed.data, ...(range && { range }) });
    } catch (error) {
      if (error instanceof LockMet) return ComputeResponse.create({ locked: error.lock });
      throw error;
    }
  });
}

function usedUntil(key: Uint8Array, ranges: readonly Required<KeyRange>[], isDescending: boolean): Required<KeyRange> {
  return isDescending ? { start: key, end: ranges.at(-1)!.end } : { start: ranges[0]!.start, end: key };
}

/** One response has at most so many entries, and about so many bytes. */
const LISTED_MAX = 256;
const LISTED_BYTES_MAX = 1024 * 1024;

/** The computation without data: the entries themselves. */
async function listEntries({ entries, maxRows }: Computation): Promise<Computed> {
  const limit = Math.min(maxRows, LISTED_MAX);
  const pairs: KeyValue[] = [];
  let bytes = 0;
  for await (const batch of entries)
    for (const entry of batch) {
      pairs.push(entry);
      bytes += entry.value.length;
      if (pairs.length === limit || bytes >= LISTED_BYTES_MAX)
        return { data: ScanResponse.encode({ pairs }).finish(), last: entry.key };
    }
  return { data: ScanResponse.encode({ pairs }).finish() };
}
