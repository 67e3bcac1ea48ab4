import { TypeKVError } from '#kit/errors';
import type { SchedulerClient } from '#kit/scheduler-client';
import { Unavailable } from '#kit/unavailable';
import { MessageType } from '#kit/wire/raft';

import { SchedulerReports } from './scheduler-reports';
import { storeConfigWithDefaults } from '#cluster/store/store-config';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';

test('a region whose new peer waits for its snapshot for long reports how much of it was sent', async () => {
  const peers = [{ id: 11, storeId: 1 }];
  const cluster = await SteppedStores.withLeader(2, { regions: [sampleRegion({ peers })] });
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
    policies: { orders: { schedule: () => undefined } },
    log: (message) => logged.push(message),
  });
  for (let i = 0; i < 4; i++) {
    reports.tick();
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(calls.join(' ')).toBe('bootstrap put heartbeat heartbeat heartbeat bootstrap put heartbeat');
  expect(logged).toEqual(['store 1 is refused: store 1 has not registered']);
});
