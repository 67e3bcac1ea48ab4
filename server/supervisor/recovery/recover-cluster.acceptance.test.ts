/**
 * Goal: recovery finds all data that survived. Method: copy the disks of a cluster that an earlier release wrote,
 * delete some of them, and run the recovery.
 */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import { SchedulerDisk } from '#cluster/scheduler/scheduler-disk';
import { contentOf } from '#cluster/store/testing/driven-cluster';
import { folderForTest } from '#harness/testing/fixtures';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { bytesOf } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { versionKey } from '#kit/mvcc/keys';
import { WriteKind, encodeWrite } from '#kit/mvcc/write';
import { composeTimestamp } from '#kit/timestamp';
import { readClusterFile, writeClusterFile } from '#server/directory/cluster-file';
import type { ClusterFile } from '#server/directory/cluster-record';
import { checkFolder, markFolder } from '#server/directory/folder-identity';
import { LevelEngine } from '#server/leveldb/level-engine';
import { freePorts } from '#server/supervisor/free-ports';
import { placeStores } from '#server/supervisor/place-stores';

import { planRecovery } from './recover-cluster';

let directory: string;

beforeEach(() => {
  directory = folderForTest();
  RELEASED_FILES.of('second').restore(directory, 'data');
});

const lose = (storeId: number): void => rmSync(join(directory, `store-${storeId}`), { recursive: true });

/** Plans a recovery, and carries it out if it is allowed. */
async function recoverCluster(place: string, ...given: string[]) {
  const source = (path: string) => ({
    directory: path,
    engine: (folder: string) => new LevelEngine({ directory: folder }),
  });
  const plan = await planRecovery(source(place), given.map(source));
  try {
    return {
      ...plan,
      ...(plan.diagnosis.mayRecover ? await plan.write(async () => undefined) : { storeId: undefined, entries: 0 }),
    };
  } finally {
    await plan.close();
  }
}

async function entriesOf(storeId: number): Promise<string[]> {
  const engine = new LevelEngine({ directory: join(directory, `store-${storeId}`) });
  await engine.open();
  const reader = engine.snapshot();
  const iterator = reader.iterator('default');
  const entries: string[] = [];
  const text = new TextDecoder();
  for (let entry = await iterator.next(); entry !== undefined; entry = await iterator.next())
    entries.push(`${text.decode(entry.key)} ${text.decode(entry.value)}`);
  reader.close();
  await engine.close();
  return entries;
}

const EXPECTED = [1, 2, 4, 5, 6, 7, 9].map((i) => `key-${i} ${i === 2 ? 'changed' : `value-${i}`}`);

test.each([1, 2, 3])(
  'store %i alone is enough; the new cluster has one new store, and no old id is used again',
  async (survivor) => {
    for (const storeId of [1, 2, 3]) if (storeId !== survivor) lose(storeId);
    const { storeId, entries, unreadable, lost, incomplete } = await recoverCluster(directory);
    // The count is one higher than `EXPECTED`, because one entry is in the column family `lock`.
    expect([storeId, entries, unreadable.size, lost, incomplete.length]).toEqual([4, EXPECTED.length + 1, 2, [], 1]);
    expect(await entriesOf(4)).toEqual(EXPECTED);
    const { addresses, removed } = readClusterFile(directory)!;
    expect([[...addresses.keys()], [...removed!]]).toEqual([[4], [1, 2, 3]]);
  },
);

async function withDisk<Result>(name: string, use: (engine: LevelEngine) => Promise<Result>): Promise<Result> {
  const engine = new LevelEngine({ directory: join(directory, name) });
  await engine.open();
  return use(engine).finally(() => engine.close());
}

test('without any disk of the scheduler, its times begin after the data, also if the clock is behind', async () => {
  const known = readClusterFile(directory)!;
  const scheduler = { founders: [1, 2, 3], initialized: new Set([1, 2, 3]), replicas: 3 };
  writeClusterFile(directory, { ...known, scheduler });
  for (const storeId of [2, 3]) lose(storeId);
  const physicalMs = Date.now() + 1e10;
  const committedAt = composeTimestamp({ physicalMs, logical: 5 });
  const key = versionKey(TRANSACTION_PREFIX, committedAt);
  const value = encodeWrite({ kind: WriteKind.Delete, startTimestamp: 1n });
  await withDisk('store-1', (engine) => engine.write([{ type: 'put', cf: 'write', key, value }], { sync: true }));
  await recoverCluster(directory);
  const { timestampBoundMs, safePoint } = await withDisk('scheduler-4', (engine) => new SchedulerDisk(engine).times());
  expect(timestampBoundMs).toBeGreaterThan(physicalMs);
  expect(safePoint).toBe(composeTimestamp({ physicalMs: timestampBoundMs, logical: 0 }));
});

