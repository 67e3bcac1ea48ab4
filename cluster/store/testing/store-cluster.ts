import { type AssemblyConfig, Optimizations, type StoreCode } from '#cluster/assemble-policies';
import { concatBytes } from '#kit/bytes';
import type { Runtime } from '#kit/runtime';
import { Unavailable } from '#kit/unavailable';
import type { Region } from '#kit/wire/meta';
import { MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

import { Store } from '../store';
import { DrivenCluster, RecordedDisk } from './driven-cluster';
import { sampleRegion } from './sample-region';

interface Running {
  store: Store;
  optimizations: Optimizations;
  engine: RecordedDisk;
  timers: (() => void)[];
}

// eslint-disable-next-line @typescript-eslint/no-require-imports
const CODE: StoreCode = { load: <Exports>(name: string) => require(name) as Exports };

/** How often `settle` delivers all messages in flight before it gives up. Correct stores need far fewer rounds. */
const SETTLE_ROUNDS_MAX = 1_000;

/**
 * A `DrivenCluster` that runs outside the simulation and checks no invariants. Use it only for tests that would trip
 * the invariant checkers: tests that rewind a disk to an earlier batch, forge votes or snapshots, or turn
 * `changesRegions` on during a run.
 */
export class StoreCluster extends DrivenCluster {
  private readonly running = new Map<number, Running>();
  private messages: RaftMessage[] = [];
  readonly failures: unknown[] = [];

  private constructor(
    private readonly regions: readonly Region[],
    stores: number,
    config: Partial<AssemblyConfig>,
  ) {
    super(
      Array.from({ length: stores }, (_, i) => i + 1),
      config,
    );
  }

  static async started(
    stores: number,
    { regions = [sampleRegion()], ...config }: Partial<AssemblyConfig> = {},
  ): Promise<StoreCluster> {
    const cluster = new StoreCluster(regions, stores, config);
    for (let storeId = 1; storeId <= stores; storeId++) {
      const engine = new RecordedDisk();
      cluster.running.set(storeId, { engine } as Running);
      await cluster.start(storeId);
    }
    return cluster;
  }

  /** Started stores, of which store 1 leads region 7. */
  static async withLeader(stores: number, config?: Partial<AssemblyConfig>): Promise<StoreCluster> {
    const cluster = await StoreCluster.started(stores, config);
    await cluster.elect(1);
    return cluster;
  }

  private async start(storeId: number): Promise<void> {
    const running = this.running.get(storeId)!;
    running.timers = [];
    const { timers } = running;
    let drawn = storeId;
    const runtime = {
      setTimer: (_: number, callback: () => void) => void timers.push(callback),
      random: (bound: number) => (drawn = (drawn * 7 + 3) % 101) % bound,
    } as unknown as Runtime;
    const transport = {
      send: (message: RaftMessage) => void this.messages.push(message),
      sendSnapshot: (message: RaftMessage, chunks: AsyncIterable<Uint8Array>) => this.sendSnapshot(message, chunks),
    };
    const failed = (error: unknown): void => void this.failures.push(error);
    const config = {
      clusterId: 1,
      storeId,
      regions: this.regions,
      changesRegions: true,
      hibernateTicks: 0,
      ...this.config,
    };
    running.optimizations = new Optimizations(CODE, config, { collectBatch: () => Promise.resolve() });
    running.store = new Store(config, {
      engine: running.engine,
      runtime,
      transport,
      scheduler: this.scheduler(),
      failed,
      policies: running.optimizations.policies,
    });
    await running.store.start();
  }

  private async sendSnapshot(message: RaftMessage, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const pieces: Uint8Array[] = [];
    for await (const chunk of chunks) pieces.push(new Uint8Array(chunk));
    await this.snapshotsArrive;
    if (!this.passes(message)) throw new Unavailable('the message was lost');
    const { snapshot } = message.message!;
    this.messages.push({
      ...message,
      message: { ...message.message!, snapshot: { ...snapshot!, data: concatBytes(...pieces) } },
    });
  }

  /**
   * The store loses its memory, and starts again with its disk.
   * @param batches how many batches the crash has left. Default: all
   */
  async restart(storeId: number, batches?: number): Promise<void> {
    const running = this.running.get(storeId)!;
    await running.store.stop();
    running.engine = new RecordedDisk(running.engine.batches.slice(0, batches));
    await this.start(storeId);
  }

  disk(storeId: number): RecordedDisk {
    return this.running.get(storeId)!.engine;
  }

  store(storeId: number): Store {
    return this.running.get(storeId)!.store;
  }

  optimizations(storeId: number): Optimizations {
    return this.running.get(storeId)!.optimizations;
  }

  protected complete<Result>(work: Promise<Result>): Promise<Result> {
    return work;
  }

  /** These messages arrive at once. */
  async deliver(...messages: RaftMessage[]): Promise<void> {
    this.messages = messages;
    await this.settle();
  }

  /** Delivers messages until there are none. @throws Error if the stores never stop sending */
  async settle(): Promise<void> {
    let rounds = 0;
    do {
      if (++rounds > SETTLE_ROUNDS_MAX)
        throw new Error(
          `after ${SETTLE_ROUNDS_MAX} rounds without a tick, the stores still send: ${this.typesInFlight()}`,
        );
      for (const message of this.messages.splice(0)) {
        if (this.passes(message)) this.running.get(message.toPeer!.storeId)?.store.receive([structuredClone(message)]);
      }
      // Engines in memory complete every call within microtasks.
      for (let turn = 0; turn < 500; turn++) await Promise.resolve();
    } while (this.messages.length > 0);
    if (this.failures.length > 0) throw this.failures[0];
  }

  private typesInFlight(): string {
    return [...new Set(this.messages.map(({ message }) => message && MessageType[message.msgType]))].join(', ');
  }

  async tick(...stores: readonly number[]): Promise<void> {
    for (const [storeId, { timers }] of this.running)
      if (stores.length === 0 || stores.includes(storeId)) for (const timer of timers.splice(0)) timer();
    await this.settle();
  }
}
