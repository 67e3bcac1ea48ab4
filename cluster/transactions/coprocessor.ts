import { cover } from '#cluster/coverage';
import { KeySpace } from '#cluster/keys/key-space';
import type { ReadMeter } from '#cluster/services/caller';
import type { KeyRange, KeyValue } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { nextUserKey } from '#kit/mvcc/keys';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import type { Runtime } from '#kit/runtime';
import { type ComputeRequest, ComputeResponse } from '#kit/wire/coprocessor';
import { type LockInfo, ScanResponse } from '#kit/wire/kvrpc';

import { entriesOfRegion } from './entries-of-region';

export interface Computation {
  /** The encoded description of the computation, from `ComputeRequest.data`. */
  readonly data: Uint8Array;
  /** The maximum number of result rows; `Infinity` if the request sets no limit. */
  readonly maxRows: number;
  /** The entries, in batches and in the order of the request. The coprocessor may stop after any of them. */
  readonly entries: AsyncIterable<readonly KeyValue[]>;
  /** With it, a long computation lets the store do its other work. */
  readonly runtime?: ComputationRuntime | undefined;
}

export type ComputationRuntime = Pick<Runtime, 'now' | 'sleep' | 'setTimer'>;

export interface Computed {
  readonly data: Uint8Array;
  /** If the coprocessor stopped before the end of its input: the key of the last entry that it processed. */
  readonly last?: Uint8Array;
}

/**
 * Runs a computation, such as a part of an SQL query, on the store that has the data. The store treats requests and
 * results as opaque bytes. The program that starts the store supplies the implementation.
 */
export interface Coprocessor {
  /**
   * The prefix of the keys that this coprocessor may read. It is removed from the keys that `compute` receives. See
   * `TransactionOptions.keyPrefix`.
   */
  readonly keyPrefix: Uint8Array;
  /**
   * Runs one computation.
   * @throws NotImplemented if the computation is not supported, for example because the client is newer than the store
   */
  compute(computation: Computation): Promise<Computed>;
}

/** Thrown to abort a computation when its scan meets a lock of another transaction. */
class LockMet extends Error {
  constructor(readonly lock: LockInfo) {
    super('a key is locked');
  }
}

/**
 * The approximate maximum number of write records that one request reads, which bounds its duration. Those of deleted
 * keys count too, because there can be long runs of them.
 */
const RECORDS_MAX = 16_384;

/**
 * Passes the entries of the requested ranges, from one snapshot, to the coprocessor. If the scan meets a lock, the
 * response contains only that lock.
 * @param meter counts one batch of entries at a time, because a computation keeps little of the earlier ones
 */
export function compute(
  store: MvccStore,
  request: ComputeRequest,
  coprocessor: Coprocessor,
  runtime?: ComputationRuntime,
  meter?: ReadMeter,
): Promise<ComputeResponse> {
  const { data, startTs, pagingSize, isDescending } = request;
  const keys = new KeySpace(coprocessor.keyPrefix);
  const ranges = request.ranges.map(({ start, end }) => {
    if (keys.has(start) && keys.has(end)) return { start, end };
    throw new TypeKVError('InvalidArgument', 'the coprocessor of this store does not read these keys');
  });
  const run = data.length === 0 ? listEntries : coprocessor.compute;
  return store.read(startTs, async (transaction) => {
    /** The key at which the scan stopped, if it reached `RECORDS_MAX`. */
    let end: Uint8Array | undefined;
    async function* entries(): AsyncGenerator<readonly KeyValue[]> {
      let left = RECORDS_MAX;
      for (const range of isDescending ? ranges.toReversed() : ranges)
        for await (const part of entriesOfRegion(transaction, range, isDescending)) {
          for (const { error } of part.entries) if (error?.locked !== undefined) throw new LockMet(error.locked);
          yield part.entries.map((pair) => keys.entry(pair));
          if (part.rest !== undefined) meter?.release();
          left -= part.records;
          if (left > 0 || part.rest === undefined) continue;
          cover('the coprocessor stopped at its limit of records');
          end = isDescending ? part.rest.end : part.rest.start;
          return;
        }
    }
    try {
      const maxRows = pagingSize === 0 ? Infinity : pagingSize;
      const computed = await run({ data, maxRows, entries: entries(), runtime });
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

/** The limits of a response of `listEntries`: the number of entries, and their approximate size in bytes. */
const LISTED_MAX = 256;
const LISTED_BYTES_MAX = 1024 * 1024;

/**
 * The built-in computation for a request with empty `data`: it returns the entries unchanged. Clients use it to scan
 * backwards.
 */
async function listEntries({ entries, maxRows }: Computation): Promise<Computed> {
  const limit = Math.min(maxRows, LISTED_MAX);
  const pairs: KeyValue[] = [];
  let bytes = 0;
  for await (const batch of entries)
    for (const entry of batch) {
      pairs.push(entry);
      bytes += entry.value.length;
      if (pairs.length === LISTED_MAX) cover('a list of the coprocessor reached its limit of entries');
      if (bytes >= LISTED_BYTES_MAX) cover('a list of the coprocessor reached its limit of bytes');
      if (pairs.length === limit || bytes >= LISTED_BYTES_MAX)
        return { data: ScanResponse.encode({ pairs }).finish(), last: entry.key };
    }
  return { data: ScanResponse.encode({ pairs }).finish() };
}
