import type { WriteBatch } from '#kit/engine';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';

import { putOf } from '#cluster/store/testing/driven-cluster';

const REGION = 7;

/** From now on, the disks of these stores write nothing until the returned function is called. */
function stall(cluster: SteppedStores, ...stores: readonly number[]): () => void {
  const { promise: finished, resolve: finish } = Promise.withResolvers<void>();
  for (const storeId of stores) {
    const disk = cluster.disk(storeId);
    const write = disk.write.bind(disk);
    disk.write = async (batch: WriteBatch) => {
      await finished;
      return write(batch);
    };
  }
  return finish;
}

/**
 * The leader is on store 1. The disks are slow for the time of a few elections.
 * @returns whether the term is still the same
 */
async function isSteady(slowTicks: number, ...slow: readonly number[]): Promise<boolean> {
  const cluster = await SteppedStores.withLeader(3, { profile: 'production' });
  await cluster.put(REGION, 'a', '1');
  const { term } = cluster.peer(1, REGION)!.status();
  const finish = stall(cluster, ...slow);
  const answer = cluster.store(1).execute(putOf(cluster.peer(1, REGION)!.region, 'b', '2'));
  answer.catch(() => undefined);
  await cluster.ticks(slowTicks);
  const isSame = [1, 2, 3].every((storeId) => cluster.peer(storeId, REGION)!.status().term === term);
  finish();
  await cluster.ticks(5);
  return isSame && cluster.peer(1, REGION)!.status().role === 'leader';
}

test('a leader with a slow disk stays the leader', async () => {
  expect(await isSteady(40, 1)).toBe(true);
});

test('a leader whose followers have slow disks stays the leader', async () => {
  expect(await isSteady(40, 2, 3)).toBe(true);
});

test('a leader whose disk is stuck is replaced', async () => {
  expect(await isSteady(120, 1)).toBe(false);
});