test('a store without data is lost, also if a start of the cluster has created its files again', async () => {
  for (const storeId of [2, 3]) {
    lose(storeId);
    const engine = new LevelEngine({ directory: join(directory, `store-${storeId}`) });
    await engine.open();
    await engine.close();
  }
  const { unreadable } = await recoverCluster(directory);
  expect([...unreadable.keys()]).toEqual([2, 3]);
});

test('a recovered cluster has a new identity, and takes no data from the folder of another cluster', async () => {
  const identity = `upgraded-${'a'.repeat(16)}`;
  writeClusterFile(directory, { ...readClusterFile(directory)!, identity });
  markFolder(join(directory, 'store-2'), { cluster: 'b'.repeat(16), storeId: 2 });
  lose(3);
  const { unreadable } = await recoverCluster(directory);
  expect(unreadable.get(2)).toContain('belongs to store 2 of cluster bbbb');
  const cluster = readClusterFile(directory)!.identity!;
  expect(cluster).toMatch(/^[0-9a-f]{16}$/);
  for (const kind of ['store', 'scheduler']) checkFolder(join(directory, `${kind}-4`), { cluster, storeId: 4 });
});

test('a cluster with a majority, and one without any store, are refused, and nothing is changed', async () => {
  lose(3);
  const before = readClusterFile(directory);
  expect((await recoverCluster(directory)).diagnosis).toMatchObject({ verdict: 'whole', mayRecover: false });
  for (const storeId of [1, 2]) lose(storeId);
  expect((await recoverCluster(directory)).diagnosis.steps).toEqual([{ kind: 'start-over' }]);
  expect(readClusterFile(directory)).toEqual(before);
});

test('if only the folders of the scheduler are lost, all data are recovered', async () => {
  const scheduler = { founders: [1, 2, 3], initialized: new Set([1, 2, 3]), replicas: 3 };
  writeClusterFile(directory, { ...readClusterFile(directory)!, scheduler });
  expect(await recoverCluster(directory)).toMatchObject({ storeId: 4, lost: [], incomplete: [] });
  expect(await entriesOf(4)).toEqual(EXPECTED);
});

test('a store on a full disk does not count as lost', async () => {
  lose(3);
  const full = new TypeKVError('DiskError', 'IO error: 000005.ldb: No space left on device');
  jest.spyOn(LevelEngine.prototype, 'open').mockRejectedValueOnce(full);
  await expect(recoverCluster(directory)).rejects.toThrow('free some space');
  expect([...readClusterFile(directory)!.addresses.keys()]).toEqual([1, 2, 3]);
});

test('an undone recovery keeps its folder, and an interrupted one leaves none', async () => {
  for (const storeId of [2, 3]) lose(storeId);
  const before = readClusterFile(directory)!;
  jest.spyOn(LevelEngine.prototype, 'write').mockRejectedValueOnce(new Error('interrupted'));
  await expect(recoverCluster(directory)).rejects.toThrow('interrupted');
  expect(await recoverCluster(directory)).toMatchObject({ storeId: 4 });
  expect(existsSync(join(directory, 'unfinished-recovery'))).toBe(false);
  const put = { type: 'put', cf: 'default', key: bytesOf('new'), value: bytesOf('value') } as const;
  await withDisk('store-4', (engine) => engine.write([put], { sync: true }));
  writeClusterFile(directory, before);
  expect(await recoverCluster(directory)).toMatchObject({ storeId: 5 });
  expect([await entriesOf(4), await entriesOf(5)]).toEqual([[...EXPECTED, 'new value'], EXPECTED]);
});

