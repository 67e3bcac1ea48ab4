/**
 * Goal: a store is correct whatever the design of its replicator. Method: clients use shared keys during the random
 * faults of the test. Then all faults end. One more command of each client must be answered, and no store may have an
 * unanswered command left.
 */
import { ClientWorkload } from '#grader/parts/scenarios/store/client-workload';
import { HEALED_WITHIN_MS, waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import type { ScenarioContext } from '#harness/scenario/context';
import { RaftCoverage } from '#harness/scenario/raft/raft-coverage';
import { ReplicatorGroup } from '#harness/scenario/replicator/replicator-group';
import type { StoreSpeed } from '#harness/scenario/replicator/replicator-store';
import { purpose } from '#harness/simulation/choices/choices';
import type { RaftConfig } from '#kit/raft/config';

import { replaceLeaders } from './replace-leaders';
import { ReplicatorClient } from './replicator-client';

const STORES = purpose('replicators: how many stores');
const CLIENTS = purpose('replicators: how many clients');
const MEMORY = purpose('replicators: memory for commands');

const SIZES = { stores: [3, 3, 5], clients: [1, 5, 20], maxPending: [4, 64] } as const;

export const SPEED: StoreSpeed = { applyCallMs: 0.1, applyCommandMs: 0.02, tickMs: 50, maxPending: 64 };

type Timeouts = Pick<RaftConfig, 'electionTicks' | 'heartbeatTicks'>;

const TIMEOUTS: Timeouts = { electionTicks: 10, heartbeatTicks: 2 };
/**
 * Timeouts so short that a term often has several candidates. A store then changes its vote without changing its term.
 */
const SHORT_TIMEOUTS: Timeouts = { electionTicks: 4, heartbeatTicks: 1 };

export interface ReplicatorSimulation {
  /** Virtual time after which clients begin no command and no fault begins. */
  readonly untilMs: number;
  /** The maximum duration of a fault, in virtual milliseconds. Default: a third of `untilMs`. */
  readonly longestFaultMs?: number;
  /** Whether to run the scenario `replaceLeaders` after the random faults. Default: false. */
  readonly replacesLeaders?: boolean;
}

export async function simulateReplicators(context: ScenarioContext, run: ReplicatorSimulation): Promise<void> {
  const { untilMs, longestFaultMs = Math.round(untilMs / 3) } = run;
  const { choices } = context.simulation;
  const draw = (what: typeof STORES, values: readonly number[]): number =>
    values[choices.choose(what, 0, 0, values.length)]!;
  const stores = context.storeCount(draw(STORES, SIZES.stores), 3);
  const group = await startReplicators(
    context,
    stores,
    { ...SPEED, maxPending: draw(MEMORY, SIZES.maxPending) },
    SHORT_TIMEOUTS,
  );
  const clients = { newClient: () => new ReplicatorClient(context, group), describe: () => group.describe() };
  const workload = new ClientWorkload(context, clients, { clients: draw(CLIENTS, SIZES.clients), untilMs });
  context.injectFaults(group.stores, { untilMs, longestMs: longestFaultMs });
  await workload.run();
  context.heal();
  await context.within(
    HEALED_WITHIN_MS,
    'Each client gets an answer after all faults have ended',
    workload.untilAnswered(),
  );
  await waitUntil(
    context,
    'Every store has applied all entries and answered all commands',
    () => group.isIdle(),
    HEALED_WITHIN_MS,
  );
  workload.checkLinearizable();
  if (run.replacesLeaders === true) await replaceLeaders(context, group);
}

/** Starts stores and waits until they have elected a leader. */
export async function startReplicators(
  context: ScenarioContext,
  stores: number,
  speed: StoreSpeed,
  timeouts = TIMEOUTS,
): Promise<ReplicatorGroup> {
  const group = newReplicators(context, stores, speed, timeouts);
  await group.start();
  await waitUntil(context, 'The stores have elected a leader', () => group.leader() !== undefined);
  return group;
}

/** Stores that are not started yet. */
export function newReplicators(
  context: ScenarioContext,
  stores: number,
  speed: StoreSpeed,
  timeouts = TIMEOUTS,
): ReplicatorGroup {
  const config = { ...timeouts, checkQuorum: true };
  const coverage = new RaftCoverage((point) => context.cover(point));
  const group = new ReplicatorGroup(context, { stores, speed, config, invariants: [coverage] });
  context.describe = () => group.describe();
  context.describeProgress = () => group.describe();
  return group;
}
