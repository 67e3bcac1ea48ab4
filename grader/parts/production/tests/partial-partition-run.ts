/**
 * The leader of a region cannot reach the scheduler, while both have their majorities and the client reaches all
 * stores. Transactions must be as fast as before, also after each event for which a store needs the scheduler.
 */
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import { FAST_COMMITS } from '#cluster/profiles';
import type { SchedulerCallClient } from '#cluster/scheduler/scheduler-call-client';
import { Draws } from '#grader/parts/scenarios/draws';
import { OrderClient, transferOf } from '#grader/parts/scenarios/regions/region-orders';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { clientClasses } from '#harness/scenario/store/client-classes';
import type { KvStore, StoreGroup } from '#harness/scenario/store/store-group';
import { purpose } from '#harness/simulation/choices/choices';
import { bytesOf, concatBytes } from '#kit/bytes';
import { lockKey } from '#kit/mvcc/keys';
import { peerOnStore } from '#kit/store/region';
import { composeTimestamp } from '#kit/timestamp';
import { Unavailable } from '#kit/unavailable';
import type { Region } from '#kit/wire/meta';

import { clientOptions } from './key-workloads';
import { retried } from './old-timestamps';
import { type ProductionCluster, startProduction } from './production-cluster';
import { nowMs } from './production-run';

const CUTS = purpose('production: partial partition');

/** After this time, the scheduler has spread the replicas over the stores. */
const BALANCED_MS = 3_000;
/** The time that a store has to find a route to the scheduler, after the cut and after its start. */
const DETOUR_MS = 3_000;
/** Less than the timeout of one attempt, so a transaction that waits for the broken link exceeds it. */
const LATENCY_MS_MAX = 900;
/** Each check lasts longer than the interval at which a store tries the broken link again. */
const CHECKED_MS = 2_500;
const TRANSACTION_INTERVAL_MS = 250;
const STEP_MS_MAX = 30_000;

const KEY = bytesOf('key');
const STORED_KEY = lockKey(concatBytes(TRANSACTION_PREFIX, KEY));
const LARGE_VALUE = new Uint8Array(300);

export async function runPartialPartition(context: ScenarioContext): Promise<void> {
  // Without PreVote, the two ends of the broken link depose each other until a third store leads.
  if (!context.hasPart('lab5a')) return;
  const draws = new Draws(context, CUTS);
  const cluster = await startProduction(context, {
    stores: draws.oneOf([3, 5]),
    raft: draws.oneOf(['production', 'production', 'trust-clocks']),
    regionMaxBytes: 8_000,
    storeDownAfterMs: 30 * 60_000,
  });
  context.describe = () => cluster.group.describe();
  await context.simulation.sleep(BALANCED_MS);
  const run = new PartialPartitionRun(context, cluster, draws);
  const steps: Record<string, () => Promise<void>> = {
    'the cut': () => run.cut(),
    'ten minutes': () => run.passTenMinutes(),
    'an election': () => run.elect(),
    'a split': () => run.split(),
    'a restart': () => run.restart(),
  };
  for (const [event, step] of Object.entries(steps)) {
    const checked = step().then(() => run.checkTransactions(event));
    await context.within(STEP_MS_MAX, `Transactions commit during a partial partition, after ${event}`, checked);
  }
}

class PartialPartitionRun {
  private readonly group: StoreGroup;
  private readonly orders: OrderClient;
  private readonly transactions: TransactionClient;
  private readonly scheduler: SchedulerCallClient;
  private readonly schedulerId: number;
  /** The store that leads the region of `KEY`, and cannot reach the scheduler. */
  private readonly victim: KvStore;

  constructor(
    private readonly context: ScenarioContext,
    cluster: ProductionCluster,
    private readonly draws: Draws,
  ) {
    const client = context.client();
    const options = { ...clientOptions(context, cluster, client), ...FAST_COMMITS };
    this.group = cluster.group;
    this.orders = new OrderClient(context, this.group);
    this.transactions = new (clientClasses(cluster.code).TransactionClient)(options);
    this.scheduler = cluster.scheduler.clientFor(client) as SchedulerCallClient;
    this.schedulerId = this.group.replicated!.leader!;
    const { storeId } = draws.oneOf(this.region.peers.filter((peer) => peer.storeId !== this.schedulerId));
    this.victim = this.group.stores[storeId - 1]!;
  }

