/**
 * Goal: a cluster elects a leader while some stores have version 0.1.0. Method: the test plays the old store.
 * Its messages are those that version 0.1.0 sends, and it receives no `MsgPreVote`, which that version drops.
 */
import { makeMessage } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';
import { AdminCmdType } from '#kit/wire/raft-command';
import type { RaftMessage } from '#kit/wire/raft-server';

import { envelope } from '#cluster/store/outbox';
import { without } from '#cluster/store/testing/driven-cluster';
import { StoreCluster } from '#cluster/store/testing/store-cluster';

const REGION = 7;
const { MsgRequestVote, MsgRequestVoteResponse } = MessageType;

/** Starts a cluster in which store 1 leads, store 2 follows, and store 3 acts as an old store. */
async function mixedCluster(preVote = true) {
  const cluster = await StoreCluster.started(3, { profile: 'production', preVote });
  const { term } = (await cluster.elect(1)).status();
  await cluster.tick();
  const old = cluster.peer(3, REGION)!;
  const received: RaftMessage[] = [];
  let isLeaderUp = true;
  const connect = (): void => {
    cluster.passes = (message) => {
      if (message.toPeer!.storeId !== 3) return isLeaderUp || without(1)(message);
      if (message.message?.msgType !== MessageType.MsgPreVote) received.push(message);
      return false;
    };
  };
  return {
    cluster,
    term,
    log: old.raft.lastEntry(),
    connect,
    status: (storeId: number) => cluster.peer(storeId, REGION)!.status(),
    /** The last message with the `preVote` flag that the old store has received. */
    flagged: () => received.findLast((message) => message.preVote)?.message,
    async send(msgType: MessageType, to: number, fields: Partial<Message>, isFlagged = true): Promise<void> {
      const message = envelope(old, makeMessage(msgType, to, { from: 13, term, ...fields }))!;
      await cluster.deliver({ ...message, preVote: isFlagged || undefined });
    },
    /** Disconnects store 1, the leader, and waits until store 2 has noticed the loss. */
    async loseLeader(): Promise<void> {
      isLeaderUp = false;
      connect();
      cluster.optimizations(2).failover?.disconnected(1);
      for (let i = 0; i < 30 && cluster.peer(2, REGION)!.status().leader !== 0; i++) await cluster.tick(2);
      await cluster.settle();
    },
  };
}

test('a new store asks an old one in its form and in the current term, and is elected with its help', async () => {
  const { term, log, loseLeader, flagged, send, status } = await mixedCluster();
  await send(MsgRequestVote, 12, { index: 0 });
  await loseLeader();
  expect(flagged()).toMatchObject({ msgType: MsgRequestVote, term, ...log });
  await send(MsgRequestVoteResponse, 12, { reject: true });
  expect(status(2)).toMatchObject({ role: 'follower', term });
  await send(MsgRequestVoteResponse, 12, {});
  await send(MsgRequestVoteResponse, 12, { term: term + 1 }, false);
  expect(status(2)).toMatchObject({ role: 'leader', term: term + 1 });
});

test('a store that never sends anything is asked in the old form too, but only after many requests', async () => {
  const { cluster, loseLeader, flagged } = await mixedCluster();
  await loseLeader();
  expect(flagged()).toBeUndefined();
  for (let i = 0; i < 30; i++) await cluster.tick(2);
  expect(flagged()).toMatchObject({ msgType: MsgRequestVote });
});

