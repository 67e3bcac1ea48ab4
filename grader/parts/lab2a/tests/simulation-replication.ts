/**
 * Goal: Raft is safe under random faults, and makes progress when they end. Method: a client proposes entries to a
 * simulated group while faults happen. The invariants in harness/checkers/raft/invariants/ are checked throughout the
 * run. After the faults, the group must elect a leader and commit new proposals on every node.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { VALUE_PREFIX, withPrefix } from '#grader/parts/scenarios/settings';
import { RAFT_TACTICS, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import type { FaultKind } from '#harness/simulation/faults/kinds';
import type { RaftStore } from '#harness/scenario/raft/simulated-raft-group';
import { check, checkSame } from '#harness/scenario/check';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, printBytes } from '#kit/bytes';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import {
  NETWORK,
  type RaftSimulation,
  healAndElect,
  poll,
  propose,
  proposeUntilHealing,
  startSimulation,
} from '#grader/parts/scenarios/raft/simulation-run';
import {
  APPEND_SETTINGS,
  EARLIER_TERMS,
  QUORUM_CHECK,
  RUN_MS_MAX,
  SLOW_WRITES,
  TIMER_SETTINGS,
  deadlineMs,
} from '#grader/parts/scenarios/raft/simulation-settings';

import { STALE_FOLLOWER, leaveStaleEntries } from './scenarios/stale-follower';

/** The number of proposals after all faults have ended. */
const PROPOSALS = 3;
const COMMITTED_WITHIN_MS = 20_000;

const REFERENCES =
  'Ongaro & Ousterhout, In Search of an Understandable Consensus Algorithm (2014), figure 3 and sections 5.3 and 5.4';
const NETWORK_FAULTS: readonly FaultKind[] = ['slow store', 'loss', 'duplication', 'reordering', 'delay', 'clog'];
const SETTINGS = [...TIMER_SETTINGS, QUORUM_CHECK, ...APPEND_SETTINGS, EARLIER_TERMS];

function simulated(
  name: string,
  part: string,
  about: Pick<SimulatedTest, 'title' | 'points' | 'seeds' | 'faults' | 'furtherFaults' | 'coveragePoints' | 'settings'>,
): SimulatedTest {
  const mode = part === 'lab2ac' ? 'ready' : 'messages';
  return gradedTest(part, name, {
    settings: SETTINGS,
    ...about,
    references: REFERENCES,
    docsAnchor: mode === 'ready' ? 'ready' : 'simulation',
    network: NETWORK,
    maxMilliseconds: RUN_MS_MAX,
    async run(context) {
      const simulation = await startSimulation(context, { mode, replicates: true });
      await proposeUntilHealing(simulation);
      const leader = await expectProgress(simulation, 'after healing');
      if (!context.setting(STALE_FOLLOWER)) return;
      await leaveStaleEntries(simulation, leader);
      await expectProgress(simulation, 'after the return');
    },
  });
}

/** Ends all faults, and checks that proposals are committed everywhere. @returns the leader */
async function expectProgress(simulation: RaftSimulation, when: string): Promise<RaftStore> {
  const { context } = simulation;
  const leader = await healAndElect(simulation);
  for (let i = 1; i <= PROPOSALS; i++) {
    const value = `${when} ${i}`;
    const data = withPrefix(context, VALUE_PREFIX, bytesOf(value));
    const entry = await propose(simulation.client, leader, value, data);
    check(
      entry !== undefined,
      'liveness',
      () =>
        `Expected node ${leader.id}, which all nodes follow, to accept a proposal, found a rejection.\n` +
        `${simulation.group.describe()}`,
    );
    await expectEverywhere(simulation, entry, data);
  }
  return leader;
}

/**
 * Waits until the entry is committed on every node. If the group's nodes apply entries, also waits until it is applied.
 */
async function expectEverywhere(
  { context, group }: RaftSimulation,
  { index, term }: { index: number; term: number },
  data: Uint8Array,
): Promise<void> {
  const isEverywhere = (): boolean =>
    group.statuses().every(({ commit, applied }) => commit >= index && (!group.applies || applied >= index));
  await poll(
    context,
    deadlineMs(context, COMMITTED_WITHIN_MS, index),
    `Entry ${index} of term ${term}, proposed after healing, is ${group.applies ? 'applied' : 'committed'} everywhere`,
    isEverywhere,
  );
  for (const { id } of group.stores) {
    const disk = group.disk(id);
    const storesOtherEntry = (): boolean => disk.termAt(index) !== undefined;
    check(
      disk.termAt(index) === term,
      'durability',
      () =>
        `Expected the committed entry ${index} of term ${term} in the storage of node ${id}, found one of term ` +
        `${disk.termAt(index)}.`,
      () => ({ unsafe: storesOtherEntry() }),
    );
    if (!group.applies) continue;
    const applied = disk.applied[index - 1];
    check(
      applied !== undefined,
      'ready',
      () =>
        `Expected the host of node ${id} to apply entry ${index} from a ready, found ${disk.applied.length} ` +
        'applied entries. The node says that it is applied: only advance may move the applied index.',
    );
    checkSame(applied.data, data, 'state machine safety', {
      print: printBytes,
      message: (expected, found) => `Expected node ${id} to apply ${expected} as entry ${index}, found ${found}.`,
      about: alwaysUnsafe,
    });
  }
}

export const replicationOnUnreliableNetwork = simulated('simulated-network', 'lab2ab', {
  title: 'Even if messages are lost, duplicated, delayed or reordered, the logs match and no committed entry is lost',
  points: 1,
  seeds: 100,
  faults: NETWORK_FAULTS,
  coveragePoints: ['a leader was deposed'],
});

const ALL_FAULTS = {
  ...withFurtherFaults(80, 40, RAFT_TACTICS),
  faults: [...NETWORK_FAULTS, 'crash', 'pause', 'cut', 'partition'],
  coveragePoints: [
    'a leader was deposed',
    'a node restarted',
    'a log suffix was overwritten',
    'a leader did not know yet that it was deposed',
  ],
} as const;

export const replicationUnderFaults = simulated('simulated-replication', 'lab2ab', {
  title:
    'The logs match even with partitions, pauses and restarts. When the faults end, all nodes commit new proposals',
  points: 1,
  ...ALL_FAULTS,
  settings: [...SETTINGS, STALE_FOLLOWER],
});

export const readyUnderFaults = simulated('simulated-host', 'lab2ac', {
  title: 'No committed entry is lost, even if the host crashes at any step. Each entry is applied once, and in order',
  points: 2,
  ...ALL_FAULTS,
  settings: [...SETTINGS, SLOW_WRITES],
});
