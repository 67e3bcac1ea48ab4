/** Goal: a machine can join a cluster that has just started. Method: a fake scheduler on loopback. */
import { ClusterIdentity } from '#cluster/cluster-identity';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { afterTest, folderForTest } from '#harness/testing/fixtures';
import * as wire from '#kit/wire/scheduler';
import { readClusterFile } from '#server/directory/cluster-file';
import { startStoreServer } from '#server/grpc/serve/serve';

import { freePorts } from './free-ports';
import { joinCluster } from './join-cluster';

test('a join waits until the first store has registered with the scheduler', async () => {
  const directory = folderForTest();
  const port = await freePorts(2);
  const stores = [{ id: 1, address: `127.0.0.1:${port}` }];
  let lists = 0;
  const scheduler = {
    getMembers: async () => wire.GetMembersResponse.create({ knownStores: { stores } }),
    getAllStores: async () => wire.GetAllStoresResponse.create({ stores: ++lists < 3 ? [] : stores }),
    getClusterConfig: async () => wire.GetClusterConfigResponse.create({ cluster: { maxPeerCount: 3 } }),
    allocID: async () => wire.AllocIDResponse.create({ id: 1000 }),
  };
  const server = await startStoreServer({
    listen: stores[0]!.address,
    identity: { cluster: new ClusterIdentity('a'.repeat(16)), storeId: 1 },
    handlers: {
      calls: { rawPut: () => Promise.reject(new Error('not called')) },
      receive: () => undefined,
      scheduler: scheduler as Partial<SchedulerCalls> as SchedulerCalls,
    },
  });
  afterTest(() => server.stop());
  await joinCluster(server.address, { directory, basePort: port + 1 });
  expect(readClusterFile(directory)?.scheduler?.founders).toEqual([1]);
});
