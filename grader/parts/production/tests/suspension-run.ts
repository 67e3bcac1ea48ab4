/**
 * Suspends a leader while its clock stands still, until the others have replaced it. When it wakes up, no time has
 * passed for it, and it cannot reach the other stores. A client that has stayed with it must get no stale answer.
 */
import type { RaftKind } from '#cluster/profiles';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { CLUSTER_ID } from '#harness/scenario/scheduler/scheduler-access';
import type { KvStore, StoreGroup } from '#harness/scenario/store/store-group';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf } from '#kit/bytes';
import { composeTimestamp, printTimestamp } from '#kit/timestamp';
import type { TsoRequest, TsoResponse } from '#kit/wire/scheduler';

import { Counter } from './counter';
import { retried } from './old-timestamps';
import { type ProductionCluster, startProduction } from './production-cluster';

/** After this time, the scheduler has a leader, and moves no more leaderships. */
const SETTLED_MS = 3_000;
const TIMEOUT_MS = 300;
const STEP_MS_MAX = 30_000;

/** A store that replicates the scheduler also has its methods. */
interface SchedulerService {
  tso(request: TsoRequest): Promise<TsoResponse | 'unknown'>;
}

const STEPS = { region: suspendRegionLeader, scheduler: suspendScheduler };

/** @param raft with leases, each step fails */
export async function runSuspension(
  context: ScenarioContext,
  raft: RaftKind = 'production',
  roles: readonly (keyof typeof STEPS)[] = ['region', 'scheduler'],
): Promise<void> {
  const cluster = await startProduction(context, { stores: 3, raft, timestampBatchMs: 60_000 });
  context.describe = () => cluster.group.describe();
  for (const role of roles) {
    await context.simulation.sleep(SETTLED_MS);
    await context.within(STEP_MS_MAX, 'A majority replaces a suspended leader', STEPS[role](context, cluster));
  }
}

async function suspendRegionLeader(context: ScenarioContext, { group }: ProductionCluster): Promise<void> {
  const counter = new Counter(context, group, bytesOf('x'));
  await counter.increment();
  const leader = group.leader(group.regionOf(counter.key).id)!;
  await counter.read(leader);
  await suspend(context, group, leader, {
    meanwhile: () => counter.increment(leader),
    after: () => counter.read(leader),
  });
}

async function suspendScheduler(context: ScenarioContext, { group, scheduler }: ProductionCluster): Promise<void> {
  const [loyal, other] = [context.client(), scheduler.clientFor(context.client())];
  let newest = await retried(() => other.timestamp());
  const leader = group.stores[group.replicated!.leader! - 1]!;
  const askLeader = async (): Promise<void> => {
    const request = { header: { clusterId: CLUSTER_ID }, count: 1 };
    const result = await loyal.ask(
      leader as unknown as SimulatedNode<SchedulerService>,
      'timestamp',
      'tso',
      request,
      TIMEOUT_MS,
    );
    if (result.kind !== 'answered' || result.response === 'unknown') return;
    const { physical: physicalMs, logical } = result.response.timestamp!;
    const found = composeTimestamp({ physicalMs, logical });
    check(
      found > newest,
      'linearizability',
      () =>
        `A timestamp of ${leader.actor}: expected one after ${printTimestamp(newest)}, which a client had received ` +
        `before. Found ${printTimestamp(found)}.`,
      alwaysUnsafe,
    );
  };
  const askOthers = async (): Promise<void> => void (newest = await retried(() => other.timestamp()));
  await askLeader();
  await suspend(context, group, leader, { meanwhile: askOthers, after: askLeader });
}

async function suspend(
  context: ScenarioContext,
  { stores }: StoreGroup,
  store: KvStore,
  { meanwhile, after }: Record<'meanwhile' | 'after', () => Promise<void>>,
): Promise<void> {
  const others = stores.filter((other) => other !== store).map(({ id }) => id);
  const reconnect = context.startFault({ kind: 'partition', side: [store.id], from: others });
  store.pause({ stopsClock: true });
  await meanwhile();
  store.resume();
  await after();
  reconnect();
}
