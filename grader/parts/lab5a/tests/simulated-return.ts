/**
 * Goal: no follower deposes a leader that has a majority, whatever happens to that follower. Method: for random
 * periods, a minority of the nodes is partitioned (in one or both directions), paused or restarted. All other nodes
 * work.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { NETWORK, TICK_MS, poll, propose } from '#grader/parts/scenarios/raft/simulation-run';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { describeStatus } from '#harness/scenario/raft/describe-status';
import { RaftCoverage } from '#harness/scenario/raft/raft-coverage';
import { type RaftStore, SimulatedRaftGroup } from '#harness/scenario/raft/simulated-raft-group';
import { chooseBetween, purpose } from '#harness/simulation/choices/choices';

import { PRE_VOTE_CONFIG } from './pre-vote-group';

const NODES = purpose('return: nodes');
const AWAY = purpose('return: nodes that are away');
const WHAT = purpose('return: what happens to a node');
const LENGTH = purpose('return: how long');
const PAUSE = purpose('return: time until the next absence');

const CONFIG = { ...PRE_VOTE_CONFIG, electionTicks: 10, heartbeatTicks: 2 } as const;
const ROUNDS = 5;
/** An election timeout has 500 to 1,000 ms. */
const AWAY_MS = { min: 100, max: 4_000 } as const;
const BACK_MS = 1_500;
const WITHIN_MS = 20_000;

export const simulatedReturn = gradedTest('lab5a', 'simulated-return', {
  title: 'While a majority works, the leader and the term stay the same, whatever happens to the other nodes',
  points: 12,
  seeds: 40,
  method: 'simulation',
  coveragePoints: ['a node restarted'],
  references: thesis('section 9.6'),
  docsAnchor: 'a-node-that-returns',
  network: NETWORK,
  async run(context) {
    const { choices } = context.simulation;
    const nodes = choices.choose(NODES, 0, 0, 2) === 0 ? 3 : 5;
    const invariants = [new RaftCoverage((point) => context.cover(point))];
    const group = new SimulatedRaftGroup(context, {
      nodes,
      mode: 'ready',
      config: CONFIG,
      tickMs: TICK_MS,
      diskMs: () => 0,
      invariants,
    });
    context.describe = () => group.describe();
    await group.start();
    await poll(context, WITHIN_MS, 'All nodes follow one leader', () => group.agreedLeader() !== undefined);
    await expectUndisturbed(context, group, group.leadingStore()!);
  },
});

async function expectUndisturbed(
  context: ScenarioContext,
  group: SimulatedRaftGroup,
  leader: RaftStore,
): Promise<void> {
  const { choices } = context.simulation;
  const { term } = group.status(leader.id);
  const followers = group.stores.filter((store) => store !== leader);
  const first = choices.choose(AWAY, 0, 0, followers.length);
  const minority = followers.length / 2;
  const away = [...followers, ...followers].slice(first, first + chooseBetween(choices, AWAY, 1, 0, 1, minority));
  const client = context.client();
  for (let round = 1; round <= ROUNDS; round++) {
    await propose(client, leader, `${round}`);
    await Promise.all(away.map((store) => leaveAndReturn(context, group, store, round)));
    const status = group.status(leader.id);
    check(
      status.role === 'leader' && status.term === term,
      'undisturbed leader',
      () =>
        `Only ${away.map(({ actor }) => actor).join(' and ')} had faults. ` +
        `Expected that node ${leader.id} still leads term ${term}, found: node ${describeStatus(status)}.`,
    );
  }
  await poll(context, WITHIN_MS, `All nodes follow node ${leader.id}`, () => group.agreedLeader() === leader.id);
}

/** Injects a fault into one node for a while, and then ends it. */
async function leaveAndReturn(
  context: ScenarioContext,
  group: SimulatedRaftGroup,
  store: RaftStore,
  round: number,
): Promise<void> {
  const { simulation } = context;
  const others = group.stores.filter((other) => other !== store).map(({ id }) => id);
  const absences: readonly (() => () => void | Promise<void>)[] = [
    () => context.startFault({ kind: 'partition', side: [store.id] }),
    () => endOf(others.map((from) => context.startFault({ kind: 'cut', from, to: store.id }))),
    () => endOf(others.map((to) => context.startFault({ kind: 'cut', from: store.id, to }))),
    () => {
      store.pause();
      return () => store.resume();
    },
    () => {
      store.crash();
      return () => store.start();
    },
  ];
  const comeBack = absences[simulation.choices.choose(WHAT, store.id, round, absences.length)]!();
  await simulation.sleep(chooseBetween(simulation.choices, LENGTH, store.id, round, AWAY_MS.min, AWAY_MS.max));
  await comeBack();
  await simulation.sleep(simulation.choices.choose(PAUSE, store.id, round, BACK_MS));
}

function endOf(faults: readonly (() => void)[]): () => void {
  return () => faults.forEach((end) => end());
}
