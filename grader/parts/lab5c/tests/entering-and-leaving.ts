import { gradedTest } from '#grader/catalogue/define-test';
import { ELECTION_TICKS, HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { paper } from '#grader/parts/scenarios/references';
import { check, checkData, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { describeConfChangeV2 } from '#kit/raft/message';
import { ConfChangeTransition, ConfChangeV2, EntryType, MessageType } from '#kit/wire/raft';

import { checkDrawnFollower } from './drawn-follower';
import { checkDrawnChanges } from './drawn-leader';
import { LEAVE, add, changeOf, learn, remove } from './joint-changes';
import { JointGroup, REPLACING, confStateOf } from './joint-group';
import { changesWithSilentMembers } from './long-logs';

const PROPERTY = 'joint changes';
const BEFORE = confStateOf({ voters: [1, 2, 3] });
const AFTER = confStateOf({ voters: [1, 2, 4] });
const REPLACE = [add(4), remove(3)] as const;

export const enteringAndLeaving = gradedTest('lab5c', 'enter-and-leave', {
  title:
    'A change of several members enters a joint configuration when its entry is applied; ' +
    'the leader leaves it by itself, or waits for the host',
  points: 8,
  references: paper('section 6'),
  docsAnchor: 'entering-and-leaving',
  async run(context) {
    const ofTransfers = [duringTransfer, endsTransfer, keepsTransfer];
    for (const part of [
      entry,
      oneAfterTheOther,
      leavesOnce,
      forgetsRemoved,
      explicit,
      ...ofTransfers,
      newVotersAreActive,
      onFollowers,
    ])
      await context.part(part);
    await checkDrawnChanges(context);
    await checkDrawnFollower(context);
    await context.part(keepsProgress);
    for (const transition of [ConfChangeTransition.Auto, ConfChangeTransition.Explicit])
      await context.part(() => changesWithSilentMembers(context, transition));
  },
});

async function entry(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: BEFORE, size: 4 });
  group.isolate(1);
  const change = changeOf(REPLACE);
  const { index, term } = group.proposeV2(1, change);
  const stored = group.driver(1).node.inspect().log.entries.at(-1)!;
  const isRight = stored.index === index && stored.term === term && stored.entryType === EntryType.EntryConfChangeV2;
  check(
    isRight,
    PROPERTY,
    () =>
      `Node 1 proposed a change. Expected entry ${index}@${term} of type EntryConfChangeV2 at the end of its ` +
      `log, found entry ${stored.index}@${stored.term} of type ${EntryType[stored.entryType]}.`,
  );
  const decoded = ConfChangeV2.decode(stored.data);
  check(
    decoded.changes.length === change.changes.length,
    PROPERTY,
    () =>
      `Entry ${index} is a change of 2 nodes. Expected the encoded change as its data, found one of ` +
      `${quantity(decoded.changes.length, 'node')}.`,
  );
  group.expectConfiguration([1], BEFORE, PROPERTY, `Entry ${index}, which replaces node 3 by node 4, is not committed`);
}

/** Only one change can be in progress at a time. Ordinary proposals are still accepted. */
async function oneAfterTheOther(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: BEFORE, size: 4 });
  group.connectOnly(1, 3);
  const first = group.change(1, ...REPLACE);
  await group.expectRefused(1, changeOf([add(5)]), PROPERTY, `The change in entry ${first.index} is not applied`);
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  group.expectConfiguration(
    [1, 3],
    REPLACING,
    PROPERTY,
    'Node 3 is replaced by node 4. Only nodes 1 and 3 are connected',
  );
  await group.expectRefused(1, changeOf([add(5)]), PROPERTY, 'The configuration is joint');
  expectLeaving(group, first.index);
  await group.expectRefused(1, LEAVE, PROPERTY, 'The leader has already proposed to leave the joint configuration');
  const { index } = group.propose(1, bytesOf('x'));
  group.connectOnly(1, 2, 3);
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  group.expectCommit(1, index, PROPERTY, 'Nodes 1 and 2, a majority of both groups, are connected');
}