  /** Of five stores, a second one loses the scheduler too, so that not every detour works. */
  async cut(): Promise<void> {
    const { context, draws, group, schedulerId, victim } = this;
    await this.elect();
    const others = group.stores.filter((store) => store !== victim && store.id !== schedulerId);
    for (const { id } of others.length > 1 ? [victim, draws.oneOf(others)] : [victim]) {
      const lost = draws.oneOf(['requests', 'responses', 'both']);
      if (lost !== 'responses') context.startFault({ kind: 'cut', from: id, to: schedulerId });
      if (lost !== 'requests') context.startFault({ kind: 'cut', from: schedulerId, to: id });
    }
    await context.simulation.sleep(DETOUR_MS);
  }

  /** A store knows the time only from timestamps (`FutureGuard`), so it is enough that these leap ahead. */
  async passTenMinutes(): Promise<void> {
    const physicalMs = nowMs(this.context) + 11 * 60_000;
    await retried(() => this.scheduler.advanceTimestamps(composeTimestamp({ physicalMs, logical: 0 })));
  }

  /** The victim leads in a new term, in which it must ask for the safe point (`SafePointGuard`). */
  async elect(): Promise<void> {
    const { schedulerId, victim } = this;
    const third = this.region.peers.find(({ storeId }) => storeId !== schedulerId && storeId !== victim.id)!;
    await this.transferTo(third.storeId);
    await this.transferTo(victim.id);
  }

  /** The victim needs ids for the split, and the scheduler must learn of the new region. */
  async split(): Promise<void> {
    const versionOf = (region: Region | undefined): number => region?.regionEpoch?.version ?? 0;
    const before = versionOf(this.region);
    for (let i = 0; versionOf((await this.scheduler.getRegion(STORED_KEY))?.region) <= before; i++) {
      await this.transact(concatBytes(KEY, bytesOf(String(i))), LARGE_VALUE);
      await this.context.simulation.sleep(TRANSACTION_INTERVAL_MS / 2);
    }
    await this.elect();
  }

  async restart(): Promise<void> {
    this.victim.crash();
    this.victim.restart();
    await this.context.simulation.sleep(DETOUR_MS);
    await this.elect();
  }

  async checkTransactions(event: string): Promise<void> {
    const { context } = this;
    for (const untilMs = nowMs(context) + CHECKED_MS; nowMs(context) < untilMs;) {
      const beganMs = nowMs(context);
      const outcome = await this.transact(KEY, KEY);
      const tookMs = nowMs(context) - beganMs;
      check(
        outcome === 'committed' && tookMs <= LATENCY_MS_MAX,
        'liveness',
        () =>
          `Store ${this.victim.id} cannot reach the scheduler on store ${this.schedulerId}. After ${event}, expected ` +
          `a commit within ${LATENCY_MS_MAX} ms. Found the outcome '${outcome}' after ${tookMs} ms.`,
      );
      await context.simulation.sleep(TRANSACTION_INTERVAL_MS);
    }
  }

  private async transact(key: Uint8Array, value: Uint8Array): Promise<string> {
    try {
      const transaction = await this.transactions.begin();
      await transaction.get(key);
      transaction.put(key, value);
      return (await transaction.commit()).kind;
    } catch (error) {
      if (error instanceof Unavailable) return 'unavailable';
      throw error;
    }
  }

  /** Does nothing if the scheduler has moved the store's peer away. */
  private transferTo(storeId: number): Promise<unknown> {
    const { id } = this.region;
    const peer = () =>
      peerOnStore(
        this.group.newestRegions().find((region) => region.id === id)!,
        storeId,
      );
    const isDone = (): boolean => peer() === undefined || this.group.leader(id)?.id === storeId;
    return this.orders.until(isDone, id, (region) => transferOf(region, peer()!));
  }

  private get region(): Region {
    return this.group.regionOf(STORED_KEY);
  }
}
