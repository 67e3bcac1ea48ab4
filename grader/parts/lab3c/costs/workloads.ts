import { MeteredStore } from '#grader/parts/scenarios/meters/metered-store';
import { type Workload, defineWorkloads, numberedKeys } from '#grader/costs/workload';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { bytesOf } from '#kit/bytes';
import { ClusterInfo } from '#kit/scheduler/cluster-info';
import type { RegionInfo } from '#kit/scheduler/region-info';
import { retention } from '#grader/costs/retention/retention';

/** The heartbeat of a region. It adds the region's id to `read` whenever somebody looks at the region. */
function heartbeat(id: number, key: string, read: Set<number>): RegionInfo {
  const region = { ...new FakePeer(id).region, startKey: bytesOf(key), endKey: bytesOf(`${key}~`) };
  return {
    get region() {
      read.add(id);
      return region;
    },
    leader: region.peers[0]!,
    term: 1,
    pendingPeers: [],
    approximateSize: 10,
  };
}

/** `balanceRegion` has no workload: it may look at every region, and the graded tests count its moves. */
export const workloads: readonly Workload[] = defineWorkloads('lab3c', {
  heartbeat: {
    function: 'handleRegionHeartbeat',
    work: 'the heartbeats of a known and of a new region',
    unrelated: 'other regions',
    docs: 'docs/lab3c.md#accepted-heartbeats',
    async run(context, size) {
      const { code } = await MeteredStore.start(context, []);
      const { handleRegionHeartbeat } = code.load('#labs/lab3c/region-heartbeat');
      const [cluster, read] = [new ClusterInfo(), new Set<number>()];
      const keys = numberedKeys('k', size);
      for (const [i, key] of keys.entries()) handleRegionHeartbeat(cluster, heartbeat(i + 1, key, read));
      read.clear();
      handleRegionHeartbeat(cluster, heartbeat(size / 2 + 1, keys[size / 2]!, read));
      handleRegionHeartbeat(cluster, heartbeat(size + 1, 'z', read));
      return { 'regions read': read.size };
    },
  },
  kept: retention(
    { function: 'handleRegionHeartbeat', round: 'a heartbeat of one region, and balancing' },
    async (context) => {
      const { code } = await MeteredStore.start(context, []);
      const cluster = new ClusterInfo();
      return {
        code: [code],
        state: () => [cluster],
        round(number) {
          const info = { ...heartbeat(1, 'k', new Set()), term: 1 + number };
          const stores = [1, 2, 3, 4].map((id) => ({ id, isUp: true, size: id < 4 ? 100 + number : 0 }));
          code.load('#labs/lab3c/region-heartbeat').handleRegionHeartbeat(cluster, info);
          code.load('#labs/lab3c/balance-region').balanceRegion({ stores, regions: [info], maxReplicas: 3 });
        },
      };
    },
  ),
});
