/**
 * Admission control. A request can wait in many queues of a store: for a latch, at the read barrier, behind other large
 * commands, or for a quorum. One limit on the bytes of all requests in progress bounds all of these queues.
 */
import type { Caller } from '#cluster/services/caller';
import { methodNames } from '#cluster/services/method-table';
import { STORE_METHODS, type StoreCalls, type StoreMethods } from '#cluster/services/store-methods';
import { staleCommand } from '#kit/store/region-errors';

/** The limits for large and for small requests. They are separate, so that large values cannot keep commits out. */
const LARGE_BYTES_MAX = 96 * 1024 * 1024;
const SMALL_BYTES_MAX = 64 * 1024 * 1024;
const SMALL_REQUEST_BYTES_MAX = 64 * 1024;

/** About the memory that a waiting request needs besides its keys and values, and the same for each key. */
const REQUEST_BYTES = 2 * 1024;
const KEY_BYTES = 128;

/** The clients of all releases retry after this region error, because it says that the request had no effect. */
const BUSY = { ...staleCommand(), message: 'too many requests wait in this store: the request did not take effect' };

type Request = StoreMethods[keyof StoreMethods]['request'];
type Handle = (request: Request, caller?: Caller) => Promise<unknown>;

/**
 * The bytes of the requests in progress. A region gets another request only while it uses less than is still free
 * (dynamic thresholds: Choudhury and Hahne, 1998). So a region that is stuck takes about half of the limit, the next
 * one a quarter, and the other regions continue.
 */
class RequestBudget {
  private readonly usedByRegion = new Map<number, number>();

  constructor(private freeBytes: number) {}

  /** The size of a request does not decide whether it is admitted. Otherwise small ones could starve a large one. */
  tryAcquire(regionId: number, bytes: number): boolean {
    const used = this.usedByRegion.get(regionId) ?? 0;
    if (used >= this.freeBytes) return false;
    this.usedByRegion.set(regionId, used + bytes);
    this.freeBytes -= bytes;
    return true;
  }

  release(regionId: number, bytes: number): void {
    const used = this.usedByRegion.get(regionId)! - bytes;
    if (used === 0) this.usedByRegion.delete(regionId);
    else this.usedByRegion.set(regionId, used);
    this.freeBytes += bytes;
  }
}

/** Wraps the handlers of a store, so that they answer with a region error while too many bytes are in progress. */
export function withAdmission(calls: Partial<StoreCalls>): Partial<StoreCalls> {
  const [small, large] = [new RequestBudget(SMALL_BYTES_MAX), new RequestBudget(LARGE_BYTES_MAX)];
  const admitted =
    (method: keyof StoreMethods): Handle =>
    async (request, caller) => {
      const bytes = requestBytes(request);
      const regionId = request.context?.regionId ?? 0;
      const budget = bytes <= SMALL_REQUEST_BYTES_MAX ? small : large;
      if (!budget.tryAcquire(regionId, bytes)) return STORE_METHODS[method].response.create({ regionError: BUSY });
      try {
        return await (calls[method] as Handle)(request, caller);
      } finally {
        budget.release(regionId, bytes);
      }
    };
  const methods = methodNames(STORE_METHODS).filter((method) => calls[method] !== undefined);
  return Object.fromEntries(methods.map((method) => [method, admitted(method)]));
}

/** The fields of all requests that can be large. */
interface Payload {
  readonly key?: Uint8Array;
  readonly value?: Uint8Array;
  readonly data?: Uint8Array;
  readonly keys?: readonly Uint8Array[];
  readonly secondaries?: readonly Uint8Array[];
  readonly mutations?: readonly { readonly key: Uint8Array; readonly value: Uint8Array }[];
  readonly ranges?: readonly { readonly start: Uint8Array; readonly end: Uint8Array }[];
}

function requestBytes(request: Request): number {
  const { key, value, data, keys, secondaries, mutations, ranges } = request as Payload;
  let bytes = REQUEST_BYTES + (key?.length ?? 0) + (value?.length ?? 0) + (data?.length ?? 0);
  for (const { length } of keys ?? secondaries ?? []) bytes += KEY_BYTES + length;
  for (const mutation of mutations ?? []) bytes += KEY_BYTES + mutation.key.length + mutation.value.length;
  for (const { start, end } of ranges ?? []) bytes += KEY_BYTES + start.length + end.length;
  return bytes;
}
