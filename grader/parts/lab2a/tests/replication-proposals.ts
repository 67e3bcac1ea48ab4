import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardValues } from '#grader/parts/scenarios/awkward-data';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { check, checkRefused, checkSame } from '#harness/scenario/check';
import { describeStatus } from '#harness/scenario/raft/describe-status';
import { lacksEntry } from '#harness/checkers/raft/harm';
import { bytesOf } from '#kit/bytes';
import { makeEntry } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';
import { MessageType } from '#kit/wire/raft';
import { heartbeat, storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { NODE_SITUATIONS } from '#grader/parts/scenarios/raft/situations';

import { checkSameLog, readLog } from './read-log';
import { refusesProposalAnywhere } from './replication-situations';
import { groupWith } from './roles';

const PROPERTY = 'proposals';

export const proposals = gradedTest('lab2ab', 'proposals', {
  title: 'Only a leader accepts proposals. A new leader appends a no-op entry in order to commit the earlier entries',
  points: 1,
  references: paper('section 8'),
  docsAnchor: 'proposals',
  cases: () => [
    testCase('A new leader appends a no-op entry, and commits the earlier entries with it', commitsEarlierEntries),
    testCase('Each proposal becomes the next entry, and reaches the followers unchanged', numbersEntries),
    testCase('A node that is not the leader rejects a proposal, and changes nothing', rejections),
    testCase('A leader rejects proposals only while it transfers its leadership', transfers),
    testCase('A follower rejects a proposal whether or not it knows a leader', refusesProposalAnywhere, {
      each: NODE_SITUATIONS,
    }),
  ],
});

/** A leader counts copies only for entries of its own term, so the earlier ones cannot commit without the no-op. */
async function commitsEarlierEntries(context: ScenarioContext): Promise<void> {
  for (const size of [1, 3]) {
    const group = await ScriptedGroup.start(context, { size, storage: () => storageWith([1, 1, 2]) });
    await group.elect(1);
    const { term, lastIndex, commit } = group.status(1);
    const good = lastIndex === 4 && commit === 4;
    check(
      good,
      'commit',
      () =>
        `In a group of ${size}, each member had 3 entries. ` +
        `Expected last index and commit index 4 of the new leader, with entry ` +
        '4 of its own ' +
        `term, found ${lastIndex} and ${commit}.`,
    );
    if (size === 1) continue;
    const entry = (await readLog(group, 2))[3];
    const isNoop = entry?.term === term && entry.data.length === 0;
    check(
      isNoop,
      'commit',
      () =>
        `Expected the first entry of a leader to have term ${term} and no data, found term ${entry?.term} and ` +
        `${entry?.data.length} bytes.`,
    );
    checkSameLog([entry], [makeEntry(term, 4)], 'The first entry of a leader');
  }
}

async function numbersEntries(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 3 });
  await group.elect(1);
  const start = group.status(1).lastIndex;
  const proposed = (): Uint8Array[] => [bytesOf('a'), ...awkwardValues(), bytesOf('a')];
  proposed().forEach((data, i) => {
    const entry = group.propose(1, data);
    const { term, lastIndex } = group.status(1);
    const good = entry.index === start + i + 1 && entry.term === term && lastIndex === entry.index;
    const losesProposal = (): boolean =>
      lacksEntry(group.driver(1).node.inspect().log.entries, [makeEntry(entry.term, entry.index, data)]);
    check(
      good,
      PROPERTY,
      () =>
        `Expected proposal ${i} to become the last entry ${start + i + 1}@${term}, found ` +
        `${entry.index}@${entry.term} and last ` +
        `index ${lastIndex}.`,
      () => ({ unsafe: losesProposal() }),
    );
  });
  await group.run(10);
  const { term } = group.status(1);
  const log = (await readLog(group, 3)).slice(start);
  const expected = proposed().map((data, i) => ({ entryType: 0, index: start + i + 1, term, data }));
  checkSameLog(log, expected, `The log of a follower after ${expected.length} proposals`);
}

async function rejections(context: ScenarioContext): Promise<void> {
  for (const role of ['follower', 'candidate'] as const) {
    const group = await groupWith(context, role, { size: 3 });
    await expectRejected(group, `a ${role}`);
  }
  const fresh = await ScriptedGroup.start(context, { size: 3 });
  await expectRejected(fresh, 'a new node that knows no leader');
  const deposed = await groupWith(context, 'leader', { size: 3 });
  deposed.propose(1, bytesOf('x'));
  deposed.step(1, heartbeat({ from: 2, to: 1, term: deposed.status(1).term + 1 }));
  await expectRejected(deposed, 'a deposed leader');
}

/**
 * The target of a transfer must catch up with the leader's log, so that log must not grow. Transfers belong to part 3a,
 * so the test sets `transferTarget` itself. A node that stops leading must reset it.
 */
async function transfers(context: ScenarioContext): Promise<void> {
  const group = await groupWith(context, 'leader', { size: 3 });
  const setTarget = (target: number): void =>
    group.act(1, (node) => void ((node.inspect() as RaftState).transferTarget = target));
  setTarget(2);
  await expectRejected(group, 'a leader that is transferring its leadership');
  setTarget(0);
  expectAccepted(group, 'a leader after its transfer ended without success');
  await group.settle();
  setTarget(2);
  await group.elect(3);
  // Drop append responses: during a transfer, the host passes them to part 3a, which may not be written yet.
  group.isDropped = ({ msgType }) => msgType === MessageType.MsgAppendResponse;
  await group.elect(1);
  expectAccepted(group, 'a leader that transferred its leadership in an earlier term');
  setTarget(2);
  await stepDown(context, group);
  await group.elect(1);
  expectAccepted(group, 'a leader that stepped down during a transfer, in its own term, and was elected again');
}

/**
 * Makes the leader a follower, as a failed quorum check does. Real ticks would need part 3a, because of the transfer.
 */
async function stepDown(context: ScenarioContext, group: ScriptedGroup): Promise<void> {
  // This store stays idle. Its start is part of the trace, which replay files depend on.
  await loadCode(context);
  const { becomeFollower } = group.member(1).code.load('#labs/lab2a/election');
  group.act(1, (node) => becomeFollower(node.inspect() as RaftState, node.status().term, 0));
}

function expectAccepted(group: ScriptedGroup, who: string): void {
  const before = group.status(1).lastIndex;
  const isAccepted = (): boolean => {
    try {
      return group.propose(1, bytesOf('accepted')).index === before + 1;
    } catch (error) {
      if ((error as { code?: string }).code === 'NotLeader') return false;
      throw error;
    }
  };
  check(isAccepted(), PROPERTY, () => `Expected a proposal to ${who} to be accepted, found a rejection.`);
}

async function expectRejected(group: ScriptedGroup, who: string): Promise<void> {
  group.takeInFlight();
  const before = { ...group.status(1), members: [...group.status(1).members] };
  await checkRefused('NotLeader', PROPERTY, `a proposal to ${who}`, () => group.propose(1, bytesOf('refused')));
  const keepsRejectedEntry = group.status(1).lastIndex > before.lastIndex;
  checkSame(group.status(1), before, PROPERTY, {
    print: describeStatus,
    message: (expected, found) =>
      `A proposal to ${who} was rejected. Expected the unchanged status ${expected}, found ${found}.`,
    about: () => ({ unsafe: keepsRejectedEntry }),
  });
  check(
    group.inFlight.length === 0,
    PROPERTY,
    () => `A proposal to ${who} was rejected. Expected no messages, found ${group.inFlight.length}.`,
  );
}
