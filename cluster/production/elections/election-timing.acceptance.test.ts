import { makeMessage } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';
import { AdminCmdType, type AdminRequest } from '#kit/wire/raft-command';
import type { RaftMessage } from '#kit/wire/raft-server';

import { ALL, without } from '#cluster/store/testing/driven-cluster';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';

const REGION = 7;

const started = (): Promise<SteppedStores> => SteppedStores.started(3, { preVote: true });
const withLeader = (config = {}): Promise<SteppedStores> => SteppedStores.withLeader(3, { preVote: true, ...config });

const transferTo = (id: number): AdminRequest => ({
  cmdType: AdminCmdType.TransferLeader,
  transferLeader: { peer: { id, storeId: id - 10 } },
});

const termOf = (cluster: SteppedStores, storeId: number): number => cluster.peer(storeId, REGION)!.status().term;

const leads = (cluster: SteppedStores, storeId: number): boolean =>
  cluster.peer(storeId, REGION)!.status().role === 'leader';

test('a new cluster elects a leader', async () => {
  const cluster = await started();
  await cluster.until(() => cluster.leader(REGION) !== undefined, 60);
  await cluster.put(REGION, 'a', '1');
});

test('a store that was cut off does not end the term of the leader', async () => {
  const cluster = await withLeader();
  const term = termOf(cluster, 1);
  cluster.passes = without(3);
  await cluster.ticks(100);
  cluster.passes = ALL;
  await cluster.ticks(50);
  expect([1, 2, 3].map((storeId) => termOf(cluster, storeId))).toEqual([term, term, term]);
  expect(leads(cluster, 1)).toBe(true);
});

test('a store that restarts and does not hear the leader yet does not end its term', async () => {
  const cluster = await withLeader();
  const term = termOf(cluster, 1);
  await cluster.restart(3);
  // Store 3 can send, but the leader has not reconnected to it yet.
  cluster.passes = ({ fromPeer, toPeer }: RaftMessage) => !(fromPeer!.storeId === 1 && toPeer!.storeId === 3);
  await cluster.ticks(60);
  expect(termOf(cluster, 1)).toBe(term);
  expect(leads(cluster, 1)).toBe(true);
});

test('without its leader, a region has a new one after one election timeout, whichever store asks first', async () => {
  for (const isBehind of [2, 3]) {
    const cluster = await withLeader();
    await cluster.ticks(5);
    cluster.passes = without(isBehind);
    await cluster.put(REGION, 'a', '1');
    cluster.passes = without(1);
    const term = termOf(cluster, 1);
    const ahead = 5 - isBehind;
    await cluster.until(() => leads(cluster, ahead), 22);
    expect(termOf(cluster, ahead)).toBe(term + 1);
  }
});

test('a region that hibernates has a new leader sooner than after two election timeouts', async () => {
  const cluster = await withLeader({ hibernateTicks: 6 });
  await cluster.put(REGION, 'a', '1');
  await cluster.ticks(40);
  cluster.passes = without(1);
  await cluster.until(() => [2, 3].some((storeId) => leads(cluster, storeId)), 17);
});

test.each([2, 3])(
  'a hibernating follower helps store %i at once, which has noticed the silence first',
  async (first) => {
    const cluster = await withLeader({ hibernateTicks: 6 });
    await cluster.put(REGION, 'a', '1');
    await cluster.ticks(40);
    cluster.passes = without(1);
    await cluster.ticks(2, first);
    await cluster.until(() => [2, 3].some((storeId) => leads(cluster, storeId)), 13);
  },
);

test('a peer whose term is behind that of the others can still be elected', async () => {
  const cluster = await withLeader();
  cluster.passes = () => false;
  const term = termOf(cluster, 3) + 2;
  cluster.peer(3, REGION)!.raft.step(makeMessage(MessageType.MsgPreVoteResp, 13, { from: 12, term, reject: true }));
  await cluster.ticks(1);
  cluster.passes = without(1);
  await cluster.until(() => [2, 3].some((storeId) => leads(cluster, storeId)), 60);
});

test('a candidate that nobody has refused waits for votes that take long', async () => {
  const cluster = await withLeader({ electionTicks: 20 });
  const late: RaftMessage[] = [];
  const isVote = ({ message }: RaftMessage) => message?.msgType === MessageType.MsgRequestVoteResponse;
  cluster.passes = (message) => without(1)(message) && !(isVote(message) && late.push(message) > 0);
  await cluster.until(() => late.length > 0, 50);
  await cluster.ticks(18);
  cluster.passes = without(1);
  await cluster.deliver(late[0]!);
  expect([2, 3].some((storeId) => leads(cluster, storeId))).toBe(true);
});

