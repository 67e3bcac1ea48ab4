import { MemEngine } from '#kit/engines/mem-engine';
import { StoreState } from '#kit/wire/meta';
import { EntryType } from '#kit/wire/raft';
import { RaftMessage } from '#kit/wire/raft-server';
import { GetMembersRequest, RegionHeartbeatResponse } from '#kit/wire/scheduler';

import { Membership } from './membership';
import { StoreDirectory } from './store-directory';

const addressOf = (id: number): string => `10.0.0.${id}:20160`;

async function start(seeds: readonly number[], disk?: MemEngine) {
  const engine = disk ?? new MemEngine();
  if (disk === undefined) await engine.open();
  const directory = new StoreDirectory(new Map(seeds.map((id) => [id, addressOf(id)])));
  const failed = (error: unknown): never => {
    throw error;
  };
  const membership = new Membership({ discovery: { directory, scheduler: 2 }, engine, failed, clusterId: 7 });
  await membership.start();
  return { membership, directory, engine };
}

/** The stores that a store without seeds would know if it restarted now. */
async function savedOn(engine: MemEngine): Promise<number[]> {
  return (await start([], engine)).directory.ids();
}

test.each(['an entry', 'a snapshot'])('a store that learns of a peer from %s has saved its address', async (kind) => {
  const [leader, follower] = [await start([1, 2, 3]), await start([1, 2])];
  const saved = await new Promise((resolve) => {
    const send = (sent: RaftMessage): void =>
      follower.membership.receive([sent], () => resolve(savedOn(follower.engine)));
    const transport = leader.membership.carry({ send, sendSnapshot: async (sent) => send(sent) });
    const change = RaftMessage.create({ message: { entries: [{ entryType: EntryType.EntryConfChange }] } });
    if (kind === 'an entry') transport.send(change);
    else void transport.sendSnapshot(RaftMessage.create(), (async function* () {})());
  });
  expect(saved).toEqual([1, 2, 3]);
});

test('a leader adds a peer only after it has saved the address of its store', async () => {
  const { membership, directory, engine } = await start([1]);
  const order = RegionHeartbeatResponse.create({ changePeer: { peer: { id: 9, storeId: 4 } } });
  expect(await membership.admits(order)).toBe(false);
  directory.lookUp = async (id) => directory.hear(id, addressOf(id));
  expect(await membership.admits(order)).toBe(true);
  expect(await savedOn(engine)).toEqual([1, 4]);
});

test('a removed store stays forgotten despite stale seeds, and a later store keeps the same address', async () => {
  const { membership, directory, engine } = await start([1, 2]);
  directory.hear(5, addressOf(2));
  directory.learn([{ id: 2, address: addressOf(2), state: StoreState.Tombstone }]);
  await membership.stop();
  const restarted = (await start([1, 2], engine)).directory;
  restarted.hear(2, addressOf(2));
  expect(restarted.ids().map((id) => [id, restarted.get(id)])).toEqual([
    [1, addressOf(1)],
    [5, addressOf(2)],
  ]);
});

test('a client that knows one store learns the id of the cluster, the members, the leader and all stores', async () => {
  const { membership } = await start([1, 2, 4]);
  const peers = [
    { id: 1, storeId: 1 },
    { id: 1007, storeId: 4 },
  ];
  const response = membership.getMembers(GetMembersRequest.create(), { peers, leader: 1007 });
  expect(response.header).toEqual({ clusterId: 7 });
  expect(response.members.map(({ name, memberId, clientUrls }) => [name, memberId, clientUrls])).toEqual([
    ['store-1', 1, ['http://10.0.0.1:20160']],
    ['store-4', 1007, ['http://10.0.0.4:20160']],
  ]);
  expect(response.leader).toEqual(response.members[1]);
  expect(response.knownStores!.stores.map(({ id }) => id)).toEqual([1, 2, 4]);
});

test('a store that is no member names the stores that it knows, the one that asks, and the scheduler', async () => {
  const { membership } = await start([1, 2]);
  const request = GetMembersRequest.create({ sender: { id: 3, address: addressOf(3) } });
  const { members, leader } = membership.getMembers(request, undefined);
  expect([...members, leader!].map(({ name }) => name)).toEqual(['store-1', 'store-2', 'store-3', 'store-2']);
});