/** Checks that the leader, having applied entry `entered`, has itself proposed to leave the joint configuration. */
function expectLeaving(group: JointGroup, entered: number): void {
  const added = group
    .driver(1)
    .node.inspect()
    .log.entries.filter(({ index }) => index > entered);
  const found =
    added.map(({ index, entryType }) => `entry ${index} of type ${EntryType[entryType]}`).join(', ') || 'no entry';
  check(
    added.length === 1 && added[0]!.entryType === EntryType.EntryConfChangeV2,
    PROPERTY,
    () =>
      `The leader has applied entry ${entered}, which enters a joint configuration with autoLeave. Expected that ` +
      `it proposes by itself to leave it, with one entry of type EntryConfChangeV2 after entry ${entered}; ` +
      `found ${found}.`,
  );
}

async function leavesOnce(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: BEFORE, size: 4 });
  const { index } = group.change(1, ...REPLACE);
  await group.run(2 * ELECTION_TICKS, [1]);
  group.expectConfiguration([1, 2, 4], AFTER, PROPERTY, 'Node 3 was replaced by node 4');
  const { lastIndex } = group.status(1);
  check(
    lastIndex === index + 1,
    PROPERTY,
    () =>
      `Entry ${index} entered a joint configuration. Expected one more entry, which leaves it, found ` +
      `${lastIndex - index}.`,
  );
  group.change(1, add(3));
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  group.expectConfiguration(
    [1, 2, 4],
    confStateOf({ voters: [1, 2, 3, 4] }),
    PROPERTY,
    'The group has left the joint configuration, and added node 3 again',
  );
}

async function explicit(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: BEFORE, size: 4 });
  const { index } = group.proposeV2(1, changeOf(REPLACE, ConfChangeTransition.Explicit));
  await group.run(2 * ELECTION_TICKS, [1]);
  const what = 'The host wants to leave the joint configuration itself';
  group.expectConfiguration([1, 2, 3, 4], { ...REPLACING, autoLeave: false }, PROPERTY, what);
  const { lastIndex } = group.status(1);
  check(
    lastIndex === index,
    PROPERTY,
    () => `${what}. Expected no entry after entry ${index}, found ${lastIndex - index}.`,
  );
  group.proposeV2(1, LEAVE);
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  group.expectConfiguration([1, 2, 4], AFTER, PROPERTY, `${what}, and has proposed it`);
}

/** During a transfer the leader accepts no proposals, not even its own proposal to leave the joint configuration. */
async function duringTransfer(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: BEFORE, size: 4 });
  group.change(1, ...REPLACE);
  group.transfer(1, 2);
  const what = 'During a transfer, the leader applied a change that enters a joint configuration';
  await group.expectRefused(1, changeOf([add(5)]), PROPERTY, 'The leader transfers its leadership', 'NotLeader');
  group.isDropped = ({ to, msgType }) => to === 2 && msgType === MessageType.MsgTimeoutNow;
  await group.run(4 * ELECTION_TICKS);
  const leader = await group.expectElection([1, 2, 4], PROPERTY, what);
  await group.run(2 * ELECTION_TICKS, [leader]);
  group.expectConfiguration([1, 2, 4], AFTER, PROPERTY, `${what}. Then the transfer ended`);
}

/**
 * A transfer ends when its target stops being a voter: it is removed or demoted, directly or through a joint
 * configuration.
 */
async function endsTransfer(context: ScenarioContext): Promise<void> {
  const joint = confStateOf({ voters: [1, 2], votersOutgoing: [1, 2, 3], learnersNext: [3] });
  for (const [before, change, after] of [
    [BEFORE, changeOf([remove(3)]), confStateOf({ voters: [1, 2] })],
    [BEFORE, changeOf([learn(3)]), confStateOf({ voters: [1, 2], learners: [3] })],
    [joint, LEAVE, confStateOf({ voters: [1, 2], learners: [3] })],
  ] as const) {
    const group = await JointGroup.ledBy(1, context, { confState: before });
    group.isolate(3);
    group.proposeV2(1, change);
    group.transfer(1, 3);
    await group.settle();
    const what =
      'During a transfer to node 3, the leader applied a change, after which node 3 does not vote: ' +
      `${describeConfChangeV2(change)}`;
    group.expectConfiguration([1], after, PROPERTY, what);
    group.expectAccepts(1, PROPERTY, `${what}. So the transfer must end`);
  }
}

