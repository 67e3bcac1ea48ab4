import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CONGRUENT_NUMBERS, patternedBytes } from '#grader/parts/scenarios/raft/extremes';
import { awkwardValues } from '#grader/parts/scenarios/awkward-data';
import { CLUSTER_INPUTS, ID_OFFSET } from '#grader/parts/scenarios/settings';
import { thesis } from '#grader/parts/scenarios/references';
import { equalValues } from '#harness/checkers/difference';
import { check, checkBytes } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING, padding } from '#harness/scenario/padding';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf } from '#kit/bytes';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { describeConfChange } from '#kit/raft/message';
import { ConfChange, EntryType } from '#kit/wire/raft';
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { MemberGroup } from '#grader/parts/scenarios/raft/member-group';

import { SITUATIONS, type Situation, addBacklog, busyLeader, describeSituation, replicate } from './busy-leader';
import { proposesCongruentIds } from './extremes';
import { catchUp, expectAccepted, expectChangeAccepted, expectChangeRefused } from './expectations';
import { MemberNode } from './member-node';
import { proposesLargeIds } from './large-ids';
import { changesEveryTime } from './long-failures';
import { GROUP_SETTINGS } from './settings';

const PROPERTY = 'proposing a change';

export const proposing = gradedTest('lab3a', 'propose-change', {
  title:
    "Only a leader appends a membership change, and the entry holds the host's data. A change without effect is " +
    'refused',
  points: 2,
  settings: [...GROUP_SETTINGS, ID_OFFSET, CONGRUENT_NUMBERS, CLUSTER_INPUTS],
  references: thesis('section 4.1'),
  docsAnchor: 'proposing-a-change',
  cases: () => [
    testCase("A change becomes the next entry, which holds the host's data", entryOfChange, {
      each: [bytesOf('the command of the host'), ...awkwardValues()],
    }),
    testCase('Followers and candidates refuse a change with NotLeader', onlyLeader),
    testCase('A leader refuses to add a member, or to remove a non-member', withoutEffect),
    testCase('A leader refuses to remove the last member', lastMember),
    testCase('The leader of two members may remove the other member, but not itself', groupOfTwo),
    testCase('A leader accepts all possible changes, even its own removal', possibleChanges),
    testCase('The rules for changes also hold for very large ids', proposesLargeIds, { onlyWith: ID_OFFSET }),
    testCase('Ids that differ by 2^32 name different nodes', proposesCongruentIds, { onlyWith: CONGRUENT_NUMBERS }),
    testCase('The entry of a change holds even very large data', entryOfLargeChange, { onlyWith: PADDING }),
    testCase('A leader accepts a change even if it is busy and followers are down', whileBusy, {
      each: SITUATIONS,
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('A leader accepts and applies each of many changes in a row', changesEveryTime, { onlyWith: PADDING }),
  ],
});

async function entryOfChange(context: ScenarioContext, data: Uint8Array): Promise<void> {
  const node = await MemberNode.lead(context, [1, 2, 3]);
  const { lastIndex, term } = node.status;
  const entry = node.node.proposeConfChange(addNode(4), data);
  const namesWrongEntry = (): boolean => entry.index !== node.status.lastIndex || entry.term !== term;
  check(
    entry.index === lastIndex + 1 && entry.term === term,
    PROPERTY,
    () => `Expected that the change becomes the entry ${lastIndex + 1}@${term}, found ${entry.index}@${entry.term}.`,
    () => ({ unsafe: namesWrongEntry() }),
  );
  const stored = node.node.ready().entries.at(-1);
  check(
    stored?.index === entry.index && stored.entryType === EntryType.EntryConfChange,
    PROPERTY,
    () =>
      `Expected that the last entry of the log is entry ${entry.index} of type EntryConfChange, found entry ` +
      `${stored?.index} of type ${stored?.entryType}.`,
  );
  checkBytes(stored.data, data, PROPERTY, 'The data of the entry of a change', alwaysUnsafe);
  const { members: after } = node.status;
  check(
    equalValues(after, [1, 2, 3]),
    PROPERTY,
    () => `A change was proposed. Expected unchanged members, found ${after.join(', ') || 'none'}.`,
  );
}

async function entryOfLargeChange(context: ScenarioContext): Promise<void> {
  await entryOfChange(context, patternedBytes(1_024 * padding(context, 'KiB of data', MAX_BATCH_BYTES / 1_024)));
}

async function onlyLeader(context: ScenarioContext): Promise<void> {
  const code = 'NotLeader';
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  await expectChangeRefused(group, { id: 2, change: addNode(4), code }, PROPERTY, 'Node 2 is a follower');
  await expectChangeRefused(group, { id: 2, change: addNode(3), code }, PROPERTY, 'Node 2 is a follower');
  group.becomeCandidate(3);
  await expectChangeRefused(group, { id: 3, change: addNode(4), code }, PROPERTY, 'Node 3 is a candidate');
}

async function withoutEffect(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  const when = 'The members are nodes 1, 2 and 3';
  for (const id of [1, 2, 3]) await expectChangeRefused(group, { id: 1, change: addNode(id) }, PROPERTY, when);
  for (const id of [4, 9]) await expectChangeRefused(group, { id: 1, change: removeNode(id) }, PROPERTY, when);
}

async function lastMember(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1] });
  await expectChangeRefused(group, { id: 1, change: removeNode(1) }, PROPERTY, 'Node 1 is the only member');
}

