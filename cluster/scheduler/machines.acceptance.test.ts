/**
 * Goal: replicas end up on as many machines as possible, and then nothing moves. Method: a model of the cluster
 * executes the orders of the coordinator.
 */
import * as fc from 'fast-check';
import { type Store, StoreState } from '#kit/wire/meta';

import { MACHINE_LABEL, machinesOf } from './machines';
import { ModelCluster, type ModelRegion } from './model-cluster';
import { storeIdsOf } from './plan';

function record(id: number, address: string, machine?: string, state = StoreState.Up): Store {
  return { id, address, state, ...(machine !== undefined && { label: { key: MACHINE_LABEL, value: machine } }) };
}

/** @param layout one letter per store: its machine */
function clusterOn(layout: string, regions: readonly ModelRegion[], hasLearners = true): ModelCluster {
  const ids = layout.split('').map((_, i) => i + 1);
  const cluster = new ModelCluster(ids, regions, { minRegionSize: 1 }, hasLearners);
  for (const id of ids) cluster.table.put({ ...record(id, '', layout[id - 1]), jointConsensus: hasLearners });
  return cluster;
}

/** For each region, the machines of its replicas in alphabetical order. */
function placement({ regions }: ModelCluster, layout: string): string[] {
  return regions.map((info) =>
    storeIdsOf(info)
      .map((id) => layout[id - 1]!)
      .sort()
      .join(''),
  );
}

function settle(cluster: ModelCluster, check = (): void => undefined): void {
  for (let rounds = 0, quiet = 0; quiet < 5; rounds++) {
    if (rounds === 500) throw new Error('the replicas do not come to rest');
    const before = cluster.orders.length;
    cluster.round();
    check();
    quiet = cluster.orders.length === before ? quiet + 1 : 0;
  }
}

const regionsOn = (count: number, stores: number[]) => Array.from({ length: count }, () => ({ size: 1, stores }));

test('a store without a label is on the machine of a store with the same host, or else on its host', () => {
  const machineOf = machinesOf([
    record(1, '10.0.0.1:1', 'a'),
    record(2, '10.0.0.1:2'),
    record(3, '[::1]:1'),
    record(4, '[::1]:2', 'removed', StoreState.Tombstone),
    record(5, 'router:1', 'b'),
    record(6, 'router:2', 'c'),
  ]);
  expect([1, 2, 3, 5, 6].map(machineOf)).toEqual(['a', 'a', '[::1]', 'b', 'c']);
});

describe.each([false, true])('with learners: %s', (hasLearners) => {
  test('from any placement, and across a scheduler restart, replicas spread over the machines and rest', async () => {
    const anyLayout = fc.string({ unit: fc.constantFrom('a', 'b', 'c', 'd'), minLength: 6, maxLength: 6 });
    const stores = fc.shuffledSubarray([1, 2, 3, 4, 5, 6], { minLength: 1, maxLength: 5 });
    const anyRegions = fc.array(fc.record({ size: fc.integer({ min: 1, max: 9 }), stores }), { minLength: 1 });
    await fc.assert(
      fc.property(anyLayout, anyRegions, fc.nat(4), (layout, regions, rounds) => {
        const cluster = clusterOn(layout, regions, hasLearners);
        cluster.round(rounds);
        cluster.restartScheduler();
        settle(cluster);
        for (const machines of placement(cluster, layout))
          expect([machines.length, new Set(machines).size]).toEqual([3, Math.min(3, new Set(layout).size)]);
      }),
      { seed: 1, numRuns: 40 },
    );
  });

  test('the balancer evens out the stores of one machine, and never takes a replica from another machine', () => {
    const cluster = clusterOn('abcc', regionsOn(8, [1, 2, 3]), hasLearners);
    settle(cluster, () => placement(cluster, 'abcc').forEach((machines) => expect(machines).toMatch(/^abcc?$/)));
    expect([1, 2, 3, 4].map((id) => cluster.sizeOn(id))).toEqual([8, 8, 4, 4]);
  });

  test.each(['leave', 'crash'] as const)('after a %s, the new replica is not put beside another one', (how) => {
    const cluster = clusterOn('abcac', [...regionsOn(1, [1, 2, 3]), { size: 9, stores: [1, 2, 5] }], hasLearners);
    if (how === 'crash') cluster.crash(3);
    else cluster.table.put({ ...cluster.table.get(3)!.store, state: StoreState.Offline });
    for (let i = 0; i < 40; i++) {
      cluster.round();
      expect(placement(cluster, 'abcac')[0]).not.toBe('aab');
    }
    expect(storeIdsOf(cluster.regions[0]!)).toContain(5);
  });
});

test('a region is not scattered to a machine that has a replica', () => {
  const cluster = clusterOn('abcc', regionsOn(1, [1, 2, 3]));
  cluster.round();
  cluster.coordinator.scatter(cluster.regions[0]!);
  expect(cluster.coordinator.operatorOf(1)?.add).toBeUndefined();
});
