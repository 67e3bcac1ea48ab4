/**
 * Goal: a new peer is a learner before it votes, and replaces another peer in one change. Method: real stores, whose
 * network and time the test controls.
 */
import { confStateOf, isJoint, isLearner } from '#kit/store/roles';
import { type Peer as PeerId, PeerRole } from '#kit/wire/meta';
import { ConfChangeType, type Entry, EntryType, MessageType } from '#kit/wire/raft';
import { AdminCmdType, type AdminRequest } from '#kit/wire/raft-command';
import type { RaftMessage } from '#kit/wire/raft-server';

import { ALL, without } from '#cluster/store/testing/driven-cluster';
import { StoreCluster } from '#cluster/store/testing/store-cluster';

const JOINT = { jointConsensus: true };
const [OLD, NEW] = [
  { id: 13, storeId: 3 },
  { id: 14, storeId: 4 },
];

const learner = (peer: PeerId) => ({ changeType: ConfChangeType.AddLearnerNode, peer });
const voter = (peer: PeerId) => ({ changeType: ConfChangeType.AddNode, peer });

function changeRoles(...changes: (ReturnType<typeof learner> | undefined)[]): AdminRequest {
  return { cmdType: AdminCmdType.ChangePeerV2, changePeerV2: { changes: changes.map((change) => change!) } };
}

const rolesOn = (cluster: StoreCluster, storeId: number, regionId = 7) =>
  cluster.peer(storeId, regionId)!.region.peers.map(({ id, role = PeerRole.Voter }) => [id, role]);

/** Region 7 with a learner on store 4 that has the data. */
async function withLearner(): Promise<StoreCluster> {
  const cluster = await StoreCluster.started(4, JOINT);
  const leader = await cluster.elect(1);
  await cluster.put(7, 'a', '1');
  await cluster.admin(7, changeRoles(learner(NEW)));
  await cluster.until(() => !leader.isPending({ ...NEW, role: PeerRole.Learner }));
  return cluster;
}

const leaves = ({ entryType, data }: Entry): boolean => entryType === EntryType.EntryConfChangeV2 && data.length === 0;
/**
 * A network filter that drops messages with the entry that ends the joint configuration, so that the region stays in
 * it.
 */
const staysJoint = ({ message }: RaftMessage): boolean => message?.entries.some(leaves) !== true;

/** The region stays in the joint configuration in which peer 14 replaces peer 13. */
async function inJoint(): Promise<StoreCluster> {
  const cluster = await withLearner();
  cluster.passes = staysJoint;
  await cluster.admin(7, changeRoles(voter(NEW), learner(OLD)));
  await cluster.until(() => [1, 2, 3, 4].every((storeId) => isJoint(cluster.peer(storeId, 7)!.region)));
  return cluster;
}

const REPLACED = [
  [11, PeerRole.Voter],
  [12, PeerRole.Voter],
  [13, PeerRole.Learner],
  [14, PeerRole.Voter],
];

test('a new peer is a learner: it gets the data, and commits need nothing of it', async () => {
  const cluster = await withLearner();
  expect(await cluster.data(4)).toEqual(['default/a=1']);
  cluster.passes = without(4);
  expect((await cluster.put(7, 'b', '1')).header?.error).toBeUndefined();
  cluster.passes = (message) => without(1)(message) && without(2)(message);
  await cluster.until(() => cluster.peer(1, 7)!.status().role !== 'leader');
  for (let i = 0; i < 100; i++) await cluster.tick();
  // Stores 3 and 4 are two of four members, but only one of three voters.
  expect(cluster.leader(7)).toBeUndefined();
});

test('a learner without the data does not become a voter', async () => {
  const cluster = await StoreCluster.started(4, JOINT);
  const leader = await cluster.elect(1);
  await cluster.put(7, 'a', '1');
  cluster.passes = ({ message }) => message?.msgType !== MessageType.MsgSnapshot;
  await cluster.admin(7, changeRoles(learner(NEW)));
  const promote = async () => (await cluster.admin(7, changeRoles(voter(NEW), learner(OLD)))).header?.error?.message;
  expect(await promote()).toBe('peer 14 does not have the data of region 7 yet');
  cluster.passes = ALL;
  await cluster.until(() => !leader.isPending({ ...NEW, role: PeerRole.Learner }));
  expect(await promote()).toBeUndefined();
});

