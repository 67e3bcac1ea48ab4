import { MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

import { ALL, without } from '#cluster/store/testing/driven-cluster';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';

const REGION = 7;
const IDLE_TICKS = 6;

/**
 * Three stores; the leader of the region is on store 1, and the region hibernates. Counts the messages from then on.
 */
async function hibernating(
  config: { hibernateTicksMax?: number } = {},
): Promise<{ cluster: SteppedStores; sent: RaftMessage[] }> {
  const cluster = await SteppedStores.withLeader(3, { profile: 'production', hibernateTicks: IDLE_TICKS, ...config });
  await cluster.put(REGION, 'a', '1');
  await cluster.ticks(30);
  const sent: RaftMessage[] = [];
  cluster.passes = (message) => sent.push(message) > 0;
  return { cluster, sent };
}

const raftMessages = (sent: readonly RaftMessage[]): RaftMessage[] =>
  sent.filter(({ message }) => message !== undefined);

function termOf(cluster: SteppedStores): number {
  return cluster.leader(REGION)!.status().term;
}

test('an idle region sends no messages, and its stores tell each other only that they are alive', async () => {
  const { cluster, sent } = await hibernating();
  const term = termOf(cluster);
  await cluster.ticks(100);
  expect(raftMessages(sent)).toEqual([]);
  // Only keep-alive messages are sent: the leader's store sends one to each of the two other stores every two ticks.
  expect(sent.length).toBe(100);
  expect(sent.every(({ regionId }) => regionId === 0)).toBe(true);
  expect(termOf(cluster)).toBe(term);
});

test('a subscription that nobody polls is dropped after a minute, although its region hibernates', async () => {
  const { cluster } = await hibernating();
  const subscription = cluster.leader(REGION)!.subscribeToWrites();
  await cluster.ticks(1_200);
  expect(subscription.isLost).toBe(false);
  await cluster.ticks(1);
  expect(subscription.isLost).toBe(true);
});

test('hibernateTicks 0 means never', async () => {
  const cluster = await SteppedStores.withLeader(3, { profile: 'production', hibernateTicks: 0 });
  await cluster.ticks(100);
  const sent: RaftMessage[] = [];
  cluster.passes = (message) => sent.push(message) > 0;
  await cluster.ticks(20);
  expect(raftMessages(sent).length).toBeGreaterThan(0);
});

test('a request wakes the region, which hibernates again with the same leader', async () => {
  const { cluster, sent } = await hibernating();
  const term = termOf(cluster);
  await cluster.put(REGION, 'b', '2');
  expect(raftMessages(sent).length).toBeGreaterThan(0);
  await cluster.ticks(30);
  sent.length = 0;
  await cluster.ticks(50);
  expect(raftMessages(sent)).toEqual([]);
  expect(termOf(cluster)).toBe(term);
  for (const storeId of [1, 2, 3]) expect(await cluster.data(storeId)).toEqual(['default/a=1', 'default/b=2']);
});

test('followers elect a leader if the store of theirs is silent', async () => {
  const { cluster } = await hibernating();
  cluster.passes = without(1);
  await cluster.until(() => [2, 3].some((storeId) => cluster.peer(storeId, REGION)!.status().role === 'leader'), 100);
});

test('a store that restarts wakes the leader, and does not depose it', async () => {
  const { cluster } = await hibernating();
  const term = termOf(cluster);
  await cluster.restart(3);
  await cluster.ticks(60);
  expect(termOf(cluster)).toBe(term);
  expect(cluster.leader(REGION)!.self.storeId).toBe(1);
});

test('a leader does not hibernate while a member does not, even if a message was lost', async () => {
  const cluster = await SteppedStores.withLeader(3, { profile: 'production', hibernateTicks: IDLE_TICKS });
  const term = termOf(cluster);
  let lost = 0;
  const isMarked = ({ hibernates, toPeer }: RaftMessage): boolean => hibernates === true && toPeer?.storeId === 3;
  cluster.passes = (message) => !(isMarked(message) && lost++ === 0);
  await cluster.ticks(60);
  expect(lost).toBeGreaterThan(1);
  expect(termOf(cluster)).toBe(term);
});

test('a region with a store that is down does not hibernate', async () => {
  const cluster = await SteppedStores.withLeader(3, { profile: 'production', hibernateTicks: IDLE_TICKS });
  cluster.passes = without(3);
  await cluster.ticks(60, 1, 2);
  const sent: RaftMessage[] = [];
  cluster.passes = (message) => sent.push(message) > 0 && without(3)(message);
  await cluster.ticks(10, 1, 2);
  expect(sent.some(({ message }) => message?.msgType === MessageType.MsgHeartbeat)).toBe(true);
});

test('a follower that slept through its removal asks after hibernateTicksMax', async () => {
  const { cluster } = await hibernating({ hibernateTicksMax: 50 });
  cluster.passes = without(3);
  await cluster.remove(REGION, { id: 13, storeId: 3 });
  cluster.passes = ALL;
  // Fake the keep-alive messages that store 1 would send if it led other hibernating regions.
  const keys = { startKey: new Uint8Array(0), endKey: new Uint8Array(0) };
  const alive = {
    regionId: 0,
    fromPeer: { id: 0, storeId: 1 },
    toPeer: { id: 0, storeId: 3 },
    isTombstone: false,
    ...keys,
  };
  const tick = async (): Promise<void> => {
    await cluster.tick();
    cluster.store(3).receive([alive]);
  };
  for (let i = 0; i < 20; i++) await tick();
  expect(cluster.peer(3, REGION)).toBeDefined();
  for (let i = 0; i < 130; i++) await tick();
  expect(cluster.peer(3, REGION)).toBeUndefined();
});

test('a leader that slept through its removal wakes, and deletes its replica', async () => {
  const { cluster } = await hibernating({ hibernateTicksMax: 50 });
  cluster.passes = without(1);
  await cluster.until(() => cluster.leader(REGION)!.self.storeId !== 1);
  await cluster.remove(REGION, { id: 11, storeId: 1 });
  cluster.passes = ALL;
  expect(cluster.peer(1, REGION)!.status().role).toBe('leader');
  await cluster.ticks(150);
  expect(cluster.peer(1, REGION)).toBeUndefined();
  expect(await cluster.data(1)).toEqual([]);
});

test('a leader that has followers never wakes by itself, because one of them wakes it first', async () => {
  const { cluster, sent } = await hibernating({ hibernateTicksMax: 50 });
  const firstOfRegion = () => sent.find(({ regionId }) => regionId === REGION);
  for (let check = 0; check < 8; check++) {
    await cluster.until(() => firstOfRegion() !== undefined);
    expect(firstOfRegion()!.fromPeer!.storeId).not.toBe(1);
    await cluster.until(() => [1, 2, 3].every((storeId) => cluster.optimizations(storeId).hibernation!.isIdle));
    sent.length = 0;
  }
});

test('keep-alive messages accompany other messages to a store, and continue when those end', async () => {
  const { cluster, sent } = await hibernating();
  const sentTo2 = (): number => sent.filter(({ toPeer }) => toPeer!.storeId === 2).length;
  sent.length = 0;
  for (let i = 0; i < 10; i++) {
    cluster.optimizations(1).hibernation!.piggyback(2);
    await cluster.ticks(3);
  }
  expect(sentTo2()).toBe(10);
  await cluster.ticks(20);
  expect(sentTo2()).toBe(20);
});
