import { FIRST_ALLOCATED_ID } from '#cluster/scheduler-group/group-region';
import { TypeKVError } from '#kit/errors';
import { quantity } from '#kit/quantity';
import { StoreState } from '#kit/wire/meta';
import { ClusterError } from '#server/system/cluster-error';
import { StartFailed } from './start-failures';
import { type ClusterStatus, isComplete, schedulerAnswers, type StoreStatus } from './cluster-status';
import type { LocalCluster } from './local-cluster';
import { checkReplacement, hasMajority, isRunning } from './machine-warnings';
import { allAddresses, identityOf, securityOf } from '#server/directory/network-record';
import { SchedulerAccess } from '#server/connect/scheduler-access';

export interface StoreChangesEvents {
  /** Called when an added store has started. */
  readonly joined: (storeId: number) => void;
  /** Called when a leaving store has no regions left, its process has ended, and its data is deleted. */
  readonly left: (storeId: number) => void;
}

/** How often the status of the cluster is polled during a change, in milliseconds. */
const INTERVAL_MS = 500;

/** How long to wait for regions to elect leaders. It is more than an election takes on a busy machine. */
const ELECTIONS_MS = 10_000;

/** How long a call to the scheduler may take. It outlasts several elections, and the pauses of a busy machine. */
const SCHEDULER_MS = 30_000;

/** Adds stores to a running cluster, and removes them. */
export class StoreChanges {
  private scheduler: SchedulerAccess | undefined;
  private isClosed = false;
  private isFinishing = false;
  /** Completes when the last queued change is done. Changes run one at a time. */
  private last: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly cluster: LocalCluster,
    private readonly events: StoreChangesEvents,
    private readonly schedulerMs = SCHEDULER_MS,
  ) {}

  /**
   * Starts a new store. The scheduler then moves regions to it.
   * @returns the store's id
   * @throws ClusterError
   */
  add(): Promise<number> {
    return this.inTurn(() => this.addNow());
  }

  /**
   * Begins to remove a store. A running store is drained first, and the event `left` reports when that is done. If the
   * store is down, its regions get new replicas from the other stores, and its folder is kept.
   * @throws ClusterError if too few stores would remain
   */
  remove(storeId: number): Promise<void> {
    return this.inTurn(async () => {
      const status = await this.cluster.status();
      // A lost store of another machine must go first, because its successor there needs its address.
      const isLostElsewhere = presentStore(status, storeId).state === 'down' && !this.cluster.addresses.has(storeId);
      const others = status.stores.filter(({ id, state }) => id !== storeId && state === 'up').length;
      if (others < status.replicas && !isLostElsewhere)
        throw new ClusterError(
          `store ${storeId} cannot be removed: each region has ${quantity(status.replicas, 'replica')}, and only ` +
            `${quantity(others, 'other store')} would remain. Add a store first: npx typekv cluster add-store`,
        );
      await this.retire(storeId);
    });
  }

  /**
   * Adds a new store, and then removes `storeId` as `remove` does.
   * @returns the id of the new store
   * @throws ClusterError
   */
  replace(storeId: number): Promise<number> {
    return this.inTurn(async () => {
      presentStore(await this.cluster.status(), storeId);
      const status = await this.settledStatus();
      const old = presentStore(status, storeId);
      if (old.process === null) checkMajorities(status, storeId);
      const neighbour = status.stores.find(({ id }) => this.cluster.addresses.has(id));
      if (neighbour !== undefined && !this.cluster.addresses.has(storeId))
        checkReplacement(status, old, neighbour.machine!);
      const added = await this.addNow();
      await this.retire(storeId).catch((error: Error) => {
        throw new ClusterError(
          `store ${added} was added, but ${error.message}\n` +
            `If store ${storeId} is not leaving, run: npx typekv cluster remove-store ${storeId}`,
        );
      });
      return added;
    });
  }

  /** Continues to remove the stores that were leaving when the cluster stopped. */
  resume(): void {
    if (this.cluster.record.scheduler !== undefined) void this.finish();
  }

  close(): void {
    this.isClosed = true;
    this.scheduler?.close();
  }

  private inTurn<Result>(change: () => Promise<Result>): Promise<Result> {
    const result = this.last.then(() => {
      if (this.cluster.record.scheduler !== undefined) return change();
      throw new ClusterError(
        'the cluster has one region on all stores, which cannot move: this needs the code of lab3',
      );
    });
    this.last = result.catch(() => undefined);
    return result;
  }

  private async addNow(): Promise<number> {
    // If this machine has joined a remote cluster, its stores have ids from the scheduler, so the new id must come from
    // there too. Otherwise `addStore` takes the next unused id.
    const id =
      Math.max(...this.cluster.addresses.keys()) < FIRST_ALLOCATED_ID
        ? undefined
        : await this.access().client.allocateId();
    const storeId = await this.cluster.addStore(id).catch((error: Error) => {
      throw error instanceof StartFailed ? new ClusterError(error.message) : error;
    });
    this.events.joined(storeId);
    return storeId;
  }

  private async retire(storeId: number): Promise<void> {
    const status = await this.settledStatus();
    const { address, process } = presentStore(status, storeId);
    if (process === null) checkMajorities(status, storeId);
    await this.record(storeId, address!, process === null ? StoreState.Tombstone : StoreState.Offline);
    // A running store is removed once it is drained. A dead one is forgotten now, unless another machine's supervisor
    // owns it.
    if (process !== null) void this.finish();
    else if (this.cluster.addresses.has(storeId)) this.cluster.forgetStore(storeId);
  }

  /**
   * The status, once every region has a leader and there is a scheduler, or after a timeout. Elections may be in
   * progress after a store has died.
   */
  private async settledStatus(): Promise<ClusterStatus> {
    for (let waitedMs = 0; ; waitedMs += INTERVAL_MS) {
      const status = await this.cluster.status();
      if ((isComplete(status.regions) && schedulerAnswers(status)) || waitedMs >= ELECTIONS_MS) return status;
      await new Promise((resolve) => setTimeout(resolve, INTERVAL_MS));
    }
  }

  private access(): SchedulerAccess {
    const security = securityOf(this.cluster.record);
    return (this.scheduler ??= new SchedulerAccess(allAddresses(this.cluster.record), {
      cluster: identityOf(this.cluster.record),
      timeoutMs: this.schedulerMs,
      seeds: async () => allAddresses(this.cluster.record),
      ...(security && { security }),
    }));
  }

  private async record(id: number, address: string, state: StoreState): Promise<void> {
    const { client } = this.access();
    const stays = (error: Error): never => {
      throw new ClusterError(`store ${id} was not removed: ${error.message}`);
    };
    const store = await client.getStore(id).catch(stays);
    await client.putStore({ ...store, id, address, state }).catch((error: Error) => {
      if (error instanceof TypeKVError && error.code === 'InvalidArgument') stays(error);
      // The scheduler may have recorded the change without answering.
      throw new ClusterError(
        `store ${id} may be leaving or not: ${error.message}\nnpx typekv cluster status shows it.`,
      );
    });
  }

  /** Ends the processes of leaving stores as soon as they have no regions. */
  private async finish(): Promise<void> {
    if (this.isFinishing) return;
    this.isFinishing = true;
    for (let isLeaving = true; isLeaving && !this.isClosed;) {
      const status = await this.cluster.status();
      const leaving = status.stores.filter(
        ({ id, state }) => this.cluster.addresses.has(id) && (state === 'leaving' || state === 'tombstone'),
      );
      isLeaving = leaving.length > 0 || !schedulerAnswers(status);
      for (const store of leaving) if (isEmpty(status, store)) await this.decommission(store).catch(() => undefined);
      await new Promise((resolve) => setTimeout(resolve, INTERVAL_MS));
    }
    this.isFinishing = false;
  }

  private async decommission({ id, address, state }: StoreStatus): Promise<void> {
    // Stop the store first: the scheduler refuses to mark a running store as a tombstone.
    await this.cluster.stopStore(id);
    if (state !== 'tombstone') await this.record(id, address!, StoreState.Tombstone);
    if (this.isClosed) return;
    this.cluster.deleteStore(id);
    this.events.left(id);
  }
}

