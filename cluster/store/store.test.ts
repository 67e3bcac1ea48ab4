import { SteppedStores } from '#harness/scenario/testing/stepped-stores';
import type { RaftMessage } from '#kit/wire/raft-server';

import { sampleRegion } from './testing/sample-region';

test('a store that has the address of a lost store creates no peer for the messages to that store', async () => {
  const regions = [sampleRegion({ peers: [{ id: 11, storeId: 1 }] })];
  const cluster = await SteppedStores.withLeader(2, { regions });
  const sent: RaftMessage[] = [];
  cluster.passes = (message) => sent.push(message) < 0;
  await cluster.add(7, { id: 12, storeId: 2 });
  await cluster.until(() => sent.length > 0);
  cluster.passes = ({ toPeer }) => toPeer!.storeId === 3;
  cluster.store(2).receive(sent.map((message) => ({ ...message, toPeer: { id: 12, storeId: 3 } })));
  await cluster.settle();
  expect(cluster.peer(2, 7)).toBeUndefined();
});