test('a learner that is far behind is pending, until it has what the leader had an election timeout ago', async () => {
  const cluster = await withLearner();
  const isPending = (): boolean => cluster.leader(7)!.isPending({ ...NEW, role: PeerRole.Learner });
  cluster.passes = without(4);
  await cluster.put(7, 'b', '1');
  expect(isPending()).toBe(false);
  for (let i = 0; i < 25; i++) await cluster.tick();
  expect(isPending()).toBe(true);
  cluster.passes = ALL;
  await cluster.until(() => !isPending());
});

test('one change makes the learner a voter and the old peer a learner, which is then removed', async () => {
  const cluster = await withLearner();
  expect((await cluster.admin(7, changeRoles(voter(NEW), learner(OLD)))).header?.error).toBeUndefined();
  await cluster.until(() => [1, 2, 3, 4].every((storeId) => !isJoint(cluster.peer(storeId, 7)!.region)));
  for (const storeId of [1, 2, 3, 4]) {
    expect(rolesOn(cluster, storeId)).toEqual(REPLACED);
    expect(cluster.peer(storeId, 7)!.inspect().confState).toMatchObject({
      voters: [11, 12, 14],
      learners: [13],
      votersOutgoing: [],
    });
  }
  await cluster.remove(7, OLD);
  await cluster.until(() => cluster.peer(3, 7) === undefined);
  expect(await cluster.data(3)).toEqual([]);
  expect(cluster.leader(7)!.region.regionEpoch).toEqual({ version: 1, confVer: 5 });
});

test.each([1, 2, 3, 4])(
  'if store %i is lost in the joint configuration, the others leave it and continue',
  async (lost) => {
    const cluster = await inJoint();
    const others = [1, 2, 3, 4].filter((storeId) => storeId !== lost);
    cluster.passes = without(lost);
    await cluster.until(() => others.every((storeId) => !isJoint(cluster.peer(storeId, 7)!.region)));
    for (const storeId of others) expect(rolesOn(cluster, storeId)).toEqual(REPLACED);
    await cluster.until(
      () => others.includes(cluster.leader(7)?.self.storeId ?? 0) && cluster.leader(7)!.status().term > 0,
    );
    expect((await cluster.put(7, 'b', '1')).header?.error).toBeUndefined();
  },
);

test('stores that restart in the joint configuration still need both majorities, and leave it', async () => {
  const cluster = await inJoint();
  for (const storeId of [1, 2, 3, 4]) await cluster.restart(storeId);
  expect(cluster.peer(2, 7)!.inspect().confState).toEqual(confStateOf(cluster.peer(2, 7)!.region).v2);
  cluster.passes = (message) => without(1)(message) && without(2)(message);
  for (let i = 0; i < 100; i++) await cluster.tick();
  expect(cluster.leader(7)).toBeUndefined();
  cluster.passes = ALL;
  await cluster.until(() => [1, 2, 3, 4].every((storeId) => !isJoint(cluster.peer(storeId, 7)!.region)));
  for (const storeId of [1, 2, 3, 4]) expect(rolesOn(cluster, storeId)).toEqual(REPLACED);
});

test('both halves of a split have the roles, in memory and on the disk', async () => {
  const cluster = await withLearner();
  await cluster.split(7, 'm', 8);
  await cluster.until(() => [1, 2, 3, 4].every((storeId) => (cluster.peer(storeId, 8)?.region.peers.length ?? 0) > 0));
  const expectRoles = (): void => {
    for (const storeId of [1, 2, 3, 4])
      for (const regionId of [7, 8]) {
        const { region, raft } = cluster.peer(storeId, regionId)!;
        expect(region.peers.filter(isLearner).map((peer) => peer.storeId)).toEqual([4]);
        expect(raft.inspect().confState).toEqual(confStateOf(region).v2);
      }
  };
  expectRoles();
  for (const storeId of [1, 2, 3, 4]) await cluster.restart(storeId);
  expectRoles();
});

