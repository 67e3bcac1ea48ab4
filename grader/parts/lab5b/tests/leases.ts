import { gradedTest } from '#grader/catalogue/define-test';
import { HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { type Message, MessageType } from '#kit/wire/raft';

import { checkDrawnReads } from './drawn-follower-reads';
import { checkDrawnLeader } from './drawn-leader';
import { checkDrawnNewLeader } from './drawn-new-leader';
import { reliableLeaseMs } from './durations';
import { LEASE_MS_MAX, LeaseGroup, TICK_MS } from './lease-group';

const PROPERTY = 'leases';

/**
 * Every correct lease has expired this many milliseconds after the start of its heartbeat round. The number is
 * fractional, to expose a solution that rounds its lease up.
 */
const OVER_MS = Math.ceil(10 * LEASE_MS_MAX) / 10;
const LENGTH = `A lease lasts leaseMs, and at most ${LEASE_MS_MAX.toFixed(2)} ms`;

export const leases = gradedTest('lab5b', 'leases', {
  title:
    'While its lease lasts, a leader answers reads without messages; ' +
    'the lease begins when the round began, and ends before the promises',
  points: 6,
  references: thesis('section 6.4.1'),
  docsAnchor: 'leases',
  async run(context) {
    const ofLength = [withoutMessages, slowResponses, repeatedHeartbeats, readsDuringRound];
    for (const part of [...ofLength, presentCommitIndex, ofFollowers, followerIsBehind, minority, stranger])
      await context.part(part);
    await checkDrawnLeader(context, PROPERTY, { hasLeases: true, changesMembers: false });
    await checkDrawnNewLeader(context, { hasLeases: true });
    await checkDrawnReads(context, PROPERTY, { hasLeases: true });
  },
});

async function withoutMessages(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, { size: 3 });
  const lastMs = reliableLeaseMs(group.member(1));
  await group.extendLease('first');
  const since = group.sent.length;
  group.readAmongOthers(1, 'a');
  group.wait(lastMs);
  group.read(1, 'b');
  const what = `Node 1 began a round, and a majority has answered. ${LENGTH}`;
  group.expectAnswered(['a', 'b'], PROPERTY, `${what}. ${lastMs} ms have passed`);
  const { length } = group.sent.slice(since);
  check(
    length === 0,
    PROPERTY,
    () => `${what}, and node 1 read in this time. Expected no messages for these reads, found ${length}.`,
  );
  group.wait(OVER_MS - lastMs);
  group.read(1, 'c');
  group.expectWaiting(['c'], PROPERTY, `${what}. ${OVER_MS} ms have passed`);
  await group.settle();
  group.expectAnswered(['c'], PROPERTY, `${what}. It was over, and then a majority has answered the next round`);
  group.wait(lastMs);
  group.read(1, 'd');
  group.expectAnswered(['d'], PROPERTY, `${what}. A second round has extended it ${lastMs} ms ago`);
}

async function presentCommitIndex(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, { size: 3 });
  await group.extendLease('first');
  const { index } = group.propose(1, bytesOf('new'));
  for (let left = group.inFlight.length; left > 0; left--) group.deliver();
  group.slow.add(1);
  await group.settle();
  group.readAmongOthers(1, 'a', { largest: MANY });
  const what = `Node 1 has a lease, and has committed entry ${index} since the lease began`;
  group.expectWaiting(['a'], PROPERTY, `${what}. Its disk is slow, and it has not applied the entry`);
  group.slow.delete(1);
  group.tick(1);
  group.expectSees('a', index, PROPERTY, `${what}. Now it has applied the entry`);
}

/** Half of the longest lease, unless the solution's lease is over by then. */
function halfOfLease(group: LeaseGroup): number {
  return Math.min(Math.floor(LEASE_MS_MAX / 2), reliableLeaseMs(group.member(1)));
}

async function slowResponses(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, { size: 3 });
  group.read(1, 'first');
  const responses = group.answerHeartbeats();
  const halfMs = halfOfLease(group);
  group.wait(halfMs);
  for (const response of responses) group.step(1, response);
  const what = `Node 1 began a round, and the responses took ${halfMs} ms`;
  expectLeaseUntil(group, halfMs, what);
}

/**
 * A lease must be measured from the first heartbeats of a round, not from repeated ones: those may be lost, and then do
 * not extend the followers' promises not to vote.
 */
