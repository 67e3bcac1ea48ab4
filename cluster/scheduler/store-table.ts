import { type Peer, type Region, type Store, StoreState } from '#kit/wire/meta';
import type { StoreStats } from '#kit/wire/scheduler';

import { type MachineOf, machinesOf } from './machines';

/** A store as the scheduler knows it. */
export interface StoreInfo {
  readonly store: Store;
  /** The statistics in its last heartbeat. */
  readonly statistics: StoreStats | undefined;
  /** When the scheduler last heard from the store, in milliseconds of the scheduler's clock. */
  readonly heardAtMs: number;
}

/** A store that is silent for longer than this gets no leaders. Stores send a heartbeat per second. */
const SILENT_AFTER_MS = 10_000;

/** The stores of the cluster. A store is never removed; it becomes a tombstone. */
export class StoreTable {
  private readonly stores = new Map<number, StoreInfo>();
  private heardAtMs: number;
  /** The machines of the stores that are known now. */
  machineOf: MachineOf = machinesOf([]);

  /**
   * Every store starts as if it had just sent a heartbeat, because a restarted scheduler does not know how long it has
   * been silent.
   * @param downAfterMs a store is down if it is silent for longer than this
   */
  constructor(
    stores: readonly Store[],
    private readonly downAfterMs: number,
    private readonly now: () => number,
  ) {
    this.heardAtMs = now();
    for (const store of stores) this.put(store);
  }

  get size(): number {
    return this.stores.size;
  }

  get(storeId: number): StoreInfo | undefined {
    return this.stores.get(storeId);
  }

  /**
   * The id of a store that has a peer of the region and has not registered, if there is one. The scheduler knows
   * neither its machine nor its features, so the region must not be changed.
   */
  unregistered({ peers }: Region): number | undefined {
    return peers.find(({ storeId }) => !this.stores.has(storeId))?.storeId;
  }

  /** Whether the stores of all these peers can have learners. */
  haveLearners(peers: readonly Peer[]): boolean {
    return peers.every(({ storeId }) => this.stores.get(storeId)?.store.jointConsensus === true);
  }

  /** In ascending order of id. */
  all(): StoreInfo[] {
    return [...this.stores.values()].sort((left, right) => left.store.id - right.store.id);
  }

  /** Adds or replaces a store. */
  put(store: Store): void {
    const statistics = this.stores.get(store.id)?.statistics;
    this.stores.set(store.id, { store, statistics, heardAtMs: this.now() });
    this.machineOf = machinesOf(this.all().map((info) => info.store));
  }

  /**
   * Records that a store is alive.
   * @param statistics the statistics from a store heartbeat. A region heartbeat has none
   */
  hear(storeId: number, statistics?: StoreStats): void {
    this.forgiveSilence();
    const info = this.stores.get(storeId);
    if (info !== undefined)
      this.stores.set(storeId, { ...info, statistics: statistics ?? info.statistics, heardAtMs: this.now() });
  }

  /** Whether the store can get peers: its state is `Up`, and it is not down. False for an unknown store. */
  isUp(storeId: number): boolean {
    return this.stores.get(storeId)?.store.state === StoreState.Up && !this.isDown(storeId);
  }

  /** Whether the store can get leaders. A crashed store counts as up for a long time, but cannot lead. */
  mayLead(storeId: number): boolean {
    return this.isUp(storeId) && this.now() - this.stores.get(storeId)!.heardAtMs <= SILENT_AFTER_MS;
  }

  /** Whether the store is silent for longer than the limit, or a tombstone. False for an unknown store. */
  isDown(storeId: number): boolean {
    const info = this.stores.get(storeId);
    if (info === undefined) return false;
    return info.store.state === StoreState.Tombstone || this.now() - info.heardAtMs > this.downAfterMs;
  }

  /** Whether the store is being decommissioned (`Offline`), and is still alive. */
  isLeaving(storeId: number): boolean {
    return this.stores.get(storeId)?.store.state === StoreState.Offline && !this.isDown(storeId);
  }

  /**
   * If no store at all was heard for a long time, we assume that the scheduler itself was paused or partitioned, and
   * restart the timeouts of all stores. Otherwise the first heartbeat after the pause would make all other stores look
   * down.
   */
  private forgiveSilence(): void {
    const now = this.now();
    if (now - this.heardAtMs > this.downAfterMs / 2)
      for (const [storeId, info] of this.stores) this.stores.set(storeId, { ...info, heardAtMs: now });
    this.heardAtMs = now;
  }
}
