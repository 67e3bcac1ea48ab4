import { compareBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import type { Context } from '#kit/wire/kvrpc';
import type { RawMethods } from '#cluster/services/store-methods';

import { type RegionReply, RegionRequests, type RegionRequestsOptions } from './region-requests';
import { RequestRefused } from './request-refused';
import { type CallResult, mapResult } from './store-connection';

export interface KvKey {
  /** The column family. Default: `default`. */
  readonly cf?: string;
  readonly key: Uint8Array;
}

export interface KvScan {
  readonly cf?: string;
  readonly startKey: Uint8Array;
  /** The end of the scan, exclusive. Default: the end of the key range of the raw API. */
  readonly endKey?: Uint8Array;
  readonly limit: number;
}

/**
 * A client of a cluster, for keys outside of transactions. It finds the leader of each key's region and retries as
 * `RegionRequests` does: a read without an answer is retried, a **write without an answer is not**. The call ends as
 * `unknown`, and the caller decides.
 *
 * A call that ends as `refused` has changed nothing. An invalid request throws `RequestRefused`.
 */
export class KvClient {
  private readonly requests: RegionRequests;

  /** @param end the end of the key range of the raw API, where scans stop by default. Default: no end */
  constructor(
    options: RegionRequestsOptions,
    private readonly end?: Uint8Array,
  ) {
    this.requests = new RegionRequests(options);
  }

  /** The value of the key; `undefined` if the key does not exist. */
  async get({ cf = '', key }: KvKey): Promise<CallResult<Uint8Array | undefined>> {
    const result = await this.read('rawGet', key, (context) => ({ context, key, cf }));
    return mapResult(result, ({ notFound, value }) => (notFound ? undefined : value));
  }

  async put({ cf = '', key, value }: KvKey & { readonly value: Uint8Array }): Promise<CallResult<undefined>> {
    return mapResult(await this.call('rawPut', key, (context) => ({ context, key, value, cf })), () => undefined);
  }

  async delete({ cf = '', key }: KvKey): Promise<CallResult<undefined>> {
    return mapResult(await this.call('rawDelete', key, (context) => ({ context, key, cf })), () => undefined);
  }

  /**
   * The first `limit` entries from `startKey` on and before `endKey`, in ascending order. The scan is atomic within a
   * region, but not across regions.
   *
   * A store answers only if the region's version still equals the one in the request, which means that the region's key
   * range is the one that this client has cached. The scan can therefore continue at the end of that range, and a split
   * in the middle of a scan neither loses nor repeats keys.
   */
  async scan({ cf = '', startKey, endKey = this.end, limit }: KvScan): Promise<CallResult<KeyValue[]>> {
    const found: KeyValue[] = [];
    for (let start = startKey; found.length < limit;) {
      const left = Math.min(LIMIT_MAX, limit - found.length);
      const result = await this.read('rawScan', start, (context) => ({ context, startKey: start, limit: left, cf }));
      if (result.kind !== 'answered') return result;
      for (const { key, value } of result.response.kvs) {
        if (endKey !== undefined && compareBytes(key, endKey) >= 0) return { kind: 'answered', response: found };
        found.push({ key, value });
      }
      start = result.region.endKey;
      if (start.length === 0 || (endKey !== undefined && compareBytes(start, endKey) >= 0)) break;
    }
    return { kind: 'answered', response: found };
  }

  /**
   * Sends a read. Every failure of the cluster is reported as `unknown`: a read has no effect, so callers need not
   * distinguish `refused`.
   */
  private async read<Method extends 'rawGet' | 'rawScan'>(
    ...request: RawRequest<Method>
  ): Promise<RegionReply<RawMethods[Method]['response']>> {
    const reply = await this.call(...request);
    return reply.kind === 'refused' && reply.isQueued !== true ? { ...reply, kind: 'unknown' } : reply;
  }

  private async call<Method extends keyof RawMethods>(
    ...[method, key, request]: RawRequest<Method>
  ): Promise<RegionReply<RawMethods[Method]['response']>> {
    const reply = await this.requests.send(method, key, request);
    if (reply.kind === 'answered' && reply.response.error !== '') throw new RequestRefused(reply.response.error);
    return reply;
  }
}

/** The greatest `limit` of a scan request. The field has 32 bits, so a greater number would wrap around. */
const LIMIT_MAX = 2 ** 32 - 1;

/** The arguments of a raw call: the method, the key that selects the region, and a function that builds the request. */
type RawRequest<Method extends keyof RawMethods> = [
  method: Method,
  key: Uint8Array,
  request: (context: Context) => RawMethods[Method]['request'],
];
