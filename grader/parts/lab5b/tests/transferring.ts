import { gradedTest } from '#grader/catalogue/define-test';
import { foundersStorage } from '#grader/parts/scenarios/raft/changes';
import { ELECTION_TICKS, HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { MessageType } from '#kit/wire/raft';

import { checkDrawnLeader } from './drawn-leader';
import { LeaseGroup, PROMISE_MS } from './lease-group';
import { FEW_TICKS } from './read-group';

const PROPERTY = 'leases and transfers';

const GROUP = { size: 3, changesMembers: true, preVote: 'answers', storage: () => foundersStorage([1, 2, 3]) } as const;

export const transferring = gradedTest('lab5b', 'leases-and-transfers', {
  title:
    'A leader transfer is not delayed by promises, and a leader that has begun one reads with rounds for the ' +
    'rest of its term',
  points: 6,
  references: thesis('section 6.4.1'),
  docsAnchor: 'leases-and-transfers',
  async run(context) {
    for (const part of [replacedAtOnce, roundsDuringTransfer, lateVoteRequests, leasesOfNextTerm, leadsAgainAtOnce])
      await context.part(part);
    await checkDrawnLeader(context, PROPERTY, { hasLeases: true, changesMembers: true });
  },
});

/** Node 1 has a lease, and receives no messages while node 2 replaces it through a transfer. */
async function replacedAtOnce(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, GROUP);
  await group.extendLease('first');
  group.transfer(1, 2);
  group.isDropped = ({ to }) => to === 1;
  await expectReplaced(group, 'Node 1 had a lease, and transferred its leadership to node 2');
}

/** During a transfer, even a follower's reads need a heartbeat round, and such a round gives no lease. */
async function roundsDuringTransfer(context: ScenarioContext): Promise<void> {
  for (const reader of [1, 3]) {
    const group = await LeaseGroup.led(context, GROUP);
    await group.extendLease('first');
    group.transfer(1, 2);
    for (const name of ['a', 'b']) {
      group.isDropped = ({ to, msgType }) => to === 2 || msgType === MessageType.MsgHeartbeat;
      group.read(reader, name);
      await group.settle();
      const what =
        'Node 1 had a lease, and began a transfer to node 2, which is cut off. ' +
        `Then node ${reader} began the read "${name}"`;
      group.expectWaiting([name], PROPERTY, `${what}. All heartbeats since then were lost`);
      group.isolate(2);
      await group.run(HEARTBEAT_TICKS, [1]);
      group.expectAnswered([name], PROPERTY, `${what}, and node 3 has answered the repeated heartbeats`);
    }
  }
}

/** The vote requests of a transfer arrive late: the leader has given up the transfer, and has begun a new round. */
async function lateVoteRequests(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, GROUP);
  group.transfer(1, 2);
  for (let left = group.inFlight.length; left > 0; left--) group.deliver();
  const requests = group.takeInFlight(({ msgType }) => msgType === MessageType.MsgRequestVote);
  group.isolate(2);
  await group.run(ELECTION_TICKS, [1]);
  group.tickForLong(1, FEW_TICKS);
  group.readInManyRounds(PROPERTY, [3]);
  await group.extendLease('first');
  group.isDropped = ({ to }) => to === 1;
  for (const request of requests.filter(({ to }) => to === 3)) group.step(3, request);
  await expectReplaced(
    group,
    'Node 1 began a transfer to node 2, which failed. The vote requests of node 2 arrived later',
  );
}

async function expectReplaced(group: LeaseGroup, what: string): Promise<void> {
  await group.settle();
  group.expect(
    2,
    { role: 'leader' },
    PROPERTY,
    `${what}. All messages of nodes 2 and 3 have arrived, and no time has passed`,
  );
  const { index } = group.propose(2, bytesOf('new'));
  await group.settle();
  group.read(1, 'a');
  group.expectSeesIfAnswered(
    'a',
    index,
    PROPERTY,
    `${what}. Node 2 leads now, and has committed entry ${index}. ` +
      'Node 1 does not know it, and must not use a lease after it began a transfer',
  );
}

async function leasesOfNextTerm(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, GROUP);
  for (const [leader, target] of [
    [1, 2],
    [2, 1],
  ] as const) {
    group.transfer(leader, target);
    await group.settle();
    group.wait(2 * PROMISE_MS);
  }
  group.expect(1, { role: 'leader' }, PROPERTY, 'Node 1 transferred its leadership to node 2, and node 2 to node 1');
  await group.extendLease('first');
  group.read(1, 'a');
  const what =
    'Node 1 transferred its leadership in an earlier term. ' +
    'Now it leads again, and a majority has answered a round. That gives a lease again';
  group.expectAnswered(['a'], PROPERTY, `${what}. Then it read, and no message was delivered`);
}

/**
 * A re-elected leader may keep its lease from the earlier term, but must still wait until an entry of the new term is
 * committed.
 */
async function leadsAgainAtOnce(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, GROUP);
  await group.extendLease('first');
  group.transfer(1, 2);
  await group.settle();
  group.isDropped = ({ from, msgType }) => from === 1 && msgType === MessageType.MsgAppend;
  group.transfer(2, 1);
  await group.settle();
  const what = 'Node 1 had a lease, and transferred its leadership to node 2, and node 2 to node 1. No time has passed';
  group.expect(1, { role: 'leader' }, PROPERTY, what);
  group.read(1, 'a');
  await group.settle();
  group.expectWaiting(
    ['a'],
    'reads of a new leader',
    `${what}, and node 1 has committed no entry of its new term`,
    group.status(2).commit,
  );
}
