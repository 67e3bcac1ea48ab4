/**
 * Goal: a move completes as long as it makes progress, however long its snapshot takes. Method: a model of the cluster
 * in which a snapshot takes longer than the operator timeout.
 */
import { ConfChangeType } from '#kit/wire/raft';

import type { RegionOrder } from './operator';
import { ModelCluster } from './model-cluster';

const TIMEOUT_MS = 10_000;

/**
 * One region on stores 1 to 3 of four. Its peer on store 3 has to move, because the store is leaving or is the fullest.
 */
function makeCluster(why: 'leaving' | 'fullest', hasLearners: boolean): ModelCluster {
  const fillers = why === 'leaving' ? [] : [{ size: 100, stores: [1, 2, 3] }];
  const regions = [{ size: 10, stores: [1, 2, 3] }, ...fillers];
  const cluster = new ModelCluster([1, 2, 3, 4], regions, { operatorTimeoutMs: TIMEOUT_MS }, hasLearners);
  cluster.snapshotMs = 3 * TIMEOUT_MS;
  if (why === 'leaving') cluster.leave(3);
  return cluster;
}

function reportFor(cluster: ModelCluster, ms: number): void {
  for (const end = cluster.now + ms; cluster.now < end;) cluster.round();
}

function additions(cluster: ModelCluster): number {
  const isAddition = ({ changePeer, changePeerV2 }: RegionOrder): boolean =>
    changePeer?.changeType === ConfChangeType.AddNode ||
    (changePeerV2?.changes.length === 1 && changePeerV2.changes[0]!.changeType === ConfChangeType.AddLearnerNode);
  return cluster.orders.filter(isAddition).length;
}

/** The stores of the first region's peers. */
function storesOf(cluster: ModelCluster, position = 0): number[] {
  return cluster.regions[position]!.region.peers.map(({ storeId }) => storeId).sort((left, right) => left - right);
}

describe.each([
  ['leaving', false],
  ['fullest', false],
  ['leaving', true],
  ['fullest', true],
] as const)('a peer moves away from a store that is %s; with learners: %s', (why, hasLearners) => {
  test('although its snapshot takes long: it is not given up', () => {
    const cluster = makeCluster(why, hasLearners);
    reportFor(cluster, 4 * TIMEOUT_MS);
    expect([storesOf(cluster).length, storesOf(cluster).includes(4), additions(cluster)]).toEqual([3, true, 1]);
  });

  test('although the scheduler restarts in the meantime, again and again', () => {
    const cluster = makeCluster(why, hasLearners);
    for (let i = 0; i < 8; i++) {
      reportFor(cluster, TIMEOUT_MS / 2);
      cluster.restartScheduler();
    }
    reportFor(cluster, TIMEOUT_MS / 2);
    expect([storesOf(cluster).length, storesOf(cluster).includes(4), additions(cluster)]).toEqual([3, true, 1]);
  });

  test('although the region is split in the meantime', () => {
    const cluster = makeCluster(why, hasLearners);
    reportFor(cluster, TIMEOUT_MS / 2);
    cluster.split(0);
    reportFor(cluster, 4 * TIMEOUT_MS);
    expect([
      storesOf(cluster).includes(4),
      storesOf(cluster, cluster.regions.length - 1).includes(4),
      additions(cluster),
    ]).toEqual([true, true, 1]);
  });
});

test.each([false, true])(
  'a new peer that gets nothing of its snapshot is removed after the timeout, and replaced; with learners: %s',
  (hasLearners) => {
    const cluster = makeCluster('leaving', hasLearners);
    cluster.snapshotKilobytes = 0;
    reportFor(cluster, TIMEOUT_MS);
    expect([storesOf(cluster), additions(cluster)]).toEqual([[1, 2, 3, 4], 1]);
    reportFor(cluster, 500);
    expect([cluster.orders.length, additions(cluster)]).toEqual([3, 2]);
  },
);
