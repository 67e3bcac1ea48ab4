import { without } from '#cluster/store/testing/driven-cluster';
import { StoreCluster } from '#cluster/store/testing/store-cluster';

const REGION = 7;

test.each([2, 3])('a store with lab5a and one without elect store %i, which has the longer log', async (ahead) => {
  const cluster = await StoreCluster.started(3, { profile: 'production', preVote: true });
  cluster.configure({ preVote: false });
  await cluster.restart(3);
  await cluster.elect(1);
  cluster.passes = without(5 - ahead);
  await cluster.put(REGION, 'a', '1');
  cluster.passes = without(1);
  await cluster.until(() => cluster.leader(REGION)?.self.storeId === ahead, 100);
  expect((await cluster.put(REGION, 'b', '2')).header?.error).toBeUndefined();
});