test('a region keeps the role of a learner while another peer is removed', async () => {
  const cluster = await withLearner();
  await cluster.remove(7, { id: 12, storeId: 2 });
  expect(rolesOn(cluster, 1)).toEqual([
    [11, PeerRole.Voter],
    [13, PeerRole.Voter],
    [14, PeerRole.Learner],
  ]);
});

test('stores get learners after a restart with lab5c, and apply the single-peer changes in their logs', async () => {
  const cluster = await StoreCluster.withLeader(4, { jointConsensus: false });
  await cluster.put(7, 'a', '1');
  cluster.passes = without(3);
  await cluster.remove(7, { id: 12, storeId: 2 });
  cluster.configure(JOINT);
  for (const storeId of [1, 2, 3, 4]) await cluster.restart(storeId);
  cluster.passes = ALL;
  await cluster.elect(1);
  await cluster.until(() => cluster.peer(3, 7)!.region.peers.length === 2);
  expect(cluster.peer(3, 7)!.inspect().confState.voters).toEqual([11, 13]);
  expect((await cluster.admin(7, changeRoles(learner(NEW)))).header?.error).toBeUndefined();
});

test('a region of a released cluster, whose log starts with entry 1, gets a learner with all data', async () => {
  const cluster = await StoreCluster.withLeader(4, { changesRegions: false });
  await cluster.put(7, 'a', '1');
  cluster.configure({ ...JOINT, changesRegions: true });
  for (const storeId of [1, 2, 3, 4]) await cluster.restart(storeId);
  const leader = await cluster.elect(1);
  await cluster.admin(7, changeRoles(learner(NEW)));
  await cluster.until(() => !leader.isPending({ ...NEW, role: PeerRole.Learner }));
  expect(await cluster.data(4)).toEqual(['default/a=1']);
});

test('without lab5c, a store with a learner does not start, and says why; nothing is changed', async () => {
  const cluster = await withLearner();
  cluster.configure({ jointConsensus: false });
  await expect(cluster.restart(2)).rejects.toThrow(
    /^region 7 has a learner, or is changing several peers at once: this needs the code of lab5c/,
  );
  cluster.configure(JOINT);
  await cluster.restart(2);
  expect(rolesOn(cluster, 2)).toContainEqual([14, PeerRole.Learner]);
});

test('a change that is not possible is refused, and nothing changes', async () => {
  const cluster = await withLearner();
  const region = cluster.leader(7)!.region;
  const refusalOf = async (request: AdminRequest) => (await cluster.admin(7, request)).header?.error?.message;
  const messages = [
    changeRoles(),
    changeRoles(voter(NEW), learner(NEW)),
    changeRoles({ changeType: ConfChangeType.RemoveNode, peer: OLD }),
    changeRoles(learner({ id: 15, storeId: 3 })),
    changeRoles(learner(NEW)),
    changeRoles(voter(OLD)),
    changeRoles(voter({ id: 15, storeId: 5 })),
    changeRoles(learner({ id: 15, storeId: 5 }), learner({ id: 16, storeId: 6 })),
    changeRoles(...[11, 12, 13].map((id) => learner({ id, storeId: id - 10 }))),
  ].map(refusalOf);
  expect(await Promise.all(messages)).toEqual([
    'region 7 leaves a joint configuration by itself',
    'each peer can have only one change at a time',
    'a peer is removed with the command ChangePeer',
    'store 3 already has peer 13 of region 7: remove that peer first',
    'peer 14 is already a learner',
    'peer 13 votes already',
    'peer 15 must be a learner of region 7 before it can vote',
    'learners are added one at a time',
    expect.stringContaining('nobody would vote'),
  ]);
  expect(cluster.leader(7)!.region).toBe(region);
});
