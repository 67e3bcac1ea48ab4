/**
 * Goal: the methods that only third-party clients use behave as in TinyKV's scheduler. Method: a scheduler that three
 * stores have joined.
 */
import { bytesOf } from '#kit/bytes';
import type { RegionInfo } from '#kit/scheduler/region-info';
import { sampleInfo } from '#kit/scheduler/testing/sample-info';
import { StoreState } from '#kit/wire/meta';
import { OperatorStatus, RegionHeartbeatRequest, SchedulerErrorType } from '#kit/wire/scheduler';

import { Scheduler } from './scheduler';
import { CrashingEngine } from './testing/crashing-engine';

const HEADER = { clusterId: 1 };

async function start(engine: CrashingEngine, maxReplicas = 3): Promise<Scheduler> {
  return Scheduler.start(
    { clusterId: 1, maxReplicas, balanceIntervalMs: 1_000_000 },
    { engine, runtime: { now: () => 0 } },
  );
}

async function startedCluster(stores: number): Promise<{ engine: CrashingEngine; scheduler: Scheduler }> {
  const engine = await CrashingEngine.opened();
  const scheduler = await start(engine);
  for (let id = 1; id <= stores; id++) {
    const request = { header: HEADER, store: { id, address: `store-${id}`, state: StoreState.Up } };
    await (id === 1 ? scheduler.bootstrap(request) : scheduler.putStore(request));
  }
  return { engine, scheduler };
}

function report(scheduler: Scheduler, info: RegionInfo) {
  return scheduler.regionHeartbeat(
    RegionHeartbeatRequest.create({ header: HEADER, ...info, pendingPeers: [...info.pendingPeers] }),
  );
}

test('GetPrevRegion answers with the region before that of the key, if both are known', async () => {
  const { scheduler } = await startedCluster(3);
  for (const info of [
    sampleInfo({ id: 11, range: ['', 'g'] }),
    sampleInfo({ id: 12, range: ['g', 'm'] }),
    sampleInfo({ id: 13, range: ['p', ''] }),
  ])
    await report(scheduler, info);
  const before = async (key: string) =>
    (await scheduler.getPrevRegion({ header: HEADER, regionKey: bytesOf(key) })).region?.id;
  expect([await before('h'), await before('g'), await before('a'), await before('n'), await before('z')]).toEqual([
    11,
    11,
    undefined,
    undefined,
    undefined,
  ]);
});

test('the number of replicas that a client sets survives a restart, until the configuration changes', async () => {
  const { engine, scheduler } = await startedCluster(3);
  const replicas = async (from: Scheduler) => (await from.getClusterConfig({ header: HEADER })).cluster;
  expect(await replicas(scheduler)).toEqual({ id: 1, maxPeerCount: 3 });
  expect(await scheduler.putClusterConfig({ header: HEADER, cluster: { id: 1, maxPeerCount: 2 } })).toEqual({
    header: HEADER,
  });
  // The peer to remove is the leader, so the first order transfers the leadership.
  expect((await report(scheduler, sampleInfo())).transferLeader).toBeDefined();
  expect(await replicas(await start(engine))).toEqual({ id: 1, maxPeerCount: 2 });
  expect(await replicas(await start(engine, 5))).toEqual({ id: 1, maxPeerCount: 5 });
});

test.each([
  [{ id: 2, maxPeerCount: 3 }, 'for cluster 2'],
  [{ id: 1, maxPeerCount: 0 }, 'at least 1 peer'],
])('PutClusterConfig refuses %j', async (cluster, message) => {
  const { scheduler } = await startedCluster(3);
  const { header } = await scheduler.putClusterConfig({ header: HEADER, cluster });
  expect(header?.error?.message).toContain(message);
});

test('ScatterRegion moves a peer to a store without the region, and GetOperator tells the progress', async () => {
  const { scheduler } = await startedCluster(4);
  const before = sampleInfo({ id: 11, range: ['', ''] });
  await report(scheduler, before);
  const operator = () => scheduler.getOperator({ header: HEADER, regionId: 11 });
  expect((await operator()).header?.error?.type).toBe(SchedulerErrorType.REGION_NOT_FOUND);
  const scatter = { header: HEADER, regionId: 11, region: undefined, leader: undefined };
  expect(await scheduler.scatterRegion(scatter)).toEqual({ header: HEADER });
  expect(await operator()).toMatchObject({
    desc: bytesOf('scatter-region'),
    kind: bytesOf('region'),
    status: OperatorStatus.RUNNING,
  });
  expect((await report(scheduler, before)).changePeer?.peer?.storeId).toBe(4);
  const { confVer, version } = before.region.regionEpoch!;
  await report(scheduler, {
    ...before,
    region: { ...before.region, regionEpoch: { confVer: confVer + 5, version } },
  });
  expect((await operator()).status).toBe(OperatorStatus.CANCEL);
  expect((await scheduler.scatterRegion({ ...scatter, regionId: 99 })).header?.error?.type).toBe(
    SchedulerErrorType.REGION_NOT_FOUND,
  );
});

test('a region neither moves nor splits while a store of it is unregistered', async () => {
  const { scheduler } = await startedCluster(2);
  const info = sampleInfo({ stores: [1, 2, 3, 4] });
  const split = () => scheduler.askSplit({ header: HEADER, region: info.region });
  const join = (id: number) =>
    scheduler.putStore({ header: HEADER, store: { id, address: `store-${id}`, state: StoreState.Up } });
  await join(4);
  expect(await report(scheduler, info)).toEqual(expect.not.objectContaining({ changePeer: expect.anything() }));
  expect((await split()).header?.error?.message).toContain('store 3 has not registered');
  await join(3);
  expect(await report(scheduler, info)).toMatchObject({ transferLeader: expect.anything() });
  expect((await split()).newPeerIds).toHaveLength(4);
});