test('a heartbeat that is handled after the election timeout, and before the answers, keeps the leader', async () => {
  const cluster = await withLeader();
  const term = termOf(cluster, 1);
  const answers: RaftMessage[] = [];
  const isAnswer = ({ message }: RaftMessage) => message?.msgType === MessageType.MsgPreVoteResp;
  cluster.passes = (message) => !(isAnswer(message) && answers.push(message) > 0) && without(1)(message);
  await cluster.until(() => answers.some(({ message }) => !message!.reject), 30);
  cluster.passes = ALL;
  const { toPeer, fromPeer } = answers.find(({ message }) => !message!.reject)!;
  const heartbeat = { ...answers[0]!, fromPeer: { id: 11, storeId: 1 }, toPeer };
  await cluster.deliver(
    { ...heartbeat, message: makeMessage(MessageType.MsgHeartbeat, toPeer!.id, { from: 11, term }) },
    ...answers,
  );
  expect([toPeer, fromPeer].map((peer) => termOf(cluster, peer!.storeId))).toEqual([term, term]);
});

test('the leadership can be transferred', async () => {
  const cluster = await withLeader();
  await cluster.admin(REGION, transferTo(12));
  await cluster.until(() => leads(cluster, 2), 2);
});

test('an order to take over that arrives late costs one election, and no write', async () => {
  const cluster = await withLeader();
  const late: RaftMessage[] = [];
  cluster.passes = (message) => message.message?.msgType !== MessageType.MsgTimeoutNow || late.push(message) === 0;
  await cluster.admin(REGION, transferTo(12));
  await cluster.ticks(12);
  expect(late).toHaveLength(1);
  cluster.passes = without(2);
  await cluster.put(REGION, 'a', '1');
  cluster.passes = ALL;
  await cluster.deliver(...late);
  await cluster.until(() => cluster.leader(REGION) !== undefined, 12);
  await cluster.ticks(4);
  expect(await cluster.data(2)).toEqual(['default/a=1']);
});

test.each([2, 3])(
  'after a closed connection, the first election succeeds, if store %i notices it first',
  async (first) => {
    const cluster = await withLeader();
    const term = termOf(cluster, 1);
    cluster.passes = without(1);
    for (const storeId of [first, 5 - first]) cluster.optimizations(storeId).failover!.disconnected(1);
    await cluster.settle();
    await cluster.settle();
    expect([2, 3].filter((storeId) => leads(cluster, storeId)).map((id) => termOf(cluster, id))).toEqual([term + 1]);
  },
);

test('two peers whose election timeouts elapse together do not split the vote', async () => {
  const cluster = await withLeader();
  const term = termOf(cluster, 1);
  const held: RaftMessage[] = [];
  cluster.passes = (message) => without(1)(message) && held.push(message) === 0;
  const askers = (): Set<number> => new Set(held.map(({ fromPeer }) => fromPeer!.storeId));
  await cluster.until(() => askers().size === 2, 20);
  cluster.passes = without(1);
  await cluster.deliver(...held);
  expect(cluster.peer(3, REGION)!.status()).toMatchObject({ role: 'leader', term: term + 1 });
});

test('a better candidate that receives nothing does not keep the others from electing a leader', async () => {
  const cluster = await started();
  cluster.passes = ({ toPeer }) => toPeer!.storeId !== 3;
  cluster.peer(3, REGION)!.raft.campaign();
  await cluster.until(() => cluster.leader(REGION) !== undefined, 60);
  expect(leads(cluster, 3)).toBe(false);
});

test('a pre-vote that was ignored is repeated after a heartbeat interval', async () => {
  const cluster = await withLeader();
  cluster.passes = without(3);
  await cluster.put(REGION, 'a', '1');
  cluster.passes = without(1);
  cluster.optimizations(2).failover!.disconnected(1);
  await cluster.ticks(1);
  cluster.optimizations(3).failover!.disconnected(1);
  await cluster.ticks(2);
  expect(leads(cluster, 2)).toBe(true);
});

test('without PreVote, a closed connection changes nothing, and the election timeout elects a leader', async () => {
  const cluster = await withLeader({ profile: 'production', preVote: false });
  const term = termOf(cluster, 1);
  cluster.passes = without(1);
  for (const storeId of [2, 3]) cluster.optimizations(storeId).failover?.disconnected(1);
  await cluster.ticks(2);
  expect([2, 3].map((storeId) => termOf(cluster, storeId))).toEqual([term, term]);
  await cluster.until(() => [2, 3].some((storeId) => leads(cluster, storeId)), 60);
});

test('the only member of a region elects itself', async () => {
  const cluster = await SteppedStores.started(1, {
    preVote: true,
    regions: [
      {
        id: REGION,
        startKey: new Uint8Array(),
        endKey: new Uint8Array(),
        regionEpoch: { confVer: 1, version: 1 },
        peers: [{ id: 11, storeId: 1 }],
      },
    ],
  });
  await cluster.until(() => leads(cluster, 1), 25);
});

test('a candidate whose requests for votes were lost wins that same election', async () => {
  const cluster = await started();
  cluster.passes = ({ message }) => message?.msgType !== MessageType.MsgRequestVote;
  while (cluster.peer(1, REGION)!.status().role !== 'candidate') await cluster.tick(1);
  const term = termOf(cluster, 1);
  cluster.passes = ALL;
  await cluster.ticks(3, 1);
  expect([leads(cluster, 1), termOf(cluster, 1)]).toEqual([true, term]);
});
