/**
 * Goal: the remaining members learn of a committed membership change, even if its leader is gone. Method: real stores.
 * The leader commits the change and disappears before the others hear of it. They are a majority of the new members,
 * but not of the old ones.
 */
import { adminCommand } from '#kit/store/command';
import { ConfChangeType, type Message, MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

import { changePeer, headerOf, putOf, without } from './testing/driven-cluster';
import { StoreCluster } from './testing/store-cluster';
import { sampleRegion } from './testing/sample-region';

const REGION = 7;

/** Stores 1 to `size` with a peer each: 11, 12, and so on. Store 1 leads. */
async function started(size: number): Promise<StoreCluster> {
  const peers = Array.from({ length: size }, (_, i) => ({ id: 11 + i, storeId: 1 + i }));
  const cluster = await StoreCluster.withLeader(size, { regions: [sampleRegion({ peers })] });
  await cluster.put(REGION, 'a', '1');
  for (let i = 0; i < 5; i++) await cluster.tick();
  return cluster;
}

/** Messages to and from these stores are lost. */
function withoutAll(storeIds: readonly number[]): (message: RaftMessage) => boolean {
  return (message) => storeIds.every((storeId) => without(storeId)(message));
}

/** The messages with which followers learn what is committed. */
function tellsCommit({ message }: RaftMessage): boolean {
  return message?.msgType === MessageType.MsgHeartbeat || message?.msgType === MessageType.MsgAppend;
}

/** Sends a command to the leader on store 1. The answer does not matter. */
async function propose(cluster: StoreCluster, ...args: Parameters<typeof adminCommand>): Promise<void> {
  cluster
    .store(1)
    .execute(adminCommand(...args))
    .catch(() => undefined);
  await cluster.settle();
}

function proposeRemoval(cluster: StoreCluster, storeId: number): Promise<void> {
  const peer = { id: 10 + storeId, storeId };
  return propose(cluster, headerOf(cluster.peer(1, REGION)!.region), changePeer(ConfChangeType.RemoveNode, peer));
}

/** Peer 12 is elected with its own removal in its log, commits it, and is gone. Its last heartbeats are lost. */
async function removesItself(cluster: StoreCluster, down: readonly number[]): Promise<void> {
  cluster.passes = ({ fromPeer, toPeer }) => fromPeer?.storeId === 1 && toPeer?.storeId === 2;
  await proposeRemoval(cluster, 2);
  cluster.passes = (message) =>
    withoutAll(down)(message) &&
    !(message.fromPeer?.storeId === 2 && tellsCommit(message) && cluster.peer(2, REGION) === undefined);
  cluster.peer(2, REGION)!.raft.campaign();
  await cluster.until(() => cluster.peer(2, REGION) === undefined);
}

/**
 * Expects that a working leader of `members` is elected. It waits for a higher term, because the old leader may still
 * believe that it leads although it is cut off.
 */
async function expectLeaderOf(cluster: StoreCluster, members: readonly number[]): Promise<void> {
  const { term } = cluster.leader(REGION)?.status() ?? { term: 0 };
  await cluster.until(() => (cluster.leader(REGION)?.status().term ?? 0) > term);
  expect(cluster.leader(REGION)!.region.peers.map(({ id }) => id)).toEqual(members);
  expect((await cluster.put(REGION, 'b', '2')).header?.error).toBeUndefined();
}

/** In each case, the stores that are up are exactly a majority after the removal. */
const GROUPS: [size: number, down: number[], members: number[]][] = [
  [2, [], [11]],
  [4, [1], [11, 13, 14]],
  [6, [1, 6], [11, 13, 14, 15, 16]],
];

test.each(GROUPS)(
  'of %d members, one commits its own removal and is gone: the others elect a leader',
  async (size, down, members) => {
    const cluster = await started(size);
    await removesItself(cluster, down);
    await expectLeaderOf(cluster, members);
  },
);

/** The leader on store 1 removes peer 12, which learns of it. No other member hears that the removal is committed. */
async function removesFollower(cluster: StoreCluster): Promise<void> {
  const index = cluster.peer(1, REGION)!.status().lastIndex + 1;
  cluster.passes = ({ message, toPeer }) => toPeer?.storeId === 1 || (message?.commit ?? 0) < index;
  await proposeRemoval(cluster, 2);
  expect(cluster.peer(1, REGION)!.region.peers.map(({ id }) => id)).not.toContain(12);
  cluster.passes = ({ fromPeer, toPeer }) =>
    [fromPeer, toPeer].every((peer) => peer?.storeId === 1 || peer?.storeId === 2);
  await cluster.until(() => cluster.peer(2, REGION) === undefined);
}

test.each(GROUPS.slice(1))(
  'of %d members, one is removed, and the leader crashes before it tells the others: they elect a new one',
  async (size, down, members) => {
    const cluster = await started(size);
    await removesFollower(cluster);
    cluster.passes = withoutAll(down);
    await expectLeaderOf(cluster, members);
  },
);

test.each([
  ['removed itself', (cluster: StoreCluster) => removesItself(cluster, [1])],
  ['was removed', removesFollower],
])(
  'the store of a peer that %s tells the others also after a crash, whatever the crash has left',
  async (_, removed) => {
    for (const lost of [0, 1, 2, 3]) {
      const cluster = await started(4);
      await removed(cluster);
      cluster.passes = without(1);
      await cluster.restart(2, cluster.disk(2).batches.length - lost);
      await expectLeaderOf(cluster, [11, 13, 14]);
    }
  },
);

test('an addition that only the new peer knows to be committed reaches a member with a longer log', async () => {
  const cluster = await StoreCluster.withLeader(3, {
    regions: [sampleRegion({ peers: [11, 12].map((id) => ({ id, storeId: id - 10 })) })],
  });
  await cluster.put(REGION, 'a', '1');
  const { region } = cluster.peer(1, REGION)!;
  const index = cluster.peer(1, REGION)!.status().lastIndex + 1;
  // Peer 12 gets the addition and a write after it, but does not hear that the addition is committed. Peer 13 gets a
  // snapshot with the addition.
  const passes: Record<number, (message: Message) => boolean> = {
    1: (message) => message.msgType !== MessageType.MsgAppendResponse || message.index <= index,
    2: ({ commit }) => commit < index,
    3: ({ entries }) => entries.length === 0,
  };
  cluster.passes = ({ message, toPeer }) => message !== undefined && passes[toPeer!.storeId]!(message);
  const adding = propose(cluster, headerOf(region), changePeer(ConfChangeType.AddNode, { id: 13, storeId: 3 }));
  void cluster.store(1).execute(putOf(region, 'b', '1'));
  await adding;
  await cluster.until(() => cluster.peer(3, REGION)?.region.peers.length === 3);
  const logs = [2, 3].map((storeId) => cluster.peer(storeId, REGION)!.status());
  expect(logs.map(({ lastIndex, members }) => [lastIndex, members.length])).toEqual([
    [index + 1, 2],
    [index, 3],
  ]);
  cluster.passes = without(1);
  await expectLeaderOf(cluster, [11, 12, 13]);
});

test.each([false, true])('a deposed leader cannot replace a learned commit (restart: %s)', async (restarts) => {
  const cluster = await started(5);
  const status = (storeId: number) => cluster.peer(storeId, REGION)!.status();
  const { term, lastIndex } = status(1);
  // Only the peers 11 and 12 get a removal, and a write that fills an append of its own.
  cluster.passes = withoutAll([3, 4, 5]);
  await proposeRemoval(cluster, 3);
  const write = putOf(cluster.peer(1, REGION)!.region, 'b', 'x'.repeat(1024 * 1024));
  cluster
    .store(1)
    .execute(write)
    .catch(() => undefined);
  await cluster.settle();
  // Peer 15 is elected, and has another entry at that index. Its append to peer 11 is delayed, and the others are lost.
  const delayed: RaftMessage[] = [];
  cluster.passes = (envelope) => {
    if (envelope.message?.msgType !== MessageType.MsgAppend) return withoutAll([1, 2])(envelope);
    if (envelope.fromPeer!.id === 15 && envelope.toPeer!.id === 11) delayed.push(envelope);
    return false;
  };
  await cluster.elect(5);
  // Peer 12 is elected in a later term, and commits its log. Peer 14 gets only the removal, and applies it.
  cluster.passes = (envelope) => {
    const hasLaterEntry = envelope.message?.entries.some(({ index }) => index > lastIndex + 1) === true;
    return without(1)(envelope) && !(envelope.toPeer!.id === 14 && status(4).lastIndex > lastIndex && hasLaterEntry);
  };
  while (status(4).applied === lastIndex) await cluster.tick(2);
  // Peer 11 campaigns in the term of peer 15. It gets the answer of store 4, but not the rejection of its vote.
  cluster.passes = (envelope) => withoutAll([2, 3, 5])(envelope) && (envelope.message?.term ?? 0) <= term + 1;
  while (status(1).term === term) await cluster.tick(1);
  expect(status(1)).toMatchObject({ term: term + 1, commit: lastIndex + 1 });

  expect(delayed[0]!.message!.entries).toMatchObject([{ index: lastIndex + 1, term: term + 1 }]);
  if (restarts) await cluster.restart(1);
  cluster.store(1).receive(delayed);
  await cluster.settle();
  expect(cluster.peer(1, REGION)!.raft.termAt(lastIndex + 1)).toBe(term);
  cluster.passes = without(2);
  await expectLeaderOf(cluster, [11, 12, 14, 15]);
});
