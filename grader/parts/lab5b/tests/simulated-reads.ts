/**
 * Goal: a read on any node sees all that any node had applied before the read began. Method: clients propose entries,
 * and ask random nodes for reads, while faults are injected. A read reports up to which entry the node had applied the
 * log when it was allowed to answer. In some runs with leases, a further client transfers the leadership.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { RAFT_TACTICS, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import { MEMBERSHIP_FAULTS } from '#grader/parts/scenarios/raft/simulated-membership';
import { NETWORK, TICK_MS, poll, propose } from '#grader/parts/scenarios/raft/simulation-run';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { RaftCoverage } from '#harness/scenario/raft/raft-coverage';
import { type RaftStore, SimulatedRaftGroup } from '#harness/scenario/raft/simulated-raft-group';
import type { Setting } from '#harness/scenario/settings';
import { chooseBetween, latencyPurpose, purpose } from '#harness/simulation/choices/choices';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { onStubCalled } from '#kit/errors';

import { READ_CONFIG, describeReadMode } from './read-group';

const NODES = purpose('reads: nodes');
const LEASES = purpose('reads: with leases');
const LENGTH = purpose('reads: length of the run');
const DISK_LATENCY = latencyPurpose('reads: latency of a write');
const PAUSE = purpose('reads: pause between requests');
const WHERE = purpose('reads: node of a read');
const TARGET = purpose('reads: target of a transfer');
const TRANSFER_STEP = purpose('reads: length of a step of a transfer');

const TRANSFERS: Setting<boolean> = {
  name: 'transfersUnderLease',
  meaning: 'Whether leaders with leases transfer their leadership, and learn late that the target has won.',
  default: false,
  values: [false, true],
};

const CONFIG = { ...READ_CONFIG, electionTicks: 10, heartbeatTicks: 2 } as const;
/** The maximum clock drift that the fault `clock` injects. */
const MAX_DRIFT = 0.01;
const LENGTH_MS = { min: 3000, max: 6000 } as const;
const READERS = 3;
const READ_MS = 300;
/** The longest step of a transfer. It is shorter than an election timeout. */
const TRANSFER_STEP_MS = 300;
const WITHIN_MS = 20_000;

export const simulatedReads = gradedTest('lab5b', 'simulated-reads', {
  title:
    'A read on any node sees every entry that any node had applied before, under all faults, with and without ' +
    'leases; later each node can read',
  points: 12,
  ...withFurtherFaults(60, 30, RAFT_TACTICS),
  faults: [...MEMBERSHIP_FAULTS, 'clock'],
  settings: [TRANSFERS],
  coveragePoints: [
    'a leader was deposed',
    'a node restarted',
    'a leader has answered a read',
    'a follower has answered a read',
  ],
  references: thesis('sections 6.4 and 6.4.1'),
  docsAnchor: 'simulation',
  network: NETWORK,
  async run(context) {
    const hasLeases = context.simulation.choices.choose(LEASES, 0, 0, 2) === 1;
    const hasTransfers = hasLeases && context.setting(TRANSFERS) && canTransfer(context);
    const group = startGroup(context, { hasLeases, hasTransfers });
    const run = { context, group, hasLeases };
    const clients = Array.from({ length: 1 + READERS }, () => context.client());
    await group.start();
    const untilMs = chooseBetween(context.simulation.choices, LENGTH, 0, 0, LENGTH_MS.min, LENGTH_MS.max);
    context.injectFaults(group.stores, { untilMs, longestMs: Math.round(untilMs / 3) });
    const [writer, ...readers] = clients as [SimulatedClient, ...SimulatedClient[]];
    const write = async (i: number): Promise<void> => {
      const leader = group.leadingStore();
      if (leader !== undefined) await propose(writer, leader, `${i}`);
    };
    const readAnywhere = (client: SimulatedClient) => (i: number) =>
      read(run, client, group.stores[context.simulation.choices.choose(WHERE, client.id, i, group.stores.length)]!);
    await Promise.all([
      repeat(context, writer, untilMs, write),
      ...readers.map((client) => repeat(context, client, untilMs, readAnywhere(client))),
      ...(hasTransfers ? [transferUntil(untilMs, run)] : []),
    ]);
    context.heal();
    await poll(context, WITHIN_MS, 'All nodes follow one leader', () => group.agreedLeader() !== undefined);
    const onEach = group.stores.map(async (store) => {
      const client = context.client();
      while (!(await read(run, client, store))) continue;
    });
    await context.within(WITHIN_MS, 'Each node answers a read', Promise.all(onEach));
  },
});

/**
 * Whether the solution has written the functions of lab5a that a transfer under a lease needs. This test must pass
 * without lab5a. A stub throws `NotImplemented` whatever it gets, so a call without arguments finds it.
 */
