import { ALL_FIELDS } from '#grader/scenarios/settings';
import { gradedTest } from '#grader/catalogue/define-test';
import { CONGRUENT_NUMBERS } from '#grader/scenarios/raft/extremes';
import { TIMEOUTS } from '#grader/scenarios/raft/election-settings';
import { thesis } from '#grader/suites/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { check } from '#harness/scenario/check';

import { hearsCongruentMembers } from './congruent-numbers';
import { randomResponses } from './election-quorum-random';
import { heartbeatResponse } from '#grader/scenarios/raft/fake-messages';
import { ScriptedGroup } from '#grader/scenarios/raft/scripted-group';

import { leadsWithExtremeTimeouts } from './range-ends';

const PROPERTY = 'quorum check';
/** The number of groups that are tested with random responses. */
const GROUPS = 4;

export const quorumCheck = gradedTest('lab2aa', 'quorum-check', {
  title: 'If checkQuorum is on, a leader steps down when no majority responds within an election timeout',
  points: 1,
  settings: [...TIMEOUTS, CONGRUENT_NUMBERS, { ...ALL_FIELDS, values: [true, false] }],
  references: thesis('section 6.2'),
  docsAnchor: 'quorum-check',
  async run(context) {
    await stays({ context, size: 5, checkQuorum: true, connected: [2, 3] });
    await stays({ context, size: 4, checkQuorum: true, connected: [3, 4] });
    await stays({ context, size: 2, checkQuorum: true, connected: [2] });
    await stays({ context, size: 1, checkQuorum: true, connected: [] });
    await stays({ context, size: 3, checkQuorum: false, connected: [] });
    await stepsDown({ context, size: 5, checkQuorum: true, connected: [4] });
    await stepsDown({ context, size: 4, checkQuorum: true, connected: [2] });
    await stepsDown({ context, size: 3, checkQuorum: true, connected: [] });
    await stepsDown({ context, size: 2, checkQuorum: true, connected: [] });
    await stepsDown({ context, size: 5, checkQuorum: true, connected: [2], nonMembers: [98, 99] });
    for (let number = 0; number < GROUPS; number++) await randomResponses(context, number);
    await context.partWith(CONGRUENT_NUMBERS, hearsCongruentMembers);
    await context.partWith(ALL_FIELDS, leadsWithExtremeTimeouts);
  },
});

interface QuorumCase {
  readonly context: ScenarioContext;
  readonly size: number;
  readonly checkQuorum: boolean;
  /** The members that the leader, node 1, can reach. */
  readonly connected: readonly number[];
  readonly nonMembers?: readonly number[];
}

async function lead({ context, size, checkQuorum, connected }: QuorumCase): Promise<ScriptedGroup> {
  const group = await ScriptedGroup.start(context, { size, checkQuorum, replicates: false });
  await group.elect(1);
  await group.run(3 * group.electionTicks);
  group.connectOnly(1, ...connected);
  return group;
}

/** Ticks the leader while it leads, and delivers the responses to its heartbeats. */
async function leaderTicks(group: ScriptedGroup, { nonMembers = [] }: QuorumCase, ticks: number): Promise<void> {
  for (let tick = 0; tick < ticks && group.status(1).role === 'leader'; tick++) {
    await group.run(1, [1]);
    for (const from of nonMembers) group.step(1, heartbeatResponse({ from, to: 1, term: group.status(1).term }));
  }
}

async function stays(testCase: QuorumCase): Promise<void> {
  const group = await lead(testCase);
  await leaderTicks(group, testCase, 10 * group.electionTicks);
  const { role } = group.status(1);
  check(
    role === 'leader',
    PROPERTY,
    () =>
      `The leader ${printed(testCase)}. Expected it to stay leader ` +
      `for ${10 * group.electionTicks} ticks, found ${role}.`,
    () => ({ actors: ['node 1'] }),
  );
}

async function stepsDown(testCase: QuorumCase): Promise<void> {
  const group = await lead(testCase);
  const before = group.status(1);
  await leaderTicks(group, testCase, 2 * group.electionTicks);
  const { role, leader, term, vote } = group.status(1);
  check(
    role !== 'leader',
    PROPERTY,
    () =>
      `The leader ${printed(testCase)}. Expected it to step down ` +
      `within ${2 * group.electionTicks} ticks, found ${role}.`,
    () => ({ actors: ['node 1'] }),
  );
  check(
    leader !== 1,
    PROPERTY,
    () => `The leader ${printed(testCase)}. It stepped down; expected another known leader or none, found itself.`,
    () => ({ actors: ['node 1'] }),
  );
  check(
    term === before.term && vote === before.vote,
    PROPERTY,
    () =>
      `The leader ${printed(testCase)}. It stepped down. ` +
      `Expected term ${before.term} and vote ${before.vote} as before, since only ` +
      `an election starts a new term, found term ${term} and vote ${vote}.`,
    () => ({ actors: ['node 1'] }),
  );
}

function printed({ size, checkQuorum, connected, nonMembers = [] }: QuorumCase): string {
  const who = connected.length === 0 ? 'no member' : `members ${connected.join(', ')}`;
  const more = nonMembers.length === 0 ? '' : `, and from ${nonMembers.join(', ')}, which are no members`;
  const option = `${checkQuorum ? 'with' : 'without'} checkQuorum`;
  return `of a group of ${size}, ${option}, receives responses from ${who}${more}`;
}
