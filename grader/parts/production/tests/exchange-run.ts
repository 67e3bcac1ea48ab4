/**
 * Goal: clients and stores outlive the exchange of all stores. Method: three stores join together, and the three
 * founders leave one after the other, among kills and pauses. The clients work meanwhile, or are idle. They and the new
 * stores were given only the addresses of the founders. Then all stores restart, and every client must make progress.
 */
import { Draws } from '#grader/parts/scenarios/draws';
import { waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import type { ScenarioContext } from '#harness/scenario/context';
import { ifUnknown } from '#harness/scenario/store/simulated-calls';
import type { KvStore, KvStoreService, StoreGroup } from '#harness/scenario/store/store-group';
import { purpose } from '#harness/simulation/choices/choices';
import type { SchedulerClient } from '#kit/scheduler-client';
import { confVerOf } from '#kit/store/region';
import { areVoters } from '#kit/store/roles';
import type { StorePeer } from '#kit/store/store-peer';
import { type Region, StoreState } from '#kit/wire/meta';

import { REPLICAS, startProduction } from './production-cluster';
import { Clients, SETTLED_WITHIN_MS, nowMs } from './production-run';

const EXCHANGE = purpose('production: exchange');

/** The duration of one period of work. */
const WORK_MS = 500;

/** The pause between two periods of work during the exchange. */
const REST_MS = 1_000;

/** Regions split, but are few. Each of them moves at least three times, which is most of the cost of a run. */
const REGION_MAX_BYTES = 12_000;

/** The duration of the fault during the exchange of one store. */
const FAULT_MS = 1_200;

export async function runExchange(context: ScenarioContext): Promise<void> {
  const cluster = await startProduction(context, { spareStores: REPLICAS, regionMaxBytes: REGION_MAX_BYTES });
  const { group } = cluster;
  const draws = new Draws(context, EXCHANGE);
  const clients = new Clients(context, cluster);
  const work = (): Promise<void> => {
    const untilMs = nowMs(context) + WORK_MS;
    return clients.run(untilMs, untilMs, untilMs);
  };
  await context.within(SETTLED_WITHIN_MS, 'The clients write their first data', clients.open());
  await work();

  const exchange = new Exchange(context, group, draws);
  const workMeanwhile = async (): Promise<void> => {
    while (!exchange.isDone) {
      await work();
      await context.simulation.sleep(REST_MS);
    }
  };
  await Promise.all([draws.oneIn(2) ? workMeanwhile() : undefined, exchange.run()]);

  const added = group.stores.slice(REPLICAS);
  group.replicated!.seeds = added.map(({ id }) => id);
  for (const store of added) store.crash();
  // A message that is still in flight would tell its receiver the address of its sender.
  await context.simulation.sleep(REST_MS);
  for (const store of added) store.restart();
  const isLed = (): boolean => group.newestRegions().every(({ id }) => group.leader(id) !== undefined);
  await waitUntil(context, 'The new stores elect leaders after a restart', isLed, SETTLED_WITHIN_MS);
  await context.within(SETTLED_WITHIN_MS, 'The clients work with the new stores', work());
  await clients.finish();
}

/** An operator who adds stores and removes the founders, as `typekv cluster` does. */
class Exchange {
  isDone = false;
  private readonly scheduler: SchedulerClient;

  constructor(
    private readonly context: ScenarioContext,
    private readonly group: StoreGroup,
    private readonly draws: Draws,
  ) {
    this.scheduler = group.replicated!.clientFor(context.client());
  }

  async run(): Promise<void> {
    const { stores } = this.group;
    for (const store of stores.slice(REPLICAS)) store.restart();
    for (let i = 0; i < REPLICAS; i++) {
      const others = stores.slice(i + 1);
      const replaced = Promise.all([this.remove(stores[i]!), this.disturb(this.draws.oneOf(others))]);
      await this.context.within(2 * SETTLED_WITHIN_MS, `Store ${i + 1} is replaced`, replaced);
    }
    this.isDone = true;
  }

  /** Drains a store and stops it. Or the store is lost, and the others replace its peers. */
  private async remove(store: KvStore): Promise<void> {
    const { context, group, draws } = this;
    const isLost = draws.oneIn(3);
    if (isLost) store.crash();
    await this.record(store, isLost ? StoreState.Tombstone : StoreState.Offline);
    const hasLeft = ({ peers }: Region): boolean =>
      peers.length >= REPLICAS && areVoters(peers) && peers.every(({ storeId }) => storeId !== store.id);
    // Only the scheduler's group may have more members: five, while there are five stores.
    const isDrained = (): boolean =>
      hasLeft(group.replicated!.region) &&
      group.newestRegions().every((region) => hasLeft(region) && region.peers.length === REPLICAS);
    const isDone = (): boolean => isDrained() && this.areChangesApplied();
    await waitUntil(context, `All peers leave store ${store.id}`, isDone, 2 * SETTLED_WITHIN_MS);
    group.removed.add(store.id);
    if (isLost) return;
    store.crash();
    await this.record(store, StoreState.Tombstone);
  }

  /**
   * Whether all peers have applied the last change of their group. A change takes effect when it is applied. So while
   * only the leader knows that a third voter was added, the group does not tolerate the loss of that leader.
   */
  private areChangesApplied(): boolean {
    const { group } = this;
    const isApplied = (region: Region, peerOf: (service: KvStoreService) => StorePeer | undefined): boolean =>
      region.peers.every(({ storeId }) => {
        const { service } = group.stores[storeId - 1]!;
        const peer = service && peerOf(service);
        return peer !== undefined && confVerOf(peer.region) === confVerOf(region);
      });
    return (
      isApplied(group.replicated!.region, ({ assembled }) => assembled.group?.peer) &&
      group.newestRegions().every((region) => isApplied(region, ({ store }) => store.peer(region.id)))
    );
  }

  private async record({ id }: KvStore, state: StoreState): Promise<void> {
    const { scheduler } = this;
    const tryOnce = async (): Promise<boolean> => {
      const store = await scheduler.getStore(id);
      if (store !== undefined && store.state !== state) await scheduler.putStore({ ...store, state });
      return store !== undefined;
    };
    // A repeated request is refused if the first one has made the store a tombstone.
    const isRefused = (error: unknown): boolean => (error as { code?: string }).code === 'InvalidArgument';
    const failed = (error: unknown): boolean => !isRefused(error) && ifUnknown(false)(error);
    while (!(await tryOnce().catch(failed))) await this.context.simulation.sleep(100);
  }

  /** Kills or pauses a store for a while. */
  private async disturb(store: KvStore): Promise<void> {
    const { simulation } = this.context;
    const isKilled = this.draws.oneIn(2);
    await simulation.sleep(this.draws.between(100, 1_000));
    if (isKilled) store.crash();
    else store.pause();
    await simulation.sleep(FAULT_MS);
    if (isKilled) store.restart();
    else store.resume();
  }
}
