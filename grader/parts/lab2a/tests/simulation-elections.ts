import { gradedTest } from '#grader/catalogue/define-test';
import { RAFT_TACTICS, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import { check } from '#harness/scenario/check';
import { NETWORK, healAndElect, startSimulation } from '#grader/parts/scenarios/raft/simulation-run';
import {
  EARLIER_TERMS,
  QUORUM_CHECK,
  RUN_MS_MAX,
  TIMER_SETTINGS,
  deadlineMs,
} from '#grader/parts/scenarios/raft/simulation-settings';

/** How long a leader without faults must stay leader, in virtual milliseconds. */
const STABLE_MS = 2000;

export const electionsUnderFaults = gradedTest('lab2aa', 'simulated-elections', {
  title:
    'A term has at most one leader, despite network faults and crashes. After the faults, a stable leader is elected',
  points: 2,
  ...withFurtherFaults(120, 30, RAFT_TACTICS),
  faults: ['crash', 'pause', 'slow store', 'loss', 'duplication', 'reordering', 'delay', 'clog', 'cut', 'partition'],
  settings: [...TIMER_SETTINGS, QUORUM_CHECK, EARLIER_TERMS],
  coveragePoints: [
    'a leader was deposed',
    'a node restarted',
    'an election had no winner',
    'a leader did not know yet that it was deposed',
  ],
  references: 'Ongaro & Ousterhout, In Search of an Understandable Consensus Algorithm (2014), section 5.2',
  docsAnchor: 'simulation',
  network: NETWORK,
  maxMilliseconds: RUN_MS_MAX,
  async run(context) {
    const simulation = await startSimulation(context, { mode: 'messages', replicates: false });
    // During the faults, the checkers of the simulation watch that no term has two leaders.
    await context.simulation.sleep(simulation.untilMs);
    const leader = await healAndElect(simulation);
    const { term } = leader.service!.driver.status;
    const stableMs = deadlineMs(context, STABLE_MS);
    await context.simulation.sleep(stableMs);
    const now = simulation.group.agreedLeader();
    const message = (): string =>
      `Expected ${leader.actor} to stay the leader of term ${term} for ${stableMs} ms without faults, found:\n` +
      `${simulation.group.describe()}`;
    check(now === leader.id && simulation.group.status(now).term === term, 'stable leader', message);
  },
});
