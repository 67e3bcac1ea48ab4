/** Goal: logs stay within their limits in bytes, and followers still catch up. Method: stores with small limits. */
import { pendingPeers } from '#cluster/store/regions/scheduler-reports';
import type { AssemblyConfig } from '#cluster/assemble-policies';
import { ALL, without } from '#cluster/store/testing/driven-cluster';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';
import { parseRecordKey } from '#kit/store/layout';
import { MessageType } from '#kit/wire/raft';
import { RaftMessage } from '#kit/wire/raft-server';

import { LogBudget } from './log-budget';

const VALUE = 'x'.repeat(1_000);
const NO_LIMITS = { logBytesLimit: 1e9, storeLogBytesLimit: 1e9 };

function started(config: Partial<AssemblyConfig> = {}): Promise<SteppedStores> {
  const limits = { logBytesLimit: 10_000, storeLogBytesLimit: 30_000 };
  return SteppedStores.withLeader(3, { profile: 'production', ...limits, ...config });
}

async function overwrite(cluster: SteppedStores, times: number, regionId = 7, key = 'z'): Promise<void> {
  for (let i = 0; i < times; i++) await cluster.put(regionId, key, VALUE);
}

/** The larger of the sizes of a store's logs in memory and on disk. */
async function logBytes(cluster: SteppedStores, storeId: number): Promise<number> {
  const inMemory = cluster
    .store(storeId)
    .allPeers()
    .flatMap((peer) => peer.inspect().log.entries.map(({ data }) => data));
  const onDisk = (await cluster.content(storeId)).flatMap((record) =>
    record.type === 'put' && record.cf === 'raft' && parseRecordKey(record.key)?.kind === 'entry' ? [record.value] : [],
  );
  return Math.max(...[inMemory, onDisk].map((values) => values.reduce((sum, { length }) => sum + length, 0)));
}

function isSnapshot({ message }: RaftMessage): boolean {
  return message?.msgType === MessageType.MsgSnapshot;
}

function caughtUp(cluster: SteppedStores): Promise<void> {
  return cluster.until(
    () => cluster.peer(3, 7)!.applyState.appliedIndex === cluster.leader(7)!.applyState.appliedIndex,
  );
}

/** Splits off the regions 20 to 25, which begin at the keys `f` to `a`. */
async function splitUp(cluster: SteppedStores): Promise<[regionId: number, key: string][]> {
  const regions = Array.from('fedcba').map((key, i): [number, string] => [20 + i, key]);
  for (const [id, key] of regions) {
    await cluster.split(7, key, id);
    await cluster.elect(1, id);
  }
  return regions;
}

test('overwrites leave a short log on every store', async () => {
  const cluster = await started();
  await overwrite(cluster, 20);
  for (const storeId of [1, 2, 3]) expect(await logBytes(cluster, storeId)).toBeLessThan(4_000);
});

test('a follower that lags by less than the limit catches up without a snapshot', async () => {
  const cluster = await started();
  cluster.passes = without(3);
  await overwrite(cluster, 7);
  cluster.passes = (message) => !isSnapshot(message);
  await caughtUp(cluster);
  expect(await cluster.data(3)).toEqual(await cluster.data(1));
});

test('a silent follower keeps no long log, and catches up with one snapshot while writes continue', async () => {
  const cluster = await started();
  cluster.passes = without(3);
  await overwrite(cluster, 20);
  await cluster.ticks(4);
  expect(await logBytes(cluster, 1)).toBeLessThan(10_000);
  let arrive = (): void => undefined;
  cluster.snapshotsArrive = new Promise((resolve) => (arrive = resolve));
  cluster.passes = ALL;
  await cluster.ticks(6);
  const { lastIndex } = cluster.leader(7)!.status();
  cluster.passes = ({ message }) => (message?.snapshot?.metadata?.index ?? 0) <= lastIndex;
  await overwrite(cluster, 20);
  arrive();
  await caughtUp(cluster);
  await overwrite(cluster, 1);
  expect(await logBytes(cluster, 1)).toBeLessThan(4_000);
});

test("regions that each stay below their limit stay below the store's limit together", async () => {
  const cluster = await started();
  const regions = await splitUp(cluster);
  cluster.passes = without(3);
  for (const [id, key] of regions) await overwrite(cluster, 7, id, key);
  expect(await logBytes(cluster, 1)).toBeLessThan(30_000);
});

