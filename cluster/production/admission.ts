/**
 * Admission control. A request can wait in many queues of a store: for a latch, at the read barrier, behind other large
 * commands, or for a quorum. One limit on the bytes of all requests in progress bounds all of these queues.
 * The size of an answer is not known in advance, so reads are also counted while they run: see `ReadBudget`.
 */
import type { Caller } from '#cluster/services/caller';
import { methodNames } from '#cluster/services/method-table';
import { STORE_METHODS, type StoreCalls, type StoreMethods } from '#cluster/services/store-methods';
import { notLeader, staleCommand } from '#kit/store/region-errors';
import type { RegionError } from '#kit/wire/error';

import { ReadBudget } from './read-budget';
import { RequestBudget } from './request-budget';

/** The limits for large and for small requests. They are separate, so that large values cannot keep commits out. */
const LARGE_BYTES_MAX = 96 * 1024 * 1024;
const SMALL_BYTES_MAX = 64 * 1024 * 1024;
const SMALL_REQUEST_BYTES_MAX = 64 * 1024;

/** About the memory that a waiting request needs besides its keys and values, and the same for each key. */
const REQUEST_BYTES = 2 * 1024;
const KEY_BYTES = 128;

/** The methods whose answers have values. They change nothing, so they can be refused at any point. */
const READS: readonly (keyof StoreMethods)[] = ['rawGet', 'rawScan', 'kvGet', 'kvScan', 'coprocessor'];

/** The clients of all releases retry after this region error, because it says that the request had no effect. */
export const BUSY: RegionError = {
  ...staleCommand(),
  message: 'the store is overloaded: the request did not take effect',
};

type Request = StoreMethods[keyof StoreMethods]['request'];
type Handle = (request: Request, caller?: Caller) => Promise<unknown>;

/** Wraps the handlers of a store, so that they answer with a region error while too many bytes are in progress. */
export function withAdmission(
  calls: Partial<StoreCalls>,
  store: { leaderTerm(regionId: number): number | undefined },
): Partial<StoreCalls> {
  const [small, large] = [new RequestBudget(SMALL_BYTES_MAX), new RequestBudget(LARGE_BYTES_MAX)];
  const reads = new ReadBudget();
  // A store that has lost its regions can still be full of their writes. Its clients must try the other stores.
  const refusalFor = (regionId: number): RegionError =>
    store.leaderTerm(regionId) === undefined ? notLeader(regionId, undefined) : BUSY;
  const admitted = (method: keyof StoreMethods): Handle => {
    const isRead = READS.includes(method);
    const refused = (regionId: number): unknown =>
      STORE_METHODS[method].response.create({ regionError: refusalFor(regionId) });
    return async (request, caller) => {
      const bytes = requestBytes(request);
      const regionId = request.context?.regionId ?? 0;
      const budget = bytes <= SMALL_REQUEST_BYTES_MAX ? small : large;
      if (!budget.tryAcquire(regionId, bytes)) return refused(regionId);
      const read = isRead ? reads.begin(regionId, caller, 'limit' in request && request.limit > 1) : undefined;
      try {
        const response = await (calls[method] as Handle)(request, read ?? caller);
        // A solution's handler may have caught the error of its reader.
        read?.throwIfStopped();
        return response;
      } catch (error) {
        if (read?.isRefused === true) return refused(regionId);
        read?.throwIfStopped();
        throw error;
      } finally {
        read?.end();
        budget.release(regionId, bytes);
      }
    };
  };
  const methods = methodNames(STORE_METHODS).filter((method) => calls[method] !== undefined);
  return Object.fromEntries(methods.map((method) => [method, admitted(method)]));
}

/** The fields of all requests that can be large. */
interface Payload {
  readonly key?: Uint8Array;
  readonly value?: Uint8Array;
  readonly data?: Uint8Array;
  readonly startKey?: Uint8Array;
  readonly endKey?: Uint8Array;
  readonly keys?: readonly Uint8Array[];
  readonly secondaries?: readonly Uint8Array[];
  readonly mutations?: readonly { readonly key: Uint8Array; readonly value: Uint8Array }[];
  readonly ranges?: readonly { readonly start: Uint8Array; readonly end: Uint8Array }[];
}

function requestBytes(request: Request): number {
  const { key, value, data, startKey, endKey, keys, secondaries, mutations, ranges } = request as Payload;
  let bytes = REQUEST_BYTES + (key?.length ?? 0) + (value?.length ?? 0) + (data?.length ?? 0);
  bytes += (startKey?.length ?? 0) + (endKey?.length ?? 0);
  for (const { length } of keys ?? secondaries ?? []) bytes += KEY_BYTES + length;
  for (const mutation of mutations ?? []) bytes += KEY_BYTES + mutation.key.length + mutation.value.length;
  for (const { start, end } of ranges ?? []) bytes += KEY_BYTES + start.length + end.length;
  return bytes;
}