function presentStore({ stores }: ClusterStatus, storeId: number): StoreStatus {
  const store = stores.find(({ id }) => id === storeId);
  if (store === undefined)
    throw new ClusterError(`there is no store ${storeId}: npx typekv cluster status lists the stores`);
  if (store.state === 'tombstone') throw new ClusterError(`store ${storeId} was removed already`);
  if (store.state === 'leaving') throw new ClusterError(`store ${storeId} is leaving already`);
  // It has no `process` in the status, so it would be given up like a lost store instead of being drained.
  if (store.heardBy !== undefined)
    throw new ClusterError(
      `store ${storeId} runs, but cannot be reached from this machine. Nothing was changed.\n` +
        'Repair the network first, or stop that store on its own machine.',
    );
  return store;
}

/** Whether the store is drained: it has no replica of any region or of the scheduler. */
function isEmpty({ regions, schedulerMembers }: ClusterStatus, { id }: StoreStatus): boolean {
  return isComplete(regions) && !regions.some(({ stores }) => stores.includes(id)) && !schedulerMembers.includes(id);
}

/**
 * Checks that every region has a quorum without the lost store. A region needs one to add a replica.
 * @throws ClusterError
 */
function checkMajorities({ regions, stores }: ClusterStatus, lost: number): void {
  const running = stores.filter((store) => store.id !== lost && isRunning(store)).map(({ id }) => id);
  const broken = regions.filter((region) => !hasMajority(region, running));
  if (broken.length === 0 && isComplete(regions)) return;
  const reason =
    broken.length === 0
      ? 'some regions have no leader that answers now'
      : `${quantity(broken.length, 'region has', 'regions have')} no majority without it`;
  throw new ClusterError(`store ${lost} cannot be replaced: ${reason}.`);
}
