import { TypeKVError } from '#kit/errors';
import type { RegionHeartbeat, RegionOrderHandler, SchedulerClient } from '#kit/scheduler-client';
import { Unavailable } from '#kit/unavailable';
import type { Store } from '#kit/wire/meta';
import { MessageType } from '#kit/wire/raft';
import { RaftMessage } from '#kit/wire/raft-server';
import { RegionHeartbeatResponse } from '#kit/wire/scheduler';

import { type ReportsEnvironment, SchedulerReports } from './scheduler-reports';
import type { Peer } from '#cluster/store/peer';
import { storeConfigWithDefaults } from '#cluster/store/store-config';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';

test('a region whose new peer waits for its snapshot for long reports how much of it was sent', async () => {
  const peers = [{ id: 11, storeId: 1 }];
  const cluster = await SteppedStores.started(2, { regions: [sampleRegion({ peers })] });
  await cluster.elect(1);
  await cluster.put(7, 'a', '1');
  cluster.passes = ({ message }) => message?.msgType !== MessageType.MsgSnapshot;
  const reported = async (ticks: number): Promise<(number | undefined)[]> => {
    const before = cluster.heartbeats.length;
    for (let i = 0; i < ticks; i++) await cluster.tick();
    return cluster.heartbeats.slice(before).map(({ snapshotKilobytes }) => snapshotKilobytes);
  };
  await cluster.add(7, { id: 12, storeId: 2 });
  expect(new Set(await reported(500))).toEqual(new Set([undefined]));
  expect((await reported(200)).at(-1)).toBe(0);
  cluster.passes = () => true;
  expect((await reported(50)).at(-1)).toBeUndefined();
  expect(cluster.heartbeats.at(-1)!.pendingPeers).toEqual([]);
});

test('a store that the scheduler does not know any more registers again, and says why it was refused', async () => {
  const errors = [
    undefined,
    new Unavailable('no answer'),
    new TypeKVError('InvalidArgument', 'store 1 has not registered'),
    undefined,
  ];
  const calls: string[] = [];
  const scheduler = {
    onRegionOrder: () => undefined,
    bootstrap: async () => void calls.push('bootstrap'),
    putStore: async () => void calls.push('put'),
    sendStoreHeartbeat: async () => {
      calls.push('heartbeat');
      const error = errors.shift();
      if (error !== undefined) throw error;
    },
  } as unknown as SchedulerClient;
  const logged: string[] = [];
  const config = storeConfigWithDefaults({ clusterId: 1, storeId: 1, regions: [], reportTicks: 1 });
  const reports = new SchedulerReports(config, {
    scheduler,
    regionCount: () => 0,
    bytesSent: () => 0,
    execute: () => Promise.resolve(),
    wake: () => undefined,
    log: (message) => logged.push(message),
  });
  for (let i = 0; i < 4; i++) {
    reports.tick();
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(calls.join(' ')).toBe('bootstrap put heartbeat heartbeat heartbeat bootstrap put heartbeat');
  expect(logged).toEqual(['store 1 is refused: store 1 has not registered']);
});

test('a store tells each new scheduler its machine, because an earlier release does not record it', async () => {
  const registered: Store[] = [];
  const scheduler = {
    onRegionOrder: () => undefined,
    bootstrap: async (store: Store) => registered.push(store) > 0,
    sendStoreHeartbeat: async () => undefined,
  } as unknown as SchedulerClient;
  const config = storeConfigWithDefaults({ clusterId: 1, storeId: 1, regions: [], reportTicks: 1, machine: 'a' });
  const reports = new SchedulerReports(config, { scheduler, regionCount: () => 0 } as ReportsEnvironment);
  for (const hasRestarted of [false, false, true]) {
    if (hasRestarted) reports.repeatAll();
    reports.tick();
    await Promise.resolve();
  }
  expect(registered.map(({ label }) => label?.value)).toEqual(['a', 'a']);
});

/** The reports of a production store that leads 1,000 hibernating regions, and has reported each of them once. */
class ManyLeaders {
  knowsRegions = true;
  executed = 0;
  order!: RegionOrderHandler;
  private reported: number[] = [];
  private readonly peers = Array.from({ length: 1_000 }, (_, i) => {
    const raft = { inspect: () => ({ role: 'leader', term: 1 }) };
    return { regionId: i + 1, region: sampleRegion({ id: i + 1 }), raft, isPending: () => false } as unknown as Peer;
  });
  readonly reports = new SchedulerReports(
    storeConfigWithDefaults({ clusterId: 1, storeId: 1, regions: [], profile: 'production' }),
    {
      scheduler: {
        onRegionOrder: (handler: RegionOrderHandler) => (this.order = handler),
        bootstrap: async () => true,
        sendStoreHeartbeat: async () => undefined,
        sendRegionHeartbeat: ({ region }: RegionHeartbeat) => this.reported.push(region.id),
        getRegionById: async () => (this.knowsRegions ? {} : undefined),
      } as unknown as SchedulerClient,
      regionCount: () => 0,
      bytesSent: () => 0,
      execute: async () => this.executed++,
      wake: () => undefined,
      log: () => undefined,
    },
  );

  constructor() {
    this.reports.reportHibernating(this.peers);
  }

  /** The ids of the regions that report in the next seconds. */
  async reportedIn(seconds: number): Promise<number[]> {
    this.reported = [];
    for (let second = 0; second < seconds; second++) {
      for (let i = 0; i < 20; i++) this.reports.tick();
      this.reports.reportHibernating(this.peers);
      await Promise.resolve();
    }
    return this.reported;
  }
}

const TRANSFER = RegionHeartbeatResponse.create({ regionId: 1, transferLeader: { peer: { id: 13, storeId: 3 } } });

const messageFrom = (storeId: number): RaftMessage => RaftMessage.create({ fromPeer: { id: 0, storeId } });

test('1,000 hibernating regions send 50 reports in five seconds, and each gets its turn', async () => {
  const reported = await new ManyLeaders().reportedIn(104);
  expect([reported.length, new Set(reported).size]).toEqual([1_000, 1_000]);
});

test('after an order, all hibernating regions report within five seconds', async () => {
  const leaders = new ManyLeaders();
  leaders.order(TRANSFER);
  expect(new Set(await leaders.reportedIn(5)).size).toBe(1_000);
});

test('all hibernating regions report if the scheduler has forgotten them, although no call has failed', async () => {
  const leaders = new ManyLeaders();
  leaders.knowsRegions = false;
  expect(new Set(await leaders.reportedIn(6)).size).toBe(1_000);
});

test('a leader transfer starts when a message of its target arrives, unless the order is old by then', async () => {
  const leaders = new ManyLeaders();
  leaders.order(TRANSFER);
  leaders.reports.hear(messageFrom(2));
  await leaders.reportedIn(1);
  leaders.reports.hear(messageFrom(3));
  expect(leaders.executed).toBe(0);
  leaders.order(TRANSFER);
  for (let i = 0; i < 2; i++) leaders.reports.hear(messageFrom(3));
  expect(leaders.executed).toBe(1);
});
