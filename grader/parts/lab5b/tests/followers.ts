import { gradedTest } from '#grader/catalogue/define-test';
import { heartbeat, snapshot } from '#grader/parts/scenarios/raft/fake-messages';
import { HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import { MessageType } from '#kit/wire/raft';

import { checkDrawnReads } from './drawn-follower-reads';
import { ReadGroup } from './read-group';

const PROPERTY = 'reads of followers';

export const followers = gradedTest('lab5b', 'follower-reads', {
  title:
    'A follower asks its leader for the index of a read, and answers the read when it has applied the entry ' +
    'at this index',
  points: 8,
  references: thesis('section 6.4'),
  docsAnchor: 'reads-of-followers',
  async run(context) {
    for (const part of [
      asksLeader,
      behind,
      manyAtOnce,
      withoutLeader,
      snapshotFirst,
      waitingQuestion,
      waitingAnswer,
      equalContexts,
      lowerIndexLater,
    ])
      await context.part(part);
    await checkDrawnReads(context, PROPERTY, { hasLeases: false });
    await context.part(farBehind);
  },
});

async function asksLeader(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  const since = group.sent.length;
  group.read(2, 'a');
  const [question] = group.sentSince(since, MessageType.MsgReadIndex);
  check(
    question?.to === 1,
    PROPERTY,
    () => `Node 2 wants to read, and follows node 1. Expected a MsgReadIndex to node 1, found none.`,
    () => ({ unsafe: group.appliedFor('a') !== undefined }),
  );
  group.deliver();
  const responses = group.answerHeartbeats();
  group.expectWaiting(
    ['a'],
    PROPERTY,
    'Node 2 has asked node 1 for the index of a read. No node has answered the heartbeats of node 1 since then',
  );
  for (const response of responses) group.step(1, response);
  await group.settle();
  group.expectAnswered(
    ['a'],
    PROPERTY,
    'Node 2 has asked node 1 for the index of a read, and all messages have arrived',
  );
}

/** Node 3 receives read indexes but no entries, so its reads must wait. */
async function behind(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  group.isDropped = ({ to, msgType }) => to === 3 && msgType !== MessageType.MsgReadIndexResp;
  const { index } = group.propose(1, bytesOf('new'));
  await group.settle();
  group.read(3, 'a');
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  const what = `Node 1 has committed entry ${index}, and then node 3 asked for the index of a read`;
  group.expectWaiting(['a'], PROPERTY, `${what}. Node 3 does not have the entry`);
  group.heal();
  await group.run(4 * HEARTBEAT_TICKS, [1]);
  group.expectSees('a', index, PROPERTY, `${what}. Then it has applied the entry`);
}

async function manyAtOnce(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  for (const [id, name] of [
    [3, 'a'],
    [1, 'b'],
    [2, 'c'],
    [3, 'd'],
    [2, 'e'],
  ] as const)
    group.read(id, name);
  await group.settle();
  group.expectAnswered(
    ['a', 'b', 'c', 'd', 'e'],
    PROPERTY,
    'Three nodes read at the same time, and all messages have arrived',
  );
}

async function withoutLeader(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.start(context, { size: 3 });
  group.read(2, 'a');
  const { length } = group.sent;
  check(
    length === 0,
    PROPERTY,
    () => `Node 2 has started, knows no leader, and wants to read. Expected no messages, found ${length}.`,
  );
  group.expectWaiting(['a'], PROPERTY, 'Node 2 has started, and knows no leader');
}

/** A read must wait until a snapshot is installed: Raft counts its entries as applied before the store has the data. */
async function snapshotFirst(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  const { term } = group.status(1);
  group.readUnheard(3, 'a');
  group.slow.add(3);
  const index = 20;
  group.step(3, snapshot({ from: 1, to: 3, term }, index));
  group.tellIndex(3, 'a', index);
  const what = `Node 3 has received a snapshot as of entry ${index}, and ${index} as the index of its read`;
  group.expectWaiting(['a'], PROPERTY, `${what}. It has not installed the snapshot`);
  group.slow.delete(3);
  group.tick(3);
  group.expectSees('a', index, PROPERTY, `${what}. Then it has installed the snapshot`);
}

/**
 * A read request is still queued when a heartbeat arrives. Only the heartbeat response may carry the heartbeat's
 * context.
 */
async function waitingQuestion(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  group.read(1, 'a');
  group.together(2, () => {
    group.read(2, 'b');
    for (let left = group.inFlight.length; left > 0; left--) group.deliver();
  });
  await group.settle();
  const what =
    'Node 2 received a heartbeat while its question for the index of the read "b" waited to be sent. ' +
    'Then all messages arrived';
  group.expectAnswered(['a', 'b'], PROPERTY, what);
}

/** A response to a read is still queued when a round begins. Only the heartbeats may carry the round's context. */
async function waitingAnswer(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  group.read(2, 'a');
  group.deliver();
  const responses = group.answerHeartbeats();
  group.together(1, () => {
    for (const response of responses) group.step(1, response);
    group.read(1, 'b');
  });
  await group.settle();
  const what =
    'Node 1 began a round for the read "b" while its answer to node 2, with the index of the read "a", ' +
    'waited to be sent';
  group.expectAnswered(['a', 'b'], PROPERTY, `${what}. Then all messages arrived`);
}

/** Reads of different nodes can have equal contexts, because each host numbers its own reads. */
async function equalContexts(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  group.read(1, 'first');
  const responses = group.answerHeartbeats();
  for (const id of group.ids) group.readAmongOthers(id, `of node ${id}`, { context: bytesOf('same'), largest: MANY });
  await group.settle();
  for (const response of responses) group.step(1, response);
  await group.settle();
  const what = 'While a round was in flight, each node began a read with the context "same". Then all messages arrived';
  group.expectAnswered(['of node 1', 'of node 2', 'of node 3'], PROPERTY, what);
}

/** The leader's responses are reordered, so a lower read index arrives after a higher one. */
async function lowerIndexLater(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  const { applied } = group.status(3);
  group.read(3, 'a');
  group.readUnheard(3, 'b');
  group.takeInFlight();
  group.tellIndex(3, 'b', applied + 1);
  group.tellIndex(3, 'a', applied);
  const what =
    `Node 3 has applied entry ${applied}. It receives ${applied + 1} as the index of the read "b", and then ` +
    `${applied} as that of "a"`;
  group.expectAnswered(['a'], PROPERTY, what);
  group.expectWaiting(['b'], PROPERTY, what);
  const { index } = group.propose(1, bytesOf('new'));
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  group.expectSees('b', index, PROPERTY, `${what}. Then it has applied entry ${index}`);
}

/** A read keeps its index, however far the follower is behind, and however long it takes to catch up. */
async function farBehind(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  const { term, applied } = group.status(3);
  const index = applied + 1 + padding(context, 'missing entries');
  group.read(3, 'a');
  group.tellIndex(3, 'a', index);
  for (let left = padding(context, 'heartbeats', MANY); left > 0; left--)
    group.step(3, heartbeat({ from: 1, to: 3, term }));
  const what = `Node 3 has applied entry ${applied}, and receives ${index} as the index of a read`;
  group.expectWaiting(['a'], PROPERTY, what);
  group.step(3, snapshot({ from: 1, to: 3, term }, index));
  group.expectSees('a', index, PROPERTY, `${what}. Then it has installed a snapshot as of that entry`);
}
