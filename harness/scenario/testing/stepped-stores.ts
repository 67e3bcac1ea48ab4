import type { AssemblyConfig, Optimizations } from '#cluster/assemble-policies';
import { Store, type StoreEnvironment } from '#cluster/store/store';
import type { StoreConfig } from '#cluster/store/store-config';
import { DrivenCluster, RecordedDisk } from '#cluster/store/testing/driven-cluster';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import type { Runtime } from '#kit/runtime';
import { Unavailable } from '#kit/unavailable';
import type { RaftMessage } from '#kit/wire/raft-server';
import { StoreGroup } from '#harness/scenario/store/store-group';

import { SteppedSimulation } from './stepped-simulation';

/**
 * A `StoreGroup` in a `SteppedSimulation`, so all invariants of Raft and of stores are checked after every event. The
 * timers of the stores fire only when the test calls `tick`.
 */
export class SteppedStores extends DrivenCluster {
  private stepped!: SteppedSimulation;
  private group!: StoreGroup;
  private idle: Promise<void> | undefined;
  private readonly disks = new Map<number, RecordedDisk>();
  /** The callbacks of each store's pending timers. */
  private readonly timers = new Map<number, Set<() => void>>();

  static async started(
    stores: number,
    { regions = [sampleRegion()], ...some }: Partial<AssemblyConfig> = {},
  ): Promise<SteppedStores> {
    const config = { changesRegions: true, hibernateTicks: 0, ...some };
    const cluster = new SteppedStores(
      Array.from({ length: stores }, (_, i) => i + 1),
      config,
    );
    cluster.stepped = await SteppedSimulation.start({ '#cluster/store/store': { Store: cluster.storeClass() } });
    cluster.group = new StoreGroup(cluster.stepped.context, { stores, regions, config });
    await cluster.complete(cluster.group.start());
    await cluster.settle();
    return cluster;
  }

  /** Started stores, of which store 1 leads region 7. */
  static async withLeader(stores: number, config?: Partial<AssemblyConfig>): Promise<SteppedStores> {
    const cluster = await SteppedStores.started(stores, config);
    await cluster.elect(1);
    return cluster;
  }

  /** A `Store` whose environment the test controls, and which drops the messages that `passes` rejects. */
  private storeClass(): typeof Store {
    const controlled = this.controlled.bind(this);
    const passes = (message: RaftMessage): boolean => this.passes(message);
    return class extends Store {
      constructor(config: StoreConfig, environment: StoreEnvironment) {
        super(config, controlled(config.storeId, environment));
      }

      override receive(messages: readonly RaftMessage[]): void {
        super.receive(messages.filter(passes));
      }
    };
  }

  private controlled(storeId: number, environment: StoreEnvironment): StoreEnvironment {
    const { runtime, transport } = environment;
    const engine = new RecordedDisk([], environment.engine);
    const timers = new Set<() => void>();
    this.disks.set(storeId, engine);
    this.timers.set(storeId, timers);
    const setTimer: Runtime['setTimer'] = (_, callback) => {
      timers.add(callback);
      return { cancel: () => void timers.delete(callback) };
    };
    const sendSnapshot = async (message: RaftMessage, chunks: AsyncIterable<Uint8Array>): Promise<void> => {
      await transport.sendSnapshot(message, await this.held(chunks));
      if (!this.passes(message)) throw new Unavailable('the message was lost');
    };
    return {
      ...environment,
      engine,
      runtime: { ...runtime, setTimer },
      transport: { ...transport, sendSnapshot },
      scheduler: this.scheduler(),
    };
  }

  /** Reads all chunks of a snapshot, and holds them back until the promise `snapshotsArrive` is fulfilled. */
  private async held(chunks: AsyncIterable<Uint8Array>): Promise<AsyncIterable<Uint8Array>> {
    const copies: Uint8Array[] = [];
    for await (const chunk of chunks) copies.push(new Uint8Array(chunk));
    await this.snapshotsArrive;
    return (async function* () {
      yield* copies;
    })();
  }

  /** Passes messages directly to their stores, bypassing the network, and waits until no event is left. */
  deliver(...messages: RaftMessage[]): Promise<void> {
    for (const message of messages)
      this.group.stores[message.toPeer!.storeId - 1]!.notify(({ store }) => store.receive([message]));
    return this.settle();
  }

  store(storeId: number): Store {
    return this.group.stores[storeId - 1]!.service!.store;
  }

  optimizations(storeId: number): Optimizations {
    return this.group.stores[storeId - 1]!.service!.assembled.optimizations;
  }

  disk(storeId: number): RecordedDisk {
    return this.disks.get(storeId)!;
  }

  /** Lets virtual time pass, without ticks, until `work` is done. */
  complete<Result>(work: Promise<Result>): Promise<Result> {
    return this.stepped.run(work);
  }

  settle(): Promise<void> {
    // `idle` supports only one waiter, so concurrent calls share it.
    this.idle ??= this.stepped.context.simulation.idle().finally(() => (this.idle = undefined));
    return this.complete(this.idle);
  }

  tick(...stores: readonly number[]): Promise<void> {
    for (const storeId of stores.length === 0 ? this.storeIds : stores) {
      const timers = this.timers.get(storeId)!;
      for (const callback of timers) this.group.stores[storeId - 1]!.notify(callback);
      timers.clear();
    }
    return this.settle();
  }

  /** Crashes the store and starts it again. Its disk loses the unsynced batches. */
  losePower(storeId: number): Promise<void> {
    this.group.stores[storeId - 1]!.crash('lost');
    return this.restart(storeId);
  }

  /** Stops the store and starts it again. Its disk keeps all batches. */
  async restart(storeId: number): Promise<void> {
    await this.complete(this.group.stores[storeId - 1]!.start());
  }
}
