import { RegionRequests } from '#cluster/client/region-requests';
import type { CallResult, StoreConnection } from '#cluster/client/store-connection';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { TransactionOptions } from '#cluster/client/transactions/transaction-options';
import { TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import { productionConfig } from '#cluster/profiles';
import type { StoreMethods } from '#cluster/services/store-methods';
import { EMPTY_BYTES, bytesOf, concatBytes } from '#kit/bytes';
import { lockKey } from '#kit/mvcc/keys';
import type { SchedulerClient } from '#kit/scheduler-client';
import type { Region } from '#kit/wire/meta';
import { timestampScheduler } from '#harness/scenario/scheduler/model-scheduler';
import { clientRuntime } from '#harness/scenario/store/client-runtime';
import { SimulatedConnection } from '#harness/scenario/store/simulated-connection';
import { StoreGroup } from '#harness/scenario/store/store-group';
import { toMicroseconds } from '#harness/simulation/simulation';

import { SteppedSimulation } from './stepped-simulation';

/** The fault of a call: the request or the answer is lost, or the request reaches the store after `delayMs`. */
export type RequestFault = 'request lost' | 'answer lost' | { readonly delayMs: number } | undefined;

export interface ClientCall {
  readonly method: keyof StoreMethods;
  readonly request: StoreMethods[keyof StoreMethods]['request'];
}

/** Tests wait for minutes of virtual time, and no store fails in them. Slow ticks keep the number of events small. */
const TICK_MS = 5_000;

const STORES = [1, 2, 3];

/**
 * Three stores of the production profile and their transaction clients, in a `SteppedSimulation` with all invariants of
 * `StoreGroup`. The test chooses which calls of the clients are lost or delayed. Store 1 leads all regions.
 */
export class SteppedTransactions implements StoreConnection {
  /** The calls of all clients so far. */
  readonly calls: ClientCall[] = [];
  fault: (call: ClientCall) => RequestFault = () => undefined;
  /** Called when a store needs a commit timestamp. `allocate` asks the scheduler. */
  storeTimestamp = (allocate: () => Promise<bigint>): Promise<bigint> => allocate();
  /** The virtual clock of the clients. */
  readonly clock: TransactionOptions['runtime'];
  private readonly group: StoreGroup;
  private readonly connection: StoreConnection;
  private readonly scheduler: SchedulerClient;

  private constructor(
    private readonly stepped: SteppedSimulation,
    regions: readonly Region[],
    hasScheduler: boolean,
  ) {
    const { context } = stepped;
    const { simulation } = context;
    const scheduler = timestampScheduler(context, () => this.group);
    const clientOf: typeof scheduler.clientOf = (store) => {
      const client = scheduler.clientOf(store);
      const allocate = client.timestamp.bind(client);
      return Object.assign(client, { timestamp: () => this.storeTimestamp(allocate) });
    };
    this.group = new StoreGroup(context, {
      stores: STORES.length,
      regions,
      config: { ...productionConfig(), tickMs: TICK_MS },
      transactions: true,
      ...(hasScheduler && { scheduler: { ...scheduler, clientOf } }),
    });
    const client = context.client();
    this.connection = new SimulatedConnection(client, this.group);
    this.scheduler = scheduler.clientFor(client);
    this.clock = {
      ...clientRuntime(simulation, client.id),
      setTimer: (delayMs, callback) => {
        const event = simulation.schedule(toMicroseconds(delayMs), callback);
        return { cancel: () => (event.run = undefined) };
      },
    };
  }

  /**
   * @param bounds the user keys at which the second and later regions begin
   * @param hasScheduler whether the stores can get timestamps. Clients always can
   */
  static async started(bounds: readonly string[] = [], hasScheduler = true): Promise<SteppedTransactions> {
    const cluster = new SteppedTransactions(await SteppedSimulation.start(), regionsAt(bounds), hasScheduler);
    await cluster.run(cluster.start());
    return cluster;
  }

  private async start(): Promise<void> {
    for (const node of this.stepped.context.nodes.values()) await node.start();
    const { regions, stores } = this.group;
    for (const { id } of regions) stores[0]!.service!.store.peer(id)!.raft.campaign();
    // Wait for the store's next tick, at which it sends the vote requests.
    await this.clock.sleep(TICK_MS + 100);
    expect(regions.map(({ id }) => this.group.leader(id)?.id)).toEqual(regions.map(() => 1));
  }

  /** Lets virtual time pass until `work` is done. */
  run<Result>(work: Promise<Result>): Promise<Result> {
    return this.stepped.run(work);
  }

  /** Ends the simulation before the end of the test. */
  stop(): Promise<void> {
    return this.stepped.stop();
  }

  /** A client with its own cache of regions. */
  client(options: Partial<TransactionOptions> = {}, connection: StoreConnection = this): TransactionClient {
    const { clock: runtime, group, scheduler } = this;
    const requests = new RegionRequests({ connection, regions: async (key) => group.regionOf(key), runtime });
    const timestamp = (): Promise<bigint> => scheduler.timestamp();
    return new TransactionClient({ requests, timestamp, runtime, keyPrefix: TRANSACTION_PREFIX, ...options });
  }

  /** Waits a second for the clients' background work, and then counts the locks of all regions. */
  countLocks(): Promise<number> {
    const count = async (): Promise<number> => {
      const { reader } = this.group.stores[0]!.service!.store.leaderSnapshot(1)!;
      const locks = reader.iterator('lock');
      let found = 0;
      while ((await locks.next()) !== undefined) found++;
      reader.close();
      return found;
    };
    return this.run(this.clock.sleep(1_000).then(count));
  }

  async call<Method extends keyof StoreMethods>(
    storeId: number,
    method: Method,
    request: StoreMethods[Method]['request'],
    timeoutMs: number,
  ): Promise<CallResult<StoreMethods[Method]['response']>> {
    this.calls.push({ method, request });
    const fault = this.fault({ method, request });
    const send = (): Promise<CallResult<StoreMethods[Method]['response']>> =>
      this.connection.call(storeId, method, request, timeoutMs);
    if (fault === undefined) return send();
    const timeout = this.clock.sleep(timeoutMs).then(() => ({ kind: 'unknown' as const }));
    if (fault === 'answer lost') void send();
    return typeof fault === 'string' ? timeout : Promise.race([timeout, this.clock.sleep(fault.delayMs).then(send)]);
  }
}

/** Regions with the ids 1, 2, …, each with a peer on every store. */
function regionsAt(bounds: readonly string[]): Region[] {
  const inner = bounds.map((bound) => lockKey(concatBytes(TRANSACTION_PREFIX, bytesOf(bound))));
  return [EMPTY_BYTES, ...inner].map((startKey, i) => ({
    id: i + 1,
    startKey,
    endKey: inner[i] ?? EMPTY_BYTES,
    regionEpoch: { confVer: 1, version: 1 },
    peers: STORES.map((storeId) => ({ id: 10 * (i + 1) + storeId, storeId })),
  }));
}
