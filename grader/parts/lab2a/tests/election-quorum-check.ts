import { ALL_FIELDS } from '#grader/parts/scenarios/settings';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { largeRunsCase } from '#grader/parts/scenarios/raft/drawn-padding';
import { CONGRUENT_NUMBERS } from '#grader/parts/scenarios/raft/extremes';
import { TIMEOUTS } from '#grader/parts/scenarios/raft/election-settings';
import { thesis } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { check } from '#harness/scenario/check';
import { heartbeatResponse } from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';

import { hearsCongruentMembers } from './congruent-numbers';
import { largeResponses, randomResponses } from './election-quorum-random';
import { leadsWithExtremeTimeouts } from './range-ends';

const PROPERTY = 'quorum check';
/** The numbers of the groups that are tested with random responses. */
const RANDOM_GROUPS = [0, 1, 2, 3];

export const quorumCheck = gradedTest('lab2aa', 'quorum-check', {
  title: 'If checkQuorum is on, a leader steps down when no majority responds within an election timeout',
  points: 1,
  settings: [...TIMEOUTS, CONGRUENT_NUMBERS, { ...ALL_FIELDS, values: [true, false] }],
  references: thesis('section 6.2'),
  docsAnchor: 'quorum-check',
  casesAreParts: false,
  cases: () => [
    testCase('A leader stays leader while a majority responds, itself included', stays, { each: MAJORITIES }),
    testCase('Without checkQuorum, a leader stays leader although nobody responds', stays, { each: [UNCHECKED] }),
    testCase('A leader without a majority steps down, and keeps its term and vote', stepsDown, { each: MINORITIES }),
    testCase('Responses of non-members do not keep a leader from stepping down', stepsDown, { each: [NON_MEMBERS] }),
    testCase('A check counts only the responses since the last one', randomResponses, { each: RANDOM_GROUPS }),
    testCase('The quorum check works in large groups whose ids are equal modulo 2^32', hearsCongruentMembers, {
      onlyWith: CONGRUENT_NUMBERS,
      isPart: true,
    }),
    testCase('Quorum checks and heartbeats are on time even with extreme timeouts', leadsWithExtremeTimeouts, {
      onlyWith: ALL_FIELDS,
      isPart: true,
    }),
    largeRunsCase('The quorum check works with a huge log, and after a long time', 8, largeResponses),
  ],
});

interface QuorumCase {
  readonly size: number;
  readonly checkQuorum: boolean;
  /** The members that the leader, node 1, can reach. */
  readonly connected: readonly number[];
  readonly nonMembers?: readonly number[];
}

const MAJORITIES: readonly QuorumCase[] = [
  { size: 5, checkQuorum: true, connected: [2, 3] },
  { size: 4, checkQuorum: true, connected: [3, 4] },
  { size: 2, checkQuorum: true, connected: [2] },
  { size: 1, checkQuorum: true, connected: [] },
];
const UNCHECKED: QuorumCase = { size: 3, checkQuorum: false, connected: [] };
const MINORITIES: readonly QuorumCase[] = [
  { size: 5, checkQuorum: true, connected: [4] },
  { size: 4, checkQuorum: true, connected: [2] },
  { size: 3, checkQuorum: true, connected: [] },
  { size: 2, checkQuorum: true, connected: [] },
];
const NON_MEMBERS: QuorumCase = { size: 5, checkQuorum: true, connected: [2], nonMembers: [98, 99] };

async function lead(context: ScenarioContext, { size, checkQuorum, connected }: QuorumCase): Promise<ScriptedGroup> {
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

async function stays(context: ScenarioContext, setup: QuorumCase): Promise<void> {
  const group = await lead(context, setup);
  const ticks = 10 * group.electionTicks;
  await leaderTicks(group, setup, ticks);
  const { role } = group.status(1);
  checkLeader(setup, role === 'leader', `Expected it to stay leader for ${ticks} ticks, found ${role}.`);
}

async function stepsDown(context: ScenarioContext, setup: QuorumCase): Promise<void> {
  const group = await lead(context, setup);
  const before = group.status(1);
  // The first check may still count responses from before the partition, so only the second must fail.
  const ticks = 2 * group.electionTicks;
  await leaderTicks(group, setup, ticks);
  const { role, leader, term, vote } = group.status(1);
  checkLeader(setup, role !== 'leader', `Expected it to step down within ${ticks} ticks, found ${role}.`);
  checkLeader(setup, leader !== 1, 'It stepped down; expected another known leader or none, found itself.');
  checkLeader(
    setup,
    term === before.term && vote === before.vote,
    `It stepped down. Expected term ${before.term} and vote ${before.vote} as before, since only ` +
      `an election starts a new term, found term ${term} and vote ${vote}.`,
  );
}

function checkLeader(setup: QuorumCase, isRight: boolean, expectation: string): void {
  const message = (): string => `The leader ${printed(setup)}. ${expectation}`;
  check(isRight, PROPERTY, message, () => ({ actors: ['node 1'] }));
}

function printed({ size, checkQuorum, connected, nonMembers = [] }: QuorumCase): string {
  const who = connected.length === 0 ? 'no member' : `members ${connected.join(', ')}`;
  const more = nonMembers.length === 0 ? '' : `, and from ${nonMembers.join(', ')}, which are no members`;
  const option = `${checkQuorum ? 'with' : 'without'} checkQuorum`;
  return `of a group of ${size}, ${option}, receives responses from ${who}${more}`;
}
