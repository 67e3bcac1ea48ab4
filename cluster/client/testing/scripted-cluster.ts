import { KvClient, type KvKey } from '#cluster/client/kv-client';
import { RegionRequests, type RegionRequestsOptions } from '#cluster/client/region-requests';
import { RequestRefused } from '#cluster/client/request-refused';
import type { CallResult, StoreConnection } from '#cluster/client/store-connection';
import type { StoreMethods } from '#cluster/services/store-methods';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import type { RegionError } from '#kit/wire/error';
import type { Region } from '#kit/wire/meta';

/** A call as a store received it. */
export interface ReceivedCall {
  readonly storeId: number;
  readonly method: keyof StoreMethods;
  readonly regionId: number;
  readonly peerId: number;
  readonly timeoutMs: number;
}

/** How a store answers: not at all, by refusing the connection or the request, with an error, or with a value. */
export type ScriptedAnswer =
  | 'unknown'
  | 'refused'
  | RequestRefused
  | { readonly regionError: RegionError }
  | { readonly error: string }
  | { readonly keys: readonly string[] };

const NOTHING = { regionError: undefined, error: '', value: EMPTY_BYTES, notFound: false, kvs: [] };

/** A fake connection that returns a scripted list of answers, and clients that use it. For tests of the retry logic. */
export class ScriptedCluster implements StoreConnection {
  readonly calls: ReceivedCall[] = [];
  readonly client: KvClient;
  readonly requests: RegionRequests;
  now = 0;
  /** The duration of each answered call, in milliseconds. */
  callMs = 1;

  /** @param answers one answer per call. The last answer is repeated for all further calls */
  constructor(
    private readonly answers: readonly ScriptedAnswer[],
    options: Partial<RegionRequestsOptions> = {},
    regions: (key: Uint8Array) => Region = () => sampleRegion(),
  ) {
    const sleep = async (ms: number): Promise<void> => void (this.now += ms);
    const runtime = { now: () => this.now, sleep, random: () => 0 };
    const complete = { connection: this, regions: async (key: Uint8Array) => regions(key), runtime, ...options };
    this.client = new KvClient(complete);
    this.requests = new RegionRequests(complete);
  }

  /** The stores that were asked, in their order. */
  get asked(): number[] {
    return this.calls.map(({ storeId }) => storeId);
  }

  async call<Method extends keyof StoreMethods>(
    storeId: number,
    method: Method,
    { context }: StoreMethods[Method]['request'],
    timeoutMs: number,
  ): Promise<CallResult<StoreMethods[Method]['response']>> {
    const answer = this.answers[Math.min(this.calls.length, this.answers.length - 1)]!;
    this.calls.push({ storeId, method, regionId: context!.regionId, peerId: context!.peer!.id, timeoutMs });
    this.now += answer === 'unknown' ? timeoutMs : this.callMs;
    if (typeof answer === 'string') return { kind: answer };
    if (answer instanceof RequestRefused) throw answer;
    const kvs = 'keys' in answer ? answer.keys.map((key) => ({ key: bytesOf(key), value: bytesOf(`${key}!`) })) : [];
    const response: object = { ...NOTHING, ...answer, kvs, value: kvs[0]?.value ?? EMPTY_BYTES };
    return { kind: 'answered', response: response as StoreMethods[Method]['response'] };
  }
}

export const KEY: KvKey & { readonly value: Uint8Array } = { key: bytesOf('k'), value: bytesOf('v') };
