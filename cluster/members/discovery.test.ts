/** Goal: a client finds a scheduler that it has never heard of. Method: fake stores, and a virtual clock. */
import { RequestRefused } from '#cluster/client/request-refused';
import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { Unavailable } from '#kit/unavailable';
import { StoreState } from '#kit/wire/meta';
import { GetMembersResponse } from '#kit/wire/scheduler';

import { Discovery, type DiscoveryOptions } from './discovery';
import { StoreDirectory } from './store-directory';

const SCHEDULER = 9;
const OF_OTHER_CLUSTER = 5;

const addressesOf = (...ids: number[]) => new Map(ids.map((id) => [id, `host-${id}:1`]));
const entriesOf = (ids: readonly number[]) => new StoreDirectory(addressesOf(...ids)).entries();

/** @param knows the stores that each running store knows. The client begins with store 1 */
function clientOf(knows: Record<number, number[]>, options: Partial<DiscoveryOptions> = {}) {
  const clock = new VirtualClock();
  const directory = new StoreDirectory(addressesOf(1));
  const call = async (storeId: number, method: string): Promise<object> => {
    const known = knows[storeId];
    if (known !== undefined && method === 'getMembers')
      return GetMembersResponse.create({ knownStores: { stores: entriesOf(known) } });
    if (storeId === OF_OTHER_CLUSTER) throw new RequestRefused('this is another cluster');
    if (storeId !== SCHEDULER) throw new Unavailable('not the scheduler');
    return { id: 42, stores: [{ id: 1, address: 'host-1:1', state: StoreState.Tombstone }, ...entriesOf([9, 10])] };
  };
  const discovery = new Discovery({ directory, call, runtime: clock }, { clusterId: 1, ...options });
  const allocate = async () => (await clock.run(discovery.search.calls.allocID({ header: undefined }))).id;
  return { discovery, directory, clock, allocate };
}

test('stores that are not the scheduler lead a client to it', async () => {
  expect(await clientOf({ 1: [1, 4], 4: [4, 9], 9: [9] }).allocate()).toBe(42);
});

test('a client reads its seeds again when all stores that it knows are gone', async () => {
  expect(await clientOf({ 4: [4, 9], 9: [9] }, { seeds: async () => addressesOf(4) }).allocate()).toBe(42);
});

test('a store whose address another cluster has reused is passed over', async () => {
  expect(await clientOf({ 1: [1, OF_OTHER_CLUSTER, 9], 9: [9] }).allocate()).toBe(42);
});

test('a store is found without a scheduler, if another store knows it', async () => {
  const { directory, clock } = clientOf({ 1: [1, 4] });
  expect(await clock.run(directory.find(4))).toBe('host-4:1');
});

test('an idle client learns of new stores, and forgets removed ones', async () => {
  const { discovery, directory, clock } = clientOf({ 1: [1, 9], 9: [9] });
  discovery.search.prefer({ storeId: SCHEDULER });
  await clock.run(discovery.refresh());
  expect(directory.ids()).toEqual([9, 10]);
});
