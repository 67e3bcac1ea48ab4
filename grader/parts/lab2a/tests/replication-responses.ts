import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { drawnRuns } from '#grader/parts/scenarios/draws';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { check } from '#harness/scenario/check';
import { purpose } from '#harness/simulation/choices/choices';
import type { Property } from '#harness/verdict/property';
import { bytesOf } from '#kit/bytes';
import { makeMessage } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';
import { appendResponse, storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { ELECTION_TICKS, ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';

import { expectRedraws, RESTARTS_BY_APPENDS, TICKS_BEFORE_RESTART } from './election-redraws';
import { randomProgress } from './replication-progress';

const PROGRESS = purpose('progress between quorum checks');
const RANDOM_RUNS = 6;

export const responses = gradedTest('lab2ab', 'responses', {
  title:
    'Appends show that the leader is alive, and responses show that the follower is alive. ' +
    'A late response never lowers the match index',
  points: 1,
  settings: [TICKS_BEFORE_RESTART],
  references: paper('section 5.3 and figure 2, matchIndex'),
  docsAnchor: 'pipelining',
  cases: () => [
    testCase('An append of the leader restarts the election timer', appendsRestartTimer, { isPart: false }),
    testCase('A follower that accepts appends counts as active in the quorum check', acceptancesAreActive),
    testCase('A follower that rejects appends counts as active in the quorum check', rejectionsAreActive),
    testCase('A late response does not lower the match index', matchStays, { each: LATE }),
    testCase("The leader's progress records are right after each random input", progressIsRight, { isPart: false }),
  ],
});

/** Otherwise a follower would campaign although its leader is alive. It may keep the length of its timeout. */
async function appendsRestartTimer(context: ScenarioContext): Promise<void> {
  await expectRedraws(context, RESTARTS_BY_APPENDS);
}

async function progressIsRight(context: ScenarioContext): Promise<void> {
  await drawnRuns(context, PROGRESS, RANDOM_RUNS, (draws) => randomProgress(context, draws));
}

/** All heartbeat responses are lost, so only the responses to appends can keep the leader from stepping down. */
async function acceptancesAreActive(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 3, checkQuorum: true });
  await group.elect(1);
  group.isDropped = ({ msgType }) => msgType === MessageType.MsgHeartbeatResponse;
  await staysLeader(group, 'accept its appends', () => {
    group.propose(1, bytesOf('x'));
  });
}

/**
 * The leader's messages are all lost, but a rejection of node 2 arrives in every tick. It shows that node 2 is alive.
 */
async function rejectionsAreActive(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, {
    size: 3,
    checkQuorum: true,
    storage: () => storageWith([1, 1, 1]),
  });
  group.isDropped = ({ msgType }) => msgType === MessageType.MsgHeartbeat || msgType === MessageType.MsgAppend;
  await group.elect(1);
  await staysLeader(group, 'reject its appends', () => group.step(1, rejection(group, 2, 0)));
}

async function staysLeader(group: ScriptedGroup, what: string, each: () => void): Promise<void> {
  for (let tick = 0; tick < 5 * ELECTION_TICKS; tick++) {
    each();
    await group.run(1, [1]);
    const { role } = group.status(1);
    check(
      role === 'leader',
      'quorum check',
      () =>
        `With checkQuorum: the leader of a group of 3 received no response to a heartbeat, but followers ${what} ` +
        'in every tick. Expected ' +
        `it to stay leader for ${5 * ELECTION_TICKS} ticks, found ${role} at tick ${tick + 1}.`,
    );
  }
}

function rejection(group: ScriptedGroup, from: number, index: number): Message {
  return makeMessage(MessageType.MsgAppendResponse, 1, { from, term: group.status(1).term, reject: true, index });
}

interface LateResponse {
  readonly what: string;
  /** Builds the late response of node 2. `last` is the index that node 2 has already acknowledged. */
  readonly make: (group: ScriptedGroup, last: number) => Message;
}

const LATE: readonly LateResponse[] = [
  {
    what: 'an earlier acknowledgement',
    make: (group, last) => appendResponse({ from: 2, to: 1, term: group.status(1).term }, last - 1),
  },
  {
    what: 'an acknowledgement of no entry',
    make: (group) => appendResponse({ from: 2, to: 1, term: group.status(1).term }, 0),
  },
  { what: 'an earlier rejection', make: (group, last) => rejection(group, 2, last - 1) },
  { what: 'an earlier rejection of all entries', make: (group) => rejection(group, 2, 0) },
];

/**
 * In a group of five, node 2 and then node 3 acknowledge an entry. Between the two acknowledgements, a late response of
 * node 2 arrives. The entry is committed only if the leader still counts the copy of node 2.
 */
async function matchStays(context: ScenarioContext, { what, make }: LateResponse): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 5 });
  await group.elect(1);
  for (const text of ['a', 'b']) {
    group.propose(1, bytesOf(text));
    await group.settle();
  }
  const { index } = group.propose(1, bytesOf('c'));
  const later = group.takeInFlight(({ to }) => to !== 2).filter(({ to }) => to === 3);
  await group.settle();
  expectCommit(group, index - 1, `Only node 2 acknowledged entry ${index}`);
  group.step(1, make(group, index));
  for (const message of later) group.step(3, message);
  // Only nodes 1 and 3 can talk, so node 2 cannot acknowledge the entry again.
  group.isDropped = ({ from, to }) => from + to !== 4;
  await group.settle();
  expectCommit(
    group,
    index,
    `Nodes 2 and 3 acknowledged entry ${index}, and ${what} of node 2 arrived late`,
    'pipelining',
  );
}

function expectCommit(group: ScriptedGroup, commit: number, when: string, property: Property = 'commit'): void {
  const actual = group.status(1).commit;
  check(
    actual === commit,
    property,
    () => `${when}. Expected commit index ${commit} of the leader of 5 nodes, found ${actual}.`,
    () => ({ unsafe: group.commitsWithoutMajority(1, { commit }) }),
  );
}
