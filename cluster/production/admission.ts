/**
 * Admission control. A request can wait in many queues of a store: for a latch, at the read barrier, behind other large
 * commands, or for a quorum. One limit on the bytes of all requests in progress bounds all of these queues.
 * The size of an answer is not known in advance, so reads are also counted while they run: see `ReadBudget`.
 */
import { cover } from '#cluster/coverage';
import type { Caller } from '#cluster/services/caller';
import { methodNames } from '#cluster/services/method-table';
import { payloadBytes } from '#cluster/services/payload-bytes';
import { isReadOnly, STORE_METHODS, type StoreCalls, type StoreMethods } from '#cluster/services/store-methods';
import { notLeader, staleCommand } from '#kit/store/region-errors';
import type { RegionError } from '#kit/wire/error';

import { ReadBudget, type ReadLimits } from './read-budget';
import { RequestBudget } from './request-budget';

/** The limits for large and for small requests. They are separate, so that large values cannot keep commits out. */
const LARGE_BYTES_MAX = 96 * 1024 * 1024;
const SMALL_BYTES_MAX = 64 * 1024 * 1024;
const SMALL_REQUEST_BYTES_MAX = 64 * 1024;

/** About the memory that a waiting request needs besides its keys and values, and the same for each key. */
const REQUEST_BYTES = 2 * 1024;
const KEY_BYTES = 128;

/** Clients retry after this region error, because it says that the request had no effect. */
export const BUSY: RegionError = {
  ...staleCommand(),
  message: 'the store is overloaded: the request did not take effect',
};

type Request = StoreMethods[keyof StoreMethods]['request'];
type Handle = (request: Request, caller?: Caller) => Promise<unknown>;

/** Only tests set these, so that little load reaches them. */
export interface AdmissionLimits extends ReadLimits {
  /** The bytes of the small requests in progress. */
  readonly smallBytes?: number;
  /** The same for the large ones. */
  readonly largeBytes?: number;
  /** A request with more bytes is large. */
  readonly smallRequestBytes?: number;
}

/** Wraps the handlers of a store, so that they answer with a region error while too many bytes are in progress. */
export function withAdmission(
  calls: Partial<StoreCalls>,
  store: { leaderTerm(regionId: number): number | undefined },
  limits: AdmissionLimits = {},
): Partial<StoreCalls> {
  const { smallBytes = SMALL_BYTES_MAX, largeBytes = LARGE_BYTES_MAX } = limits;
  const { smallRequestBytes = SMALL_REQUEST_BYTES_MAX } = limits;
  const [small, large] = [new RequestBudget(smallBytes), new RequestBudget(largeBytes)];
  const reads = new ReadBudget(limits);
  // A store that has lost its regions can still be full of their writes. Its clients must try the other stores.
  const refusalFor = (regionId: number): RegionError =>
    store.leaderTerm(regionId) === undefined ? notLeader(regionId, undefined) : BUSY;
  const admitted = (method: keyof StoreMethods): Handle => {
    // A read can be refused at any point.
    const isRead = isReadOnly(method);
    const refused = (regionId: number): unknown =>
      STORE_METHODS[method].response.create({ regionError: refusalFor(regionId) });
    return async (request, caller) => {
      const bytes = REQUEST_BYTES + payloadBytes(request, KEY_BYTES);
      const regionId = request.context?.regionId ?? 0;
      const budget = bytes <= smallRequestBytes ? small : large;
      if (!budget.tryAcquire(regionId, bytes)) {
        cover(budget === small ? 'a store had no room for a request' : 'a store had no room for a large request');
        return refused(regionId);
      }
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