/** If the leader stepped down and its last message were lost, the other member could never win an election. */
async function groupOfTwo(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2] });
  await expectChangeRefused(group, { id: 1, change: removeNode(1) }, PROPERTY, 'Node 1 leads the members 1 and 2');
  await group.elect(2);
  await expectChangeRefused(group, { id: 2, change: removeNode(2) }, PROPERTY, 'Node 2 leads the members 1 and 2');
  const index = expectChangeAccepted(group, 2, removeNode(1), PROPERTY, 'Node 2 leads the members 1 and 2');
  await catchUp(group, 2);
  group.expectMembers(2, [2], PROPERTY, 'Node 2 removed node 1 from the group of both');
  const more = group.propose(2, bytesOf('alone')).index;
  await group.settle();
  group.expectCommit(2, more, PROPERTY, `Entry ${index} has removed node 1. Node 2 is the only member`);
}

async function possibleChanges(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3, 4] });
  const first = removeNode(4);
  const next = [addNode(4), addNode(7), removeNode(7), removeNode(3)];
  const own = removeNode(1);
  for (const change of [first, ...next, own]) {
    // If one of the `next` changes is rejected, the likely cause is that the previous change still blocks it, although
    // it was applied.
    const property = next.includes(change) ? 'one change at a time' : PROPERTY;
    const after = change === first ? '' : ', and has applied the change before this one';
    expectChangeAccepted(
      group,
      1,
      change,
      property,
      `Node 1 leads the members ${group.status(1).members.join(', ')}${after}`,
    );
    await catchUp(group, 1);
  }
  group.expectMembers(
    1,
    [2, 4],
    PROPERTY,
    'The changes remove 4, add 4, add 7, remove 7, remove 3, remove 1 were applied',
  );
}

/** A member that is down is the usual reason for a change, and clients keep writing meanwhile. */
async function whileBusy(context: ScenarioContext, situation: Situation): Promise<void> {
  const node = await busyLeader(context, situation);
  // The order keeps nodes 1 to 3 a majority. The last change removes one of them: a follower, or the leader.
  const last = removeNode(situation.haveAnswered ? 2 : 1);
  for (const change of [removeNode(5), addNode(6), last]) {
    const what = `${describeSituation(node, situation)}: a proposal to ${describeConfChange(change)}`;
    const data = ConfChange.encode(change).finish();
    expectAccepted(PROPERTY, what, () => node.node.proposeConfChange(change, data).index);
    if (change === last) return;
    replicate(node, [2, 3]);
    addBacklog(node, situation);
  }
}
