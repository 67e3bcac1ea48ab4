import { gradedTest } from '#grader/catalogue/define-test';
import { START } from '#grader/parts/scenarios/raft/changes';
import { appendResponse, vote } from '#grader/parts/scenarios/raft/fake-messages';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { paper } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf } from '#kit/bytes';
import { makeEntry } from '#kit/raft/message';
import type { MemoryRaftStorage } from '#kit/raft/storage';

import { checkDrawnCandidate } from './drawn-candidate';
import { checkDrawnDecisions } from './drawn-leader';
import { JointGroup, confStateOf } from './joint-group';
import { changeInLongLog, earlierTermsInLongLog } from './long-logs';

const PROPERTY = 'joint majorities';

/** A joint configuration whose two voter sets share only node 1. The leader does not leave it automatically. */
const CONFIGURATION = confStateOf({ voters: [1, 4, 5, 6, 7], votersOutgoing: [1, 2, 3] });

/** The nodes that agree with node 1, and whether they form a majority of both voter sets. */
const CASES: readonly (readonly [readonly number[], boolean])[] = [
  [[2, 3], false],
  [[4, 5, 6, 7], false],
  [[2, 4], false],
  [[2, 4, 5], true],
  [[3, 6, 7], true],
];

export const jointDecisions = gradedTest('lab5c', 'joint-decisions', {
  title:
    'In a joint configuration, a commit, an election and a quorum check need a majority of the old voters and ' +
    'one of the new voters',
  points: 8,
  references: paper('section 6'),
  docsAnchor: 'commits-and-elections',
  async run(context) {
    for (const part of [commits, slowOldVoters, earlierTerms, elections, lostElections, quorumChecks])
      await context.part(part);
    await checkDrawnDecisions(context);
    await checkDrawnCandidate(context);
    for (const place of ['before', 'behind'] as const) await context.part(() => changeInLongLog(context, place));
    await context.part(earlierTermsInLongLog);
  },
});

function describe(nodes: readonly number[]): string {
  return (
    `The voters are ${CONFIGURATION.voters.join(', ')}, and the old ones ` +
    `${CONFIGURATION.votersOutgoing.join(', ')}. Nodes 1, ${nodes.join(', ')}`
  );
}

async function commits(context: ScenarioContext): Promise<void> {
  for (const [nodes, isMajority] of CASES) {
    const group = await JointGroup.ledBy(1, context, { confState: CONFIGURATION });
    const { term, commit } = group.status(1);
    group.isolate(1);
    const { index } = group.propose(1, bytesOf('x'));
    for (const from of nodes) group.step(1, appendResponse({ from, to: 1, term }, index));
    group.expectCommit(1, isMajority ? index : commit, PROPERTY, `${describe(nodes)} have entry ${index}`);
  }
}

/**
 * In a joint configuration, the old voters have acknowledged fewer entries than the new voters. The commit index must
 * advance only as far as a majority of the old voters has acknowledged. Here that is the match index of node 2, which
 * no other node has.
 */
async function slowOldVoters(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: CONFIGURATION });
  const { term } = group.status(1);
  group.isolate(1);
  const { index } = group.propose(1, bytesOf('x'));
  for (const data of ['y', 'z']) group.propose(1, bytesOf(data));
  for (const from of [4, 5]) group.step(1, appendResponse({ from, to: 1, term }, index + 2));
  group.step(1, appendResponse({ from: 2, to: 1, term }, index + 1));
  const what = `${describe([4, 5])} have the entries up to ${index + 2}, and node 2 has those up to ${index + 1}`;
  group.expectCommit(1, index + 1, PROPERTY, what);
}

/**
 * An entry of an earlier term is not committed by counting replicas, because it can still be replaced (figure 8 of the
 * Raft paper).
 */
async function earlierTerms(context: ScenarioContext): Promise<void> {
  const earlier = START.index + 1;
  const prepare = (storage: MemoryRaftStorage): void =>
    storage.append([makeEntry(START.term, earlier, bytesOf('earlier'))]);
  const group = await JointGroup.of(context, { confState: CONFIGURATION, prepare });
  group.becomeCandidate(1);
  const { term } = group.status(1);
  for (const from of [2, 4, 5]) group.step(1, vote({ from, to: 1, term }));
  for (const from of [2, 3, 4, 5, 6, 7]) group.step(1, appendResponse({ from, to: 1, term }, earlier));
  const what = `Node 1 leads term ${term}. All nodes have entry ${earlier} of term ${START.term}`;
  group.expectCommit(1, START.index, PROPERTY, what);
  for (const from of [2, 4, 5]) group.step(1, appendResponse({ from, to: 1, term }, earlier + 1));
  group.expectCommit(1, earlier + 1, PROPERTY, `${what}, and a majority has entry ${earlier + 1} of term ${term}`);
}

async function elections(context: ScenarioContext): Promise<void> {
  for (const [nodes, isMajority] of CASES) {
    const group = await JointGroup.of(context, { confState: CONFIGURATION });
    group.becomeCandidate(1);
    const { term } = group.status(1);
    for (const from of nodes) group.step(1, vote({ from, to: 1, term }));
    const [expected, found] = [isMajority ? 'leader' : 'candidate', group.status(1).role];
    check(
      found === expected,
      PROPERTY,
      () => `${describe(nodes)} have voted for node 1. Expected a ${expected}, found a ${found}.`,
      () => ({ unsafe: found === 'leader' }),
    );
  }
}

async function lostElections(context: ScenarioContext): Promise<void> {
  for (const nodes of [
    [2, 3],
    [4, 5, 6],
  ]) {
    const group = await JointGroup.of(context, { confState: CONFIGURATION });
    group.becomeCandidate(1);
    const { term } = group.status(1);
    for (const from of nodes) group.step(1, vote({ from, to: 1, term }, true));
    const what = `Nodes ${nodes.join(', ')} have refused to vote for node 1, so no majority of their group is possible`;
    check(
      group.status(1).role !== 'leader',
      PROPERTY,
      () => `${what}. Expected a follower or a candidate, found a leader.`,
      alwaysUnsafe,
    );
  }
}

async function quorumChecks(context: ScenarioContext): Promise<void> {
  for (const [nodes, isMajority] of CASES) {
    const group = await JointGroup.ledBy(1, context, { confState: CONFIGURATION });
    group.connectOnly(1, ...nodes);
    await group.run(3 * ELECTION_TICKS, [1]);
    const isLeading = group.status(1).role === 'leader';
    const what = `${describe(nodes)} are connected`;
    check(
      isLeading === isMajority,
      PROPERTY,
      () =>
        `${what}. Expected that node 1 ${isMajority ? 'still leads' : 'steps down'}, found a ${group.status(1).role}.`,
    );
  }
}