test('large snapshots for one store take turns', async () => {
  const cluster = await started({ logBytesLimit: 1_500, storeLogBytesLimit: 1_000 });
  const regions = await splitUp(cluster);
  let arrive = (): void => undefined;
  cluster.snapshotsArrive = new Promise((resolve) => (arrive = resolve));
  const opened = jest.spyOn(cluster.disk(1), 'snapshot');
  cluster.passes = without(3);
  for (const [id, key] of regions) await overwrite(cluster, 3, id, key);
  cluster.passes = ALL;
  await cluster.ticks(4);
  expect(opened).toHaveBeenCalledTimes(1);
  arrive();
  await cluster.ticks(20);
  expect(await cluster.data(3)).toEqual(await cluster.data(1));
});

test('a store that returns gets the small snapshots of many idle regions together, and each only once', async () => {
  const cluster = await started({ storeLogBytesLimit: 1_000, hibernateTicks: 2, splitCheckTicks: 1 });
  const regions = await splitUp(cluster);
  await cluster.ticks(10);
  cluster.passes = without(3);
  for (const [id, key] of regions) await cluster.put(id, key, VALUE);
  await cluster.ticks(2);
  let arrive = (): void => undefined;
  cluster.snapshotsArrive = new Promise((resolve) => (arrive = resolve));
  const opened = jest.spyOn(cluster.disk(1), 'snapshot');
  // The responses are lost, as if the store were still installing the snapshots.
  cluster.passes = ({ message }) => message?.msgType !== MessageType.MsgAppendResponse || message.reject;
  await cluster.ticks(14);
  expect(opened).toHaveBeenCalledTimes(regions.length);
  arrive();
  await cluster.ticks(6);
  expect(opened).toHaveBeenCalledTimes(regions.length);
  expect(await cluster.data(3)).toEqual(await cluster.data(1));
  cluster.passes = ALL;
  await cluster.until(() => regions.every(([id]) => pendingPeers(cluster.leader(id)!).length === 0), 20);
});

test('a follower that has missed splits and idle times catches up without a snapshot', async () => {
  const cluster = await started({ logBytesLimit: 100_000, hibernateTicks: 2, idleLogTicks: 4 });
  cluster.passes = without(3);
  const regions = await splitUp(cluster);
  for (const [id, key] of regions) await overwrite(cluster, 2, id, key);
  await cluster.ticks(10);
  cluster.passes = (message) => !isSnapshot(message);
  await cluster.ticks(30);
  expect(await cluster.data(3)).toEqual(await cluster.data(1));
});

test('a region that hibernates loses its log without waking', async () => {
  const cluster = await started({ logBytesLimit: 100_000, hibernateTicks: 2, idleLogTicks: 20 });
  await overwrite(cluster, 10);
  await cluster.ticks(10);
  expect(await logBytes(cluster, 2)).toBeGreaterThan(10_000);
  const passes = jest.fn((_: RaftMessage) => true);
  cluster.passes = passes;
  await cluster.ticks(30);
  for (const storeId of [1, 2, 3]) expect(await logBytes(cluster, storeId)).toBe(0);
  expect(passes.mock.calls.filter(([{ message }]) => message !== undefined)).toEqual([]);
});

test('a store that starts with a log above the limit truncates it before it loads it', async () => {
  const cluster = await started(NO_LIMITS);
  await overwrite(cluster, 20);
  cluster.configure({ logBytesLimit: 10_000 });
  cluster.passes = without(2);
  await cluster.restart(2);
  expect(await logBytes(cluster, 2)).toBeLessThan(11_500);
  cluster.passes = without(3);
  await cluster.put(7, 'z', 'last');
  await cluster.ticks(4);
  expect(await cluster.data(2)).toEqual(['default/z=last']);
});

test('a store drops appends while too many entries wait for its disk, and gets them later', async () => {
  const cluster = await started({ logBytesLimit: 2_500 });
  const appends: RaftMessage[] = [];
  cluster.passes = (message) => message.toPeer?.storeId !== 3 || !appends.push(message);
  await overwrite(cluster, 6);
  cluster.passes = ALL;
  const { lastIndex } = cluster.peer(3, 7)!.status();
  cluster.store(3).receive(appends);
  expect(cluster.peer(3, 7)!.status().lastIndex).toBe(lastIndex + 3);
  await caughtUp(cluster);
});

test('snapshots that wait for a busy disk have a limit of their own, until the next round takes them', () => {
  const budget = new LogBudget({ logBytesLimit: 100 } as never, {} as never, () => true);
  const snapshot = RaftMessage.create({ message: { snapshot: { data: new Uint8Array(300) } } });
  expect([1, 2, 3].map(() => budget.admits(snapshot))).toEqual([true, true, false]);
  expect(budget.admits(RaftMessage.create({ message: { entries: [{}] } }))).toBe(true);
  budget.roundBegins();
  expect(budget.admits(snapshot)).toBe(true);
});