test.each([1, 2])('with the options of the last start, the new store listens where store %i did', async (first) => {
  const known = readClusterFile(directory)!;
  writeClusterFile(directory, { ...known, addresses: new Map([...known.addresses].slice(first - 1)) });
  for (const storeId of [1, 2]) lose(storeId);
  await recoverCluster(directory);
  const { addresses } = placeStores({ directory, listen: known.addresses.get(1)! }, readClusterFile(directory));
  expect(addresses).toEqual(new Map([[4, known.addresses.get(first)]]));
});

describe('with the directories of other machines', () => {
  /** Makes the directory of a machine that has one store of a release's cluster. Nothing listens at its addresses. */
  function machine(
    release: string,
    storeId: number,
    name = `${release}-${storeId}`,
    changes: Partial<ClusterFile> = {},
  ): string {
    const place = RELEASED_FILES.of(release).restore(join(directory, name), 'data');
    const known = readClusterFile(place)!;
    const all = [1, 2, 3].map((id): [number, string] => [id, `127.0.0.1:${firstPort + id - 1}`]);
    const addresses = new Map(all.filter(([id]) => id === storeId));
    const others = new Map(all.filter(([id]) => id !== storeId));
    writeClusterFile(place, { ...known, addresses, network: { listen: addresses, others }, ...changes });
    return place;
  }

  let firstPort: number;
  beforeAll(async () => void (firstPort = await freePorts(3)));

  test.each(RELEASED_FILES.releasesWith('data/scheduler-1'))(
    'release %s: all data come from a given directory, whose data stay',
    async (release) => {
      const [own, given] = [machine(release, 1), machine(release, 2)];
      rmSync(join(own, 'store-1'), { recursive: true });
      const before = await withDisk(`${release}-2/store-2`, contentOf);
      const { storeId, lost, diagnosis } = await recoverCluster(own, given);
      expect([lost, diagnosis.ifGone?.stores]).toEqual([[], [3]]);
      const isData = ({ cf }: WriteOperation): boolean => cf !== 'raft';
      const recovered = await withDisk(`${release}-1/store-${storeId}`, contentOf);
      // A follower may stop before it has applied its last entry. Recovery applies it, as the leader has done.
      const disks = await Promise.all([1, 2, 3].map((id) => withDisk(`${release}-2/store-${id}`, contentOf)));
      const [fullest] = disks.map((disk) => disk.filter(isData)).sort((left, right) => right.length - left.length);
      expect(recovered.filter(isData)).toEqual(fullest);
      expect(await withDisk(`${release}-2/store-2`, contentOf)).toEqual(before);
    },
  );

  test('a directory of another cluster, a store that is given twice, and a wrong path are refused', async () => {
    const own = machine('0.6.0', 1);
    const before = readClusterFile(own);
    const refusals = [
      [[machine('0.5.0', 2)], 'another cluster'],
      [[machine('0.1.0', 2)], 'another cluster'],
      [[own], 'store 1 is given twice'],
      [[machine('0.6.0', 2), machine('0.6.0', 2, 'copy')], 'store 2 is given twice'],
      [[join(own, 'store-1')], 'no cluster'],
    ] as const;
    for (const [given, reason] of refusals) await expect(recoverCluster(own, ...given)).rejects.toThrow(reason);
    expect(readClusterFile(own)).toEqual(before);
  });

  test('without identities, a directory that names no store of this cluster is refused', async () => {
    const addresses = new Map([[2, '127.0.0.2:1']]);
    const other = machine('0.1.0', 2, 'other', { addresses, network: { listen: addresses, others: new Map() } });
    await expect(recoverCluster(machine('0.1.0', 1), other)).rejects.toThrow('another cluster');
  });

  test('the size of regions comes from any directory that knows it', async () => {
    const own = machine('0.6.0', 1, 'own', { scheduler: { founders: [2], initialized: new Set([1]), replicas: 3 } });
    await recoverCluster(own, machine('0.6.0', 2));
    expect(readClusterFile(own)!.scheduler!.regionMaxBytes).toBe(4096);
  });

  test('disks with all majorities are recovered without a loss, because their machines may be broken', async () => {
    const plan = await recoverCluster(machine('0.6.0', 1), machine('0.6.0', 2));
    expect(plan).toMatchObject({ storeId: 4, hasMajorities: true, lost: [], incomplete: [] });
  });
});
