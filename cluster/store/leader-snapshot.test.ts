import { bytesOf } from '#kit/bytes';
import { MessageType } from '#kit/wire/raft';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';

import { ALL } from './testing/driven-cluster';

const REGION = 7;

async function valueOn(
  cluster: SteppedStores,
  storeId: number,
  key: string,
): Promise<Uint8Array | undefined | 'no snapshot'> {
  const reader = cluster.store(storeId).leaderSnapshot(REGION)?.reader;
  const value = reader === undefined ? 'no snapshot' : await cluster.complete(reader.get('default', bytesOf(key)));
  reader?.close();
  return value;
}

test('a new leader gives no snapshot until it applies an entry of its term, and so all earlier writes', async () => {
  const cluster = await SteppedStores.withLeader(3, { profile: 'production' });
  await cluster.put(REGION, 'a', '1');
  expect(await Promise.all([1, 2].map((storeId) => valueOn(cluster, storeId, 'a')))).toEqual([
    bytesOf('1'),
    'no snapshot',
  ]);

  cluster.passes = ({ message }) => message?.msgType !== MessageType.MsgAppendResponse;
  await cluster.elect(2);
  expect(cluster.peer(2, REGION)!.status().role).toBe('leader');
  expect(await valueOn(cluster, 2, 'a')).toBe('no snapshot');

  cluster.passes = ALL;
  for (let i = 0; i < 5; i++) await cluster.tick();
  expect(await valueOn(cluster, 2, 'a')).toEqual(bytesOf('1'));
});
