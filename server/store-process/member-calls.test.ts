import { memberCalls } from './member-calls';

const ADDRESSES = new Map([1, 2, 3, 4].map((id) => [id, `127.0.0.1:2016${id}`]));

function ask(members: ReturnType<Parameters<typeof memberCalls>[0]['members']>) {
  return memberCalls({ members: () => members }, async (id) => ADDRESSES.get(id), [1, 2]).getMembers({
    header: undefined,
  });
}

test('a client that knows one store learns the id of the cluster, the members and the leader', async () => {
  const peers = [
    { id: 1, storeId: 1 },
    { id: 1007, storeId: 4 },
  ];
  const { header, members, leader } = await ask({ peers, leader: 1007 });
  expect(header).toEqual({ clusterId: 1 });
  expect(members.map(({ name, memberId, clientUrls }) => [name, memberId, clientUrls])).toEqual([
    ['store-1', 1, ['http://127.0.0.1:20161']],
    ['store-4', 1007, ['http://127.0.0.1:20164']],
  ]);
  expect(leader).toEqual(members[1]);
});

test('a store that is no member names others, which know the leader', async () => {
  const { members, leader } = await ask(undefined);
  expect(members.map(({ name }) => name)).toEqual(['store-1', 'store-2']);
  expect(leader).toBeUndefined();
});