function canTransfer(context: ScenarioContext): boolean {
  const functions = context.clientCode().load<Record<string, () => unknown>>('#labs/lab5a/pre-vote');
  let hasStub = false;
  const stopHearing = onStubCalled(() => (hasStub = true));
  for (const name of ['ignoresCampaign', 'checkTermWithPreVote', 'campaignForTransfer']) {
    try {
      functions[name]!();
    } catch {
      // A written function throws too, because it has no state.
    }
  }
  stopHearing();
  return !hasStub;
}

function startGroup(
  context: ScenarioContext,
  { hasLeases, hasTransfers }: Readonly<{ hasLeases: boolean; hasTransfers: boolean }>,
): SimulatedRaftGroup {
  const { choices } = context.simulation;
  let writes = 0;
  const group: SimulatedRaftGroup = new SimulatedRaftGroup(context, {
    nodes: context.storeCount([3, 3, 5][choices.choose(NODES, 0, 0, 3)]!, 3),
    mode: 'ready',
    config: hasTransfers ? { ...CONFIG, changesMembers: true, preVote: 'answers' } : CONFIG,
    configOf: (node) =>
      hasLeases
        ? { lease: { now: () => group.stores[node - 1]!.clock.read(), tickMs: TICK_MS, maxDrift: MAX_DRIFT } }
        : {},
    tickMs: TICK_MS,
    diskMs: () => choices.choose(DISK_LATENCY, 0, ++writes, 21),
    invariants: [new RaftCoverage((point) => context.cover(point))],
  });
  context.describe = () => group.describe();
  return group;
}

/** Lets a client send one request after another until the virtual time `untilMs`. */
async function repeat(
  context: ScenarioContext,
  client: SimulatedClient,
  untilMs: number,
  request: (i: number) => Promise<unknown>,
): Promise<void> {
  const { simulation } = context;
  for (let i = 1; simulation.now < untilMs * MICROSECONDS_PER_MILLISECOND; i++) {
    if (context.shouldRun(client.id, i)) {
      const due = context.untilDue(client.id, i);
      if (due !== undefined) await due;
      await request(i);
    }
    await simulation.sleep(chooseBetween(simulation.choices, PAUSE, client.id, i, 5, 60));
  }
}

interface Run {
  readonly context: ScenarioContext;
  readonly group: SimulatedRaftGroup;
  readonly hasLeases: boolean;
}

/**
 * Transfers the leadership again and again. A lease is dangerous only if the target wins and the old leader does not
 * know it, and random faults rarely do that. So `MsgTimeoutNow` is delayed, and then the old leader hears nobody.
 * The client reads on that leader in both phases, because the other readers mostly wait for lost messages.
 */
async function transferUntil(untilMs: number, run: Run): Promise<void> {
  const { context, group } = run;
  const { simulation } = context;
  const client = context.client();
  await repeat(context, client, untilMs, async (i) => {
    const wait = (step: number): Promise<void> =>
      simulation.sleep(simulation.choices.choose(TRANSFER_STEP, step, i, TRANSFER_STEP_MS));
    await wait(0);
    const leader = group.leadingStore();
    if (leader === undefined) return;
    const others = group.stores.filter((store) => store !== leader).map(({ id }) => id);
    const target = others[simulation.choices.choose(TARGET, 0, i, others.length)]!;

    const endStall = context.startFault({ kind: 'clog', from: leader.id, to: target });
    await client.call(leader, `transfer to node ${target}`, 'transferLeader', target, READ_MS);
    await wait(1);
    await read(run, client, leader);
    endStall();

    const cuts = others.map((from) => context.startFault({ kind: 'cut', from, to: leader.id }));
    await wait(2);
    await read(run, client, leader);
    for (const endCut of cuts) endCut();
  });
}

/**
 * Reads from a store, and checks that it sees all entries that any store had applied before the read began.
 * @returns whether the store has answered
 */
async function read({ context, group, hasLeases }: Run, client: SimulatedClient, store: RaftStore): Promise<boolean> {
  const [newest, ...others] = group.stores.map(({ id }) => ({ id, index: group.disk(id).appliedIndex }));
  const before = others.reduce((best, other) => (other.index > best.index ? other : best), newest!);
  const outcome = await client.call(store, 'read', 'read', undefined, READ_MS);
  if (outcome.kind !== 'answered') return false;
  const applied = outcome.response;
  const message = (): string =>
    `Node ${before.id} had applied entry ${before.index}, and then a read on node ${store.id} began. Expected an ` +
    `answer after node ${store.id} has applied entry ${before.index}, found one after entry ${applied}. ` +
    `${describeReadMode(hasLeases)}`;
  check(applied >= before.index, 'linearizability', message, alwaysUnsafe);
  const isLeading = store.service?.driver.status.role === 'leader';
  context.cover(isLeading ? 'a leader has answered a read' : 'a follower has answered a read');
  return true;
}
