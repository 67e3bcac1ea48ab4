/**
 * The simulations of lab2a: faults are injected into a group of 3, 5 or 7 nodes, for a few virtual seconds or, in some
 * runs, half a minute. Then all faults end, and Raft has to make progress.
 */
import { raftSettings } from '#grader/parts/scenarios/settings';
import { RaftCoverage } from '#harness/scenario/raft/raft-coverage';
import type { HostMode } from '#harness/scenario/raft/raft-host';
import { type RaftStore, SimulatedRaftGroup } from '#harness/scenario/raft/simulated-raft-group';
import { chooseBetween, latencyPurpose, purpose } from '#harness/simulation/choices/choices';
import type { ScenarioContext } from '#harness/scenario/context';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { bytesOf } from '#kit/bytes';

import {
  EARLIER_TERMS,
  QUORUM_CHECK,
  deadlineMs,
  earlierStorage,
  proposalData,
  withSlowWrites,
} from './simulation-settings';

const NODES = purpose('raft: nodes');
const LENGTH = purpose('raft: length of the run');
const DISK = purpose('raft: has the disk latency');
const DISK_LATENCY = latencyPurpose('disk: latency of a write of raft');
const PAUSE = purpose('raft: pause between proposals');
const WHERE = purpose('raft: where to propose');

/** The group sizes to draw from. Half of the runs have 3 nodes. */
const SIZES = [3, 3, 3, 5, 5, 7] as const;

/** With the default settings, an election timeout takes 500 to 1,000 ms, and a heartbeat is sent every 100 ms. */
export const TICK_MS = 50;
export const NETWORK = { latencyMin: 500, latencyMax: 10_000 } as const;

const SHORT_MS = { min: 2500, max: 5000 } as const;
const LONG_MS = 35_000;
/** One in this many runs is long. */
const LONG_ONE_IN = 32;

/** The wait after healing, so that delayed messages arrive and heartbeats are sent. */
const CALM_MS = 500;
const LEADER_WITHIN_MS = 20_000;
const POLL_MS = 50;

export interface SimulationOptions {
  readonly mode: HostMode;
  readonly replicates: boolean;
}

export interface RaftSimulation {
  readonly context: ScenarioContext;
  readonly group: SimulatedRaftGroup;
  readonly client: SimulatedClient;
  /** When faults end, in virtual milliseconds. */
  readonly untilMs: number;
}

/** Starts a group, and injects faults until `untilMs`. */
export async function startSimulation(
  context: ScenarioContext,
  { mode, replicates }: SimulationOptions,
): Promise<RaftSimulation> {
  const { choices } = context.simulation;
  const nodes = context.storeCount(SIZES[choices.choose(NODES, 0, 0, SIZES.length)]!, 3);
  const isLong = choices.choose(LENGTH, 0, 0, LONG_ONE_IN) === 0;
  const untilMs = isLong ? LONG_MS : chooseBetween(choices, LENGTH, 1, 0, SHORT_MS.min, SHORT_MS.max);
  const group = new SimulatedRaftGroup(context, {
    nodes,
    mode,
    config: { ...raftSettings(context), checkQuorum: context.setting(QUORUM_CHECK), replicates },
    ...(context.setting(EARLIER_TERMS) > 0 && { storage: (node) => earlierStorage(context, node, nodes) }),
    tickMs: TICK_MS,
    diskMs: withSlowWrites(context, untilMs, diskLatency(context)),
    invariants: [new RaftCoverage((point) => context.cover(point))],
  });
  context.describe = () => group.describe();
  const client = context.client();
  await group.start();
  context.injectFaults(group.stores, { untilMs, longestMs: Math.round(untilMs / 3) });
  return { context, group, client, untilMs };
}

/** In half of the runs writes are durable at once, in the others they take up to 20 ms. */
function diskLatency({ simulation: { choices } }: ScenarioContext): () => number {
  if (choices.choose(DISK, 0, 0, 2) === 0) return () => 0;
  let writes = 0;
  return () => choices.choose(DISK_LATENCY, 0, ++writes, 21);
}

/** Proposes entries until the faults end. Three of four proposals go to a leader, if there is one. */
export async function proposeUntilHealing({ context, group, client, untilMs }: RaftSimulation): Promise<void> {
  const { simulation } = context;
  for (let i = 1; simulation.now < untilMs * MICROSECONDS_PER_MILLISECOND; i++) {
    const anyStore = group.stores[simulation.choices.choose(WHERE, 1, i, group.stores.length)]!;
    const store = simulation.choices.choose(WHERE, 0, i, 4) === 0 ? anyStore : (group.leadingStore() ?? anyStore);
    if (context.shouldRun(client.id, i)) {
      const due = context.untilDue(client.id, i);
      if (due !== undefined) await due;
      await propose(client, store, `${i}`, proposalData(context, i));
    }
    await simulation.sleep(chooseBetween(simulation.choices, PAUSE, client.id, i, 10, 150));
  }
}

/**
 * @param value names the proposal in reports
 * @returns index and term of the entry; `undefined` if the node rejected the proposal, or is down
 */
export async function propose(
  client: SimulatedClient,
  store: RaftStore,
  value: string,
  data = bytesOf(value),
): Promise<{ index: number; term: number } | undefined> {
  const outcome = await client.call(store, `propose ${value}`, 'propose', data, 200);
  return outcome.kind === 'answered' ? outcome.response : undefined;
}

/** Ends all faults. @returns the leader that all nodes agree on within bounded time (section 5.2) */
export async function healAndElect({ context, group }: RaftSimulation): Promise<RaftStore> {
  context.heal();
  await context.simulation.sleep(deadlineMs(context, CALM_MS));
  const withinMs = deadlineMs(context, LEADER_WITHIN_MS);
  await poll(context, withinMs, 'All nodes follow one leader', () => group.agreedLeader() !== undefined);
  return group.leadingStore()!;
}

/** Polls `isDone` until it returns true. */
export function poll(
  context: ScenarioContext,
  milliseconds: number,
  what: string,
  isDone: () => boolean,
): Promise<void> {
  const wait = async (): Promise<void> => {
    while (!isDone()) await context.simulation.sleep(POLL_MS);
  };
  return context.within(milliseconds, what, wait());
}
