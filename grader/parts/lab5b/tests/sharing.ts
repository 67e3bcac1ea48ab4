import { gradedTest } from '#grader/catalogue/define-test';
import { addNode, foundersStorage, removeNode } from '#grader/parts/scenarios/raft/changes';
import { HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { type Message, MessageType } from '#kit/wire/raft';

import { checkDrawnLeader } from './drawn-leader';
import { FEW_TICKS, ReadGroup } from './read-group';

const PROPERTY = 'rounds of reads';

export const sharing = gradedTest('lab5b', 'rounds-of-reads', {
  title:
    'Reads that wait share a round; only responses to the heartbeats of the latest round count, once per member; ' +
    'lost heartbeats are repeated',
  points: 8,
  references: thesis('section 6.4'),
  docsAnchor: 'one-round-for-many-reads',
  async run(context) {
    for (const part of [
      nextRound,
      earlierRound,
      repeatedContext,
      earlierHeartbeat,
      oncePerMember,
      lostHeartbeats,
      removedMembers,
      addedMember,
      waitingLonger,
    ])
      await context.part(part);
    await checkDrawnLeader(context, PROPERTY, { hasLeases: false, changesMembers: true });
    await context.part(pendingChange);
  },
});

/**
 * A read that arrives during a heartbeat round must wait for the next round. Responses to the current round do not
 * prove that node 1 was still the leader when the read began.
 */
async function nextRound(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  const since = group.sent.length;
  group.read(1, 'a');
  const responses = group.answerHeartbeats();
  const later = ['b', 'c', 'd', 'e'];
  for (const name of later.slice(0, -1)) group.read(1, name);
  group.readAmongOthers(1, 'e');
  for (const response of responses) group.step(1, response);
  const what = 'The reads "b" to "e" began after all nodes had answered the heartbeats for the read "a"';
  group.expectAnswered(['a'], PROPERTY, what);
  group.expectWaiting(later, PROPERTY, what);
  await group.settle();
  group.expectAnswered(later, PROPERTY, `${what}. Then all messages were delivered`);
  const { length } = group.sentSince(since, MessageType.MsgHeartbeat);
  check(
    length <= 4,
    PROPERTY,
    () => `${what}. Expected 2 rounds of 2 heartbeats for all of them, found ${quantity(length, 'heartbeat')}.`,
  );
}

/**
 * Completes a round of node 1, in a group of five, with the responses of nodes 2 and 3.
 * @returns the undelivered responses of nodes 4 and 5
 */
async function afterFirstRound(group: ReadGroup): Promise<readonly Message[]> {
  group.read(1, 'a');
  const [two, three, ...late] = group.answerHeartbeats();
  for (const response of [two!, three!]) group.step(1, response);
  return late;
}

async function earlierRound(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 5 });
  const late = await afterFirstRound(group);
  group.readInManyRounds(PROPERTY, [2, 3], late);
  group.read(1, 'b');
  const answers = group.answerHeartbeats();
  for (const response of late) group.step(1, response);
  const what =
    'Node 1 of 5 has begun a round for the read "b", and received the late responses of nodes 4 and 5 to an ' +
    'earlier round';
  group.expectWaiting(['b'], PROPERTY, what);
  for (const response of answers.slice(0, 2)) group.step(1, response);
  group.expectAnswered(['b'], PROPERTY, `${what}. Then nodes 2 and 3 answered in this round`);
}

/**
 * Two reads may have the same context, because each node chooses its own. So a leader must not use a read's context to
 * identify a heartbeat round.
 */
async function repeatedContext(context: ScenarioContext): Promise<void> {
  for (const [first, second] of [
    [2, 1],
    [1, 2],
    [2, 3],
  ] as const) {
    const group = await ReadGroup.led(context, { size: 5 });
    const beginRound = (id: number, name: string): readonly Message[] => {
      group.read(id, name, bytesOf('same'));
      if (id !== 1) group.deliver();
      return group.answerHeartbeats();
    };
    const receive = (responses: readonly Message[]): Promise<void> => {
      for (const response of responses) group.step(1, response);
      return group.settle();
    };
    const earlier = beginRound(first, 'a');
    await receive(earlier.slice(0, 2));
    const latest = beginRound(second, 'b');
    await receive(earlier.slice(2));
    const what =
      `The read "a" of node ${first} and the later read "b" of node ${second} have the same context. ` +
      'Node 1 of 5 has begun a round for "b", and received two late responses to the round for "a"';
    group.expectWaiting(['b'], PROPERTY, what);
    await receive(latest.slice(0, 2));
    group.expectAnswered(['a', 'b'], PROPERTY, `${what}. Then two nodes answered in the round for "b"`);
  }
}