describe('among current stores', () => {
  async function currentCluster() {
    const cluster = await StoreCluster.started(3, { profile: 'production', preVote: true });
    const sent: RaftMessage[] = [];
    cluster.passes = (message) => sent.push(message) > 0;
    await cluster.elect(1);
    return { cluster, sent };
  }

  test('no pre-vote is sent in the old form, also not to a dead leader', async () => {
    const { cluster, sent } = await currentCluster();
    cluster.passes = (message) => sent.push(message) > 0 && without(1)(message);
    for (let i = 0; i < 100; i++) await cluster.tick();
    expect(cluster.leader(REGION)!.self.storeId).not.toBe(1);
    expect(sent.filter(({ preVote }) => preVote)).toEqual([]);
  });

  test("a follower that hears from its leader ignores a member's vote request", async () => {
    const { cluster, sent } = await currentCluster();
    const request = sent.findLast(
      ({ message, toPeer }) => message?.msgType === MsgRequestVote && toPeer!.storeId === 2,
    )!;
    const { term } = cluster.peer(2, REGION)!.status();
    await cluster.deliver({ ...request, message: { ...request.message!, term: term + 1 } });
    expect(cluster.peer(2, REGION)!.status()).toMatchObject({ term, leader: 11 });
  });
});

test('a new store learns the higher term of an old store from its answer', async () => {
  const { term, loseLeader, send, status } = await mixedCluster();
  await loseLeader();
  await send(MsgRequestVoteResponse, 12, { term: term + 3 });
  expect(status(2)).toMatchObject({ role: 'follower', term: term + 3 });
});

describe.each([true, false])('with lab5a: %s', (preVote) => {
  test('an old store gets a yes, even from a later term, if the leader is gone and its log is up to date', async () => {
    const { log, loseLeader, flagged, send, status } = await mixedCluster(preVote);
    await loseLeader();
    const { term } = status(2);
    await send(MsgRequestVote, 12, { ...log, index: log.index - 1 });
    expect(flagged()).toMatchObject({ msgType: MsgRequestVoteResponse, reject: true });
    await send(MsgRequestVote, 12, { ...log, term: 1 });
    expect(flagged()).toMatchObject({ msgType: MsgRequestVoteResponse, reject: false, term });
    expect(status(2).term).toBe(term);
  });

  test('an old store gets a no from a leader and from its follower', async () => {
    const { term, log, connect, flagged, send, status } = await mixedCluster(preVote);
    connect();
    for (const to of [11, 12]) {
      await send(MsgRequestVote, to, log);
      expect(flagged()).toMatchObject({ from: to, reject: true });
    }
    expect(status(1)).toMatchObject({ role: 'leader', term });
  });

  test('the leadership can be transferred to an old store', async () => {
    const { cluster, term, log, connect, flagged, send, status } = await mixedCluster(preVote);
    connect();
    const transferLeader = { peer: { id: 13, storeId: 3 } };
    await cluster.admin(REGION, { cmdType: AdminCmdType.TransferLeader, transferLeader });
    await send(MsgRequestVote, 11, log);
    expect(flagged()).toMatchObject({ reject: false, term });
    for (const to of [11, 12]) await send(MsgRequestVote, to, { ...log, term: term + 1 }, false);
    expect([status(1).vote, status(2).vote]).toEqual([13, 13]);
  });
});

test('a store without lab5a answers a pre-vote in the old form, even if it gets no copy in that form', async () => {
  const { term, log, loseLeader, flagged, send } = await mixedCluster(false);
  await loseLeader();
  await send(MessageType.MsgPreVote, 12, { ...log, term: term + 1 }, false);
  expect(flagged()).toMatchObject({ msgType: MsgRequestVoteResponse, reject: false });
});

test.each([2, 3])('a store with lab5a and one without elect store %i, which has the longer log', async (ahead) => {
  const cluster = await StoreCluster.started(3, { profile: 'production', preVote: true });
  cluster.configure({ preVote: false });
  await cluster.restart(3);
  await cluster.elect(1);
  cluster.passes = without(5 - ahead);
  await cluster.put(REGION, 'a', '1');
  cluster.passes = without(1);
  await cluster.until(() => cluster.leader(REGION)?.self.storeId === ahead, 100);
  expect((await cluster.put(REGION, 'b', '2')).header?.error).toBeUndefined();
});
