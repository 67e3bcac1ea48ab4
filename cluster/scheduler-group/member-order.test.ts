/**
 * Goal: whichever stores fail or leave, the scheduler's replicas end up on healthy stores. Method: execute the orders
 * of `memberOrder` until there are no more.
 */
import { StoreTable } from '#cluster/scheduler/store-table';
import type { RegionInfo } from '#kit/scheduler/region-info';
import { isJoint, isLearner, withChangedRoles } from '#kit/store/roles';
import { StoreState } from '#kit/wire/meta';
import { ConfChangeType } from '#kit/wire/raft';

import { groupRegion } from './group-region';
import { memberOrder } from './member-order';

const { Up, Offline, Tombstone } = StoreState;

function tableOf(states: Readonly<Record<number, StoreState>>, jointConsensus = false, layout = ''): StoreTable {
  const addressOf = (id: string) => `${layout[Number(id) - 1] ?? 'a'}:${id}`;
  const stores = Object.entries(states).map(([id, state]) => ({
    id: Number(id),
    address: addressOf(id),
    state,
    jointConsensus,
  }));
  return new StoreTable(stores, 1_000, () => 0);
}

interface End {
  readonly stores: readonly number[];
  /** The number of voters after each change. */
  readonly sizes: readonly number[];
}

/**
 * Executes orders until there are no more.
 * @param founders the stores of the initial members. The first one is the leader
 * @param layout one letter per store: its machine
 */
async function follow(
  founders: readonly number[],
  states: Readonly<Record<number, StoreState>>,
  hasLearners = false,
  layout = '',
): Promise<End> {
  const region = groupRegion(founders);
  let info: RegionInfo = { region, leader: region.peers[0]!, term: 1, pendingPeers: [], approximateSize: 1 };
  const sizes = [founders.length];
  const stores = tableOf(states, hasLearners, layout);
  for (let nextId = 1_000; ; nextId++) {
    expect(nextId).toBeLessThan(1_020);
    const { changePeer, changePeerV2, transferLeader } = await memberOrder(info, stores, () => Promise.resolve(nextId));
    if (changePeerV2 !== undefined) {
      const changed = withChangedRoles(info.region, changePeerV2);
      info = { ...info, region: isJoint(changed) ? withChangedRoles(changed, { changes: [] }) : changed };
      sizes.push(info.region.peers.filter((peer) => !isLearner(peer)).length);
      continue;
    }
    if (transferLeader !== undefined) info = { ...info, leader: transferLeader.peer! };
    if (changePeer === undefined && transferLeader === undefined) break;
    if (changePeer === undefined) continue;
    const peer = changePeer.peer!;
    expect(peer.id).not.toBe(info.leader.id);
    const others = info.region.peers.filter(({ id }) => id !== peer.id);
    const peers = changePeer.changeType === ConfChangeType.AddNode ? [...others, peer] : others;
    info = { ...info, region: { ...info.region, peers } };
    sizes.push(peers.filter((each) => !isLearner(each)).length);
  }
  return { stores: info.region.peers.map(({ storeId }) => storeId).sort((left, right) => left - right), sizes };
}

test.each([
  ['nothing happened', [1, 2, 3], { 1: Up, 2: Up, 3: Up, 4: Up }, [1, 2, 3], [3]],
  ['the cluster is new, and not all stores have registered', [1, 2, 3], { 2: Up }, [1, 2, 3], [3]],
  ['the leader is on a store that leaves', [1, 2, 3], { 1: Offline, 2: Up, 3: Up, 4: Up }, [2, 3, 4], [3, 4, 3]],
  [
    'a store was lost, and another one replaces it',
    [1, 2, 3],
    { 1: Up, 2: Tombstone, 3: Up, 4: Up },
    [1, 3, 4],
    [3, 2, 3],
  ],
  ['a store leaves, and there is none to replace it', [1, 2, 3], { 1: Up, 2: Up, 3: Offline }, [1, 2], [3, 2]],
  ['a cluster of one store grows', [1], { 1: Up, 2: Up, 3: Up }, [1, 2, 3], [1, 2, 3]],
  ['a cluster has five stores', [1, 2, 3], { 1: Up, 2: Up, 3: Up, 4: Up, 5: Up }, [1, 2, 3, 4, 5], [3, 4, 5]],
  [
    'all founders were replaced',
    [1, 2, 3],
    { 1: Offline, 2: Offline, 3: Offline, 4: Up, 5: Up, 6: Up },
    [4, 5, 6],
    [3, 4, 3, 4, 3, 4, 3],
  ],
])('%s', async (_, founders, states, expected, sizes) => {
  expect(await follow(founders, states)).toEqual({ stores: expected, sizes });
});

test.each([
  ['the leader is on a store that leaves', [1, 2, 3], { 1: Offline, 2: Up, 3: Up, 4: Up }, [2, 3, 4], [3, 3, 3, 3]],
  [
    'a store was lost, and another one replaces it',
    [1, 2, 3],
    { 1: Up, 2: Tombstone, 3: Up, 4: Up },
    [1, 3, 4],
    [3, 2, 2, 3],
  ],
  ['a cluster of one store grows', [1], { 1: Up, 2: Up, 3: Up }, [1, 2, 3], [1, 1, 2, 2, 3]],
  ['the only member is on a store that leaves', [1], { 1: Offline, 2: Up }, [2], [1, 1, 2, 1]],
])(
  'with learners, a new member votes when it has the data, and replaces the old one in one change: %s',
  async (_, founders, states, expected, sizes) => {
    expect(await follow(founders, states, true)).toEqual({ stores: expected, sizes });
  },
);

test.each([
  ['aabc', [1, 2, 3], 'abc'],
  ['aaabc', [1, 2, 3, 4, 5], 'abc'],
  ['aaabbc', [1, 2, 3, 4, 5], 'aabbc'],
  ['aabcde', [1, 2, 3], 'abcde'],
  ['aaab', [1, 2, 3], 'aab'],
])('with stores on the machines %s, the members %j move to the machines %s', async (layout, founders, expected) => {
  const states = Object.fromEntries(layout.split('').map((_, i) => [i + 1, Up]));
  for (const hasLearners of [false, true]) {
    const { stores } = await follow(founders, states, hasLearners, layout);
    expect(stores.map((id) => layout[id - 1]).join('')).toBe(expected);
  }
});

test('a new member gets its data before anything else changes', async () => {
  const region = groupRegion([1, 2, 3, 4]);
  const info = { region, leader: region.peers[0]!, term: 1, pendingPeers: [region.peers[3]!], approximateSize: 1 };
  const order = (states: Readonly<Record<number, StoreState>>) =>
    memberOrder(info, tableOf(states), () => Promise.resolve(9));
  expect(await order({ 1: Up, 2: Offline, 3: Up, 4: Up })).toEqual({});
  expect(await order({ 1: Up, 2: Offline, 3: Up, 4: Tombstone, 5: Up })).toMatchObject({
    changePeer: { peer: { storeId: 4 } },
  });
});