async function earlierHeartbeat(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  group.tick(1, HEARTBEAT_TICKS);
  const responses = group.answerHeartbeats();
  group.read(1, 'a');
  for (const response of responses) group.step(1, response);
  group.expectWaiting(
    ['a'],
    PROPERTY,
    'Node 1 has received responses to heartbeats that it had sent before the read began',
  );
}

async function oncePerMember(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 5 });
  group.read(1, 'a');
  const [two, three] = group.answerHeartbeats() as [Message, Message];
  for (const response of [two, two, { ...two, from: 9 }, two]) group.step(1, response);
  const what =
    'Of 5 members, node 2 has answered the leader; its response arrived three times, and one of node 9, which is ' +
    'not a member';
  group.expectWaiting(['a'], PROPERTY, what);
  group.step(1, three);
  group.expectAnswered(['a'], PROPERTY, `${what}. Then node 3 answered`);
}

async function lostHeartbeats(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  group.isolate(1);
  group.read(1, 'a');
  await group.run(HEARTBEAT_TICKS, [1]);
  group.tickForLong(1);
  group.expectWaiting(['a'], PROPERTY, 'All heartbeats for a read were lost');
  group.heal();
  await group.run(HEARTBEAT_TICKS, [1]);
  group.expectAnswered(['a'], PROPERTY, 'The heartbeats for a read were lost, and the next ones arrived');
}

/** The members change during a round. A majority of the former members is not accepted, but it is safe too. */
async function removedMembers(context: ScenarioContext): Promise<void> {
  const storage = (size: number) => () => foundersStorage(Array.from({ length: size }, (_, i) => i + 1));
  const four = await ReadGroup.led(context, { size: 4, changesMembers: true, storage: storage(4) });
  four.read(1, 'a');
  four.step(1, four.answerHeartbeats()[0]!);
  four.apply(1, removeNode(4));
  four.tick(1);
  four.expectAnswered(
    ['a'],
    PROPERTY,
    'Node 2 of 4 members has answered the leader. Then node 4 was removed, and 2 of 3 members are a majority',
  );

  const five = await ReadGroup.led(context, { size: 5, changesMembers: true, storage: storage(5) });
  five.read(1, 'b');
  const responses = five.answerHeartbeats();
  five.step(1, responses.at(-1)!);
  five.apply(1, removeNode(5));
  five.step(1, responses[0]!);
  five.expectWaiting(
    ['b'],
    PROPERTY,
    'Node 5 of 5 members has answered the leader, and was removed. Then node 2 answered: 2 of 4 members',
    five.status(1).commit,
  );
}

async function addedMember(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, {
    size: 3,
    changesMembers: true,
    storage: () => foundersStorage([1, 2, 3]),
  });
  group.read(1, 'a');
  const [two, three] = group.answerHeartbeats() as [Message, Message];
  group.apply(1, addNode(4));
  group.step(1, two);
  const what = 'Node 1 of 3 members began a round, and then node 4 was added. Node 2 answered: 2 of 4 members';
  group.expectWaiting(['a'], PROPERTY, what, group.status(1).commit);
  group.step(1, three);
  group.expectAnswered(['a'], PROPERTY, `${what}. Then node 3 answered`);
}

/**
 * Repeated heartbeats belong to the same round. Otherwise no round would end if responses take longer than a heartbeat
 * interval.
 */
async function waitingLonger(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 5 });
  group.read(1, 'a');
  const [two, three] = group.answerHeartbeats() as [Message, Message];
  group.step(1, two);
  group.readAmongOthers(1, 'b', { largest: MANY });
  group.tick(1, 2 * HEARTBEAT_TICKS);
  group.tickForLong(1, FEW_TICKS);
  group.takeInFlight();
  group.step(1, three);
  const what =
    'Node 2 of 5 answered in the round for the read "a". ' +
    'Then the read "b" began, heartbeats were repeated, and node 3 answered the first one';
  group.expectAnswered(['a'], PROPERTY, what);
  group.expectWaiting(['b'], PROPERTY, what);
  await group.settle();
  group.expectAnswered(['b'], PROPERTY, `${what}. Then all messages were delivered`);
}

/** A read must not wait for uncommitted entries, even if one of them is a membership change. */
async function pendingChange(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, {
    size: 3,
    changesMembers: true,
    storage: () => foundersStorage([1, 2, 3]),
  });
  group.isDropped = ({ msgType }) => msgType === MessageType.MsgAppend;
  group.proposeChange(1, addNode(4));
  group.read(1, 'a');
  for (const response of group.answerHeartbeats()) group.step(1, response);
  const what =
    'Node 1 has proposed to add node 4, and the entry is not committed. ' +
    'Then a read began, and all members answered all heartbeats';
  group.expectAnswered(['a'], PROPERTY, what);
}