async function keepsTransfer(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: BEFORE, size: 4 });
  group.isolate(3);
  group.change(1, learn(4));
  group.transfer(1, 3);
  await group.settle();
  const what =
    'During a transfer to node 3, the leader applied a change that makes a learner of node 4. ' +
    'Node 3 still votes, so the transfer continues';
  await group.expectRefused(1, changeOf([add(4)]), PROPERTY, what, 'NotLeader');
}

/** New voters count as active in the next quorum check, because they have had no time to respond. */
async function newVotersAreActive(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: confStateOf({ voters: [1] }), size: 3 });
  while (group.driver(1).node.inspect().electionElapsed < ELECTION_TICKS - 1) group.tick(1);
  group.change(1, add(2), add(3));
  group.tick(1);
  group.expectLeader(1, PROPERTY, 'Node 1 made voters of nodes 2 and 3, and one tick later it checked its quorum');
}

/** The leader drops its progress for removed members. Otherwise their match index would hold back log compaction. */
async function forgetsRemoved(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: BEFORE, size: 4 });
  group.isolate(3);
  group.change(1, ...REPLACE);
  await group.run(4 * HEARTBEAT_TICKS, [1]);
  const [match, { lastIndex }] = [group.minMatch(1), group.status(1)];
  const what = `Node 3 was replaced by node 4, and all members have the entries up to ${lastIndex}`;
  checkEqual(match, lastIndex, PROPERTY, `${what}. Expected that all match to`);
}

/**
 * A follower only updates its configuration when it applies a change. Validating changes and reacting to them is the
 * leader's job.
 */
async function onFollowers(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: confStateOf({ voters: [1, 2, 3], learners: [4] }) });
  for (const change of [changeOf([add(4)]), LEAVE])
    await group.expectRefused(2, change, PROPERTY, 'Node 2 is a follower', 'NotLeader');
  const since = group.sent.length;
  const { index } = group.change(1, learn(3));
  for (let ticks = 0; ticks < 2 * HEARTBEAT_TICKS; ticks++) {
    await group.run(1, [1]);
    for (const id of [2, 3, 4])
      group.expect(id, { leader: 1 }, PROPERTY, `The followers apply entry ${index}, which makes a learner of node 3`);
  }
  const wrong = group.sent.slice(since).find(({ from, msgType }) => from !== 1 && msgType === MessageType.MsgHeartbeat);
  const what = `The followers have applied entry ${index}, after which nodes 3 and 4 are learners`;
  check(
    wrong === undefined,
    PROPERTY,
    () => `${what}. Expected heartbeats only of the leader, found one of node ${wrong!.from}.`,
  );
}

/** A node that stays a member keeps its progress, even if it is silent, or one change removes it and adds it again. */
async function keepsProgress(context: ScenarioContext): Promise<void> {
  for (const [id, changes] of [
    [4, [add(4)]],
    [4, [remove(4), add(4)]],
    [4, [remove(4), learn(4)]],
    [3, [learn(3)]],
    [3, [remove(3), add(3)]],
  ] as const) {
    const group = await JointGroup.ledBy(1, context, { confState: confStateOf({ voters: [1, 2, 3], learners: [4] }) });
    const copyProgress = (): { match: number; active: boolean } | undefined => {
      const progress = group.driver(1).node.inspect().progress.get(id);
      return progress && { match: progress.match, active: progress.active };
    };
    group.isolate(id);
    await group.run(ELECTION_TICKS, [1]);
    const expected = copyProgress();
    if (group.tryToPropose(1, changeOf(changes)) === undefined) continue;
    await group.settle();
    const what =
      `Node ${id} has not answered since the last quorum check. The leader applied a change, after which node ${id} ` +
      `is still a member: ${describeConfChangeV2(changeOf(changes))}`;
    checkData(copyProgress(), expected, PROPERTY, `${what}. Expected its progress unchanged:`, (each) =>
      each === undefined ? 'none' : `match ${each.match}, ${each.active ? 'active' : 'not active'}`,
    );
  }
}
