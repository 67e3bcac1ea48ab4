import { RegionRequests } from '#cluster/client/region-requests';
import { NotOffered } from '#cluster/client/request-refused';
import type { CallResult, StoreConnection } from '#cluster/client/store-connection';
import { DurableBound } from '#cluster/scheduler/durable-bound';
import { TimestampOracle } from '#cluster/scheduler/timestamp-oracle';
import { STORE_METHODS, type StoreCalls, type StoreMethods } from '#cluster/services/store-methods';
import { MemoryStore } from '#cluster/transactions/memory-store';
import { callsWithChanges } from '#cluster/changes/change-calls';
import type { TransactionServiceOptions } from '#cluster/transactions/transaction-service';
import type { MessageCodec } from '#cluster/services/method-table';
import { composeTimestamp } from '#kit/timestamp';
import { Unavailable } from '#kit/unavailable';

import { TransactionClient } from '../transaction-client';
import type { TransactionOptions } from '../transaction-options';
import { VirtualClock } from './virtual-clock';

/** The fault of a call: the request or the answer is lost, or the request reaches the store after `delayMs`. */
export type CallFault = 'request lost' | 'answer lost' | { readonly delayMs: number } | undefined;

export interface SentCall {
  readonly method: keyof StoreMethods;
  readonly request: StoreMethods[keyof StoreMethods]['request'];
}

const LATENCY_MS = 1;

/** A test cluster in memory: one store with several regions, its clients, and a virtual clock that they share. */
export class MemoryCluster implements StoreConnection {
  readonly clock = new VirtualClock();
  readonly calls: SentCall[] = [];
  fault: (call: SentCall) => CallFault = () => undefined;
  /** Called when the store needs a commit timestamp. Tests replace it to delay the answer or make it fail. */
  storeTimestamp = (): Promise<bigint> => this.timestamp();
  private readonly service: Partial<StoreCalls>;
  private readonly oracle: TimestampOracle;

  private constructor(
    readonly store: MemoryStore,
    hasScheduler: boolean,
    storage?: TransactionServiceOptions,
  ) {
    this.service = callsWithChanges(
      store,
      hasScheduler ? { timestamp: () => this.storeTimestamp() } : undefined,
      storage,
    );
    this.oracle = new TimestampOracle(new DurableBound<number>(0, async () => undefined), 1_000, () =>
      this.clock.now(),
    );
  }

  /**
   * @param bounds the user keys at which regions begin, besides the first one
   * @param hasScheduler whether the store can get timestamps
   * @param storage see `transactionCalls`
   */
  static async started(
    bounds: readonly string[] = [],
    hasScheduler = true,
    storage?: TransactionServiceOptions,
  ): Promise<MemoryCluster> {
    return new MemoryCluster(await MemoryStore.started(bounds), hasScheduler, storage);
  }

  async timestamp(): Promise<bigint> {
    await this.clock.sleep(LATENCY_MS);
    return composeTimestamp(await this.oracle.allocate());
  }

  options(some: Partial<TransactionOptions> = {}): TransactionOptions {
    const regions = async (key: Uint8Array) => this.store.regionWith(key);
    const requests = new RegionRequests({ connection: this, regions, runtime: this.clock });
    return { requests, timestamp: () => this.timestamp(), runtime: this.clock, ...some };
  }

  /** A client with its own cache of regions. */
  client(some: Partial<TransactionOptions> = {}): TransactionClient {
    return new TransactionClient(this.options(some));
  }

  async call<Method extends keyof StoreMethods>(
    _: number,
    method: Method,
    request: StoreMethods[Method]['request'],
    timeoutMs: number,
  ): Promise<CallResult<StoreMethods[Method]['response']>> {
    const call = { method, request };
    this.calls.push(call);
    const fault = this.fault(call);
    const answer = this.answer(method, request, fault);
    const timeout = this.clock.sleep(timeoutMs).then(() => ({ kind: 'unknown' as const }));
    return Promise.race([answer, timeout]);
  }

  private async answer<Method extends keyof StoreMethods>(
    method: Method,
    request: StoreMethods[Method]['request'],
    fault: CallFault,
  ): Promise<CallResult<StoreMethods[Method]['response']>> {
    const never = new Promise<never>(() => undefined);
    if (fault === 'request lost') return never;
    await this.clock.sleep(typeof fault === 'object' ? fault.delayMs : LATENCY_MS);
    const codecs = STORE_METHODS[method];
    const handle = this.service[method] as ((request: unknown) => Promise<unknown>) | undefined;
    if (handle === undefined) throw new NotOffered(`there is no method ${method}`);
    try {
      const response = copy(codecs.response, await handle(copy(codecs.request, request)));
      return fault === 'answer lost'
        ? await never
        : { kind: 'answered', response: response as StoreMethods[Method]['response'] };
    } catch (error) {
      if (error instanceof Unavailable) return { kind: 'unknown' };
      throw error;
    }
  }
}

/** Like a network, it copies the message: the two sides share no object. */
function copy(codec: MessageCodec<unknown>, message: unknown): unknown {
  return codec.decode(codec.encode(message).finish());
}
