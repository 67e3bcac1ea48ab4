/**
 * Goal: if a leader's process ends, the failover takes less than an election timeout. A single broken connection causes
 * no election.
 */
import { productionConfig } from '#cluster/profiles';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';
import { without } from '#cluster/store/testing/driven-cluster';

test('if the connections to the leader end, the others elect a new one before the election timeout', async () => {
  const cluster = await SteppedStores.withLeader(3, productionConfig());
  await cluster.put(7, 'a', '1');
  for (let i = 0; i < 25; i++) await cluster.tick();
  cluster.passes = without(1);
  for (const storeId of [2, 3]) cluster.optimizations(storeId).failover!.disconnected(1);
  await cluster.until(() => [2, 3].includes(cluster.leader(7)!.self.storeId), 5);
  expect((await cluster.put(7, 'b', '1')).header?.error).toBeUndefined();
});

test('if only one store has lost its connection, or the process still works, the leader stays', async () => {
  const cluster = await SteppedStores.started(3, productionConfig());
  const { term } = (await cluster.elect(1)).status();
  await cluster.put(7, 'a', '1');
  for (let i = 0; i < 25; i++) await cluster.tick();
  for (let i = 0; i < 10; i++) {
    cluster.optimizations(2).failover!.disconnected(1);
    await cluster.settle();
    await cluster.tick();
  }
  expect(cluster.leader(7)!.status()).toMatchObject({ term, role: 'leader' });
  expect(cluster.leader(7)!.self.storeId).toBe(1);
});