async function repeatedHeartbeats(context: ScenarioContext): Promise<void> {
  for (const repetitions of [1, 3]) {
    const group = await LeaseGroup.led(context, { size: 3 });
    group.read(1, 'first');
    const [response] = group.answerHeartbeats();
    const since = group.sent.length;
    for (let i = 0; i < repetitions; i++) group.passTicks(1, HEARTBEAT_TICKS);
    const { length } = group.sentSince(since, MessageType.MsgHeartbeat);
    check(
      length > 0,
      'rounds of reads',
      () => 'Node 1 began a round, and has no answer. Expected that it repeats its heartbeats, found none.',
    );
    group.takeInFlight();
    group.step(1, response!);
    const passedMs = repetitions * HEARTBEAT_TICKS * TICK_MS;
    const what =
      `Node 1 began a round, and repeated its heartbeats for ${passedMs} ms. ` +
      'These were lost, and then the answer to the first one arrived';
    expectLeaseUntil(group, passedMs, what);
  }
}

/** Reads that arrive during a round share the next round. They do not belong to the current one. */
async function readsDuringRound(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, { size: 3 });
  group.read(1, 'first');
  const [response] = group.answerHeartbeats();
  const halfMs = halfOfLease(group);
  group.wait(halfMs);
  group.readAmongOthers(1, 'second', { largest: MANY });
  group.step(1, response!);
  const what = `Node 1 began a round. ${halfMs} ms later a second read began, and then the answer arrived`;
  group.expectAnswered(['first', 'second'], PROPERTY, what);
  expectLeaseUntil(group, halfMs, what);
}

/**
 * Checks that the lease lasts as long as the solution says, and at most until `OVER_MS` after the start of the round,
 * which was `passedMs` ago.
 */
function expectLeaseUntil(group: LeaseGroup, passedMs: number, what: string): void {
  const lastMs = reliableLeaseMs(group.member(1));
  if (lastMs >= passedMs) {
    group.wait(lastMs - passedMs);
    group.read(1, 'a');
    group.expectAnswered(['a'], PROPERTY, `${what}. ${LENGTH}. ${lastMs} ms have passed since the round began`);
  }
  group.wait(OVER_MS - Math.max(lastMs, passedMs));
  group.read(1, 'b');
  group.expectWaiting(['b'], PROPERTY, `${what}. ${LENGTH}. ${OVER_MS} ms have passed since the round began`);
}

async function ofFollowers(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, { size: 3 });
  await group.extendLease('first');
  group.read(2, 'a');
  group.isolate(3);
  const since = group.sent.length;
  await group.settle();
  const what = 'Node 1 has a lease, and node 2 has asked it for the index of a read';
  group.expectAnswered(['a'], PROPERTY, what);
  const { length } = group.sent.slice(since);
  check(
    length <= 1,
    PROPERTY,
    () => `${what}. Expected only a MsgReadIndexResp, found ${quantity(length, 'message')}.`,
  );
  group.wait(OVER_MS);
  group.isDropped = ({ msgType }) => msgType === MessageType.MsgHeartbeat;
  group.read(2, 'b');
  await group.settle();
  group.expectWaiting(
    ['b'],
    PROPERTY,
    `${LENGTH}. Node 2 asked for an index ${OVER_MS} ms after the round began, and all heartbeats were lost`,
  );
}

/** During a lease, a follower's read also gets the leader's current commit index. */
async function followerIsBehind(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, { size: 3 });
  await group.extendLease('first');
  group.isDropped = ({ to, msgType }) => to === 3 && msgType !== MessageType.MsgReadIndexResp;
  const { index } = group.propose(1, bytesOf('new'));
  await group.settle();
  group.read(3, 'a');
  await group.settle();
  const what =
    `Node 1 has a lease, and has committed entry ${index} since the lease began. ` +
    'Then node 3 asked for the index of a read';
  group.expectWaiting(['a'], PROPERTY, `${what}. Node 3 does not have the entry`);
  group.heal();
  await group.run(4 * HEARTBEAT_TICKS, [1]);
  group.expectSees('a', index, PROPERTY, `${what}. Then it has applied the entry`);
}

/** One response in a group of five is not a majority, and gives no lease. */
async function minority(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, { size: 5 });
  group.read(1, 'a');
  group.step(1, group.answerHeartbeats()[0]!);
  group.read(1, 'b');
  group.expectWaiting(['a', 'b'], PROPERTY, 'Node 1 of 5 began a round, and only node 2 has answered');
}

/** The promise of a node that is not a member gives no lease: the members can elect a leader without it. */
async function stranger(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, { size: 5 });
  group.read(1, 'a');
  const [two, three] = group.answerHeartbeats() as [Message, Message];
  for (const response of [two, { ...two, from: 9 }, two]) group.step(1, response);
  group.read(1, 'b');
  const what = 'Node 1 of 5 began a round. Node 2 has answered twice, and node 9, which is not a member, once';
  group.expectWaiting(['a', 'b'], PROPERTY, `${what}. That gives no lease`);
  group.step(1, three);
  group.read(1, 'c');
  group.expectAnswered(['a', 'b', 'c'], PROPERTY, `${what}. Then node 3 answered, which gives a lease`);
}
