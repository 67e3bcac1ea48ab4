/**
 * Goal: a cluster of processes loses no acknowledged write when a process is killed, when all processes restart, or
 * when an earlier version wrote its data. Method: each test starts three real processes on real disks from the data of
 * a release, and puts them under load. Afterwards it compares the answers that the clients got with the stored data.
 * The load is a number of puts, not a duration, so the verdict does not depend on the machine.
 */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { storeProgram } from '#operations/store-program';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { ClusterClient } from '#server/connect/cluster-client';
import type { StoreInspection } from '#server/store-process/store-inspection';
import { freePorts } from '#server/supervisor/free-ports';
import { type ClusterHealth, healthOf } from '#server/supervisor/health';
import { LocalCluster } from '#server/supervisor/local-cluster';
import { readClusterFile } from '#server/directory/cluster-file';

import { kvClient, type PutOutcomes, WriteLoad } from './testing/write-load';

const STORES = 3;
let directory: string;
let cluster: LocalCluster | undefined;

beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'typekv-cluster-'))));

afterEach(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** Tracks which store is the leader of the highest term seen so far. */
class Leader {
  storeId = 0;
  private term = 0;

  readonly heard = (storeId: number, term: number): void => {
    if (term > this.term) [this.storeId, this.term] = [storeId, term];
  };
}

/** The same requests were run on every release: `key-3` and `key-8` were deleted, and `key-2` was put twice. */
const RELEASED_ENTRIES = [1, 2, 4, 5, 6, 7, 9].map((i) => [`key-${i}`, i === 2 ? 'changed' : `value-${i}`]);

async function entriesOf({ record }: LocalCluster): Promise<ReadonlyMap<string, string>> {
  const client = new ClusterClient(record);
  try {
    const result = await kvClient(client).scan({ startKey: new Uint8Array(0), limit: 1_000_000 });
    if (result.kind !== 'answered') throw new Error(`the scan ended as ${result.kind}`);
    const text = new TextDecoder();
    return new Map(result.response.map(({ key, value }) => [text.decode(key), text.decode(value)]));
  } finally {
    client.close();
  }
}

function check(entries: ReadonlyMap<string, string>, { acknowledged, refused, unknown }: PutOutcomes): void {
  const old = [...entries].filter(([key]) => key.startsWith('key-'));
  expect(old).toEqual(RELEASED_ENTRIES);
  expect([...acknowledged].filter((key) => entries.get(key) !== key)).toEqual([]);
  expect([...refused].filter((key) => entries.has(key))).toEqual([]);
  // Every stored key was put by a client, with exactly this value.
  const others = [...entries].slice(0, -old.length);
  expect(others.filter(([key, value]) => key !== value || !(acknowledged.has(key) || unknown.has(key)))).toEqual([]);
}

/** The health at this very moment: it does not wait for the stores. */
function healthWithoutAnswers(local: LocalCluster): ClusterHealth {
  return healthOf(local.statusFrom(local.stores().map((store) => ({ ...store, inspection: undefined }))));
}

test('every acknowledged write survives kill -9 of the leader, its restart, and a restart of all stores', async () => {
  RELEASED_FILES.of('first').restore(directory, 'data');
  const leader = new Leader();
  const basePort = await freePorts(STORES);
  const options = { directory, basePort, program: storeProgram('reference'), events: { leads: leader.heard } };
  cluster = new LocalCluster(options);
  await cluster.start();
  const load = new WriteLoad(cluster.record, 16);
  await load.more(200);

  const killed = leader.storeId;
  await cluster.kill(killed);
  await load.more(200);
  expect(leader.storeId).not.toBe(killed);

  // The status calls the store neither down while it starts, nor stalled because of the time that it was away.
  const started = cluster.startStore(killed);
  const whileStarting = healthWithoutAnswers(cluster);
  await started;
  expect(whileStarting.stores[killed]).toBe('starting');
  let inspection: StoreInspection | undefined;
  while (inspection === undefined && cluster.hasProcess(killed)) inspection = await cluster.inspect(killed);
  expect(inspection?.hasJustReturned).toBe(true);
  await load.more(200);
  await load.stop();
  expect(load.outcomes.acknowledged.size).toBeGreaterThanOrEqual(600);

  // Kill a different store. Every quorum then includes the store that was killed and restarted earlier, which shows
  // that it has caught up with the log.
  await cluster.kill((killed % STORES) + 1);
  check(await entriesOf(cluster), load.outcomes);

  // The stores of the earlier release have agreed on one identity, and the supervisor has recorded it.
  const { identity } = readClusterFile(directory)!;
  expect(identity).toMatch(/^upgraded-/);
  for (const storeId of cluster.addresses.keys())
    expect(readFileSync(join(directory, `store-${storeId}`, 'identity.json'), 'utf8')).toContain(identity);

  await cluster.stop();
  expect(healthWithoutAnswers(cluster).verdict).toBe('stopped');
  cluster = new LocalCluster({ ...options, basePort: undefined });
  await cluster.start();
  check(await entriesOf(cluster), load.outcomes);
});

test('a store with lost or damaged data says why it does not start; only a majority starts and serves', async () => {
  RELEASED_FILES.of('second').restore(directory, 'data');
  let problems: string[] = [];
  const basePort = await freePorts(STORES);
  const events = { notStarted: ({ message }: Error) => void problems.push(message) };
  const options = { directory, basePort, program: storeProgram('reference'), events };
  cluster = new LocalCluster(options);
  await cluster.start();
  const load = new WriteLoad(cluster.record, 4);
  await load.more(100);
  await load.stop();
  await cluster.stop();

  renameSync(join(directory, 'store-2'), join(directory, 'away'));
  cluster = new LocalCluster(options);
  await cluster.start();
  expect(problems).toEqual([expect.stringContaining('store-2 has no data')]);
  check(await entriesOf(cluster), load.outcomes);
  await cluster.stop();

  // Restore the original folder of store 2, so that it has all its durable state again.
  renameSync(join(directory, 'away'), join(directory, 'store-2'));
  flipBit(join(directory, 'store-1'));
  problems = [];
  cluster = new LocalCluster(options);
  await cluster.start();
  expect(problems).toEqual([expect.stringMatching(/^store 1 does not start: .*store-1: \d+\.\w+ is damaged/)]);
  check(await entriesOf(cluster), load.outcomes);
  await cluster.stop();

  rmSync(join(directory, 'store-3'), { recursive: true });
  await expect(new LocalCluster(options).start()).rejects.toMatchObject({
    name: 'ClusterError',
    message: expect.stringContaining('store 1'),
  });
});

/** Changes a bit in the middle of the largest file of a store. */
function flipBit(folder: string): void {
  const files = readdirSync(folder).filter((name) => /\.(?:log|ldb)$/.test(name));
  const [largest] = files
    .map((name) => join(folder, name))
    .sort((left, right) => statSync(right).size - statSync(left).size);
  const bytes = readFileSync(largest!);
  bytes[bytes.length >> 1]! ^= 1;
  writeFileSync(largest!, bytes);
}

test('data of stores without cluster.json are refused: it is not known how many stores there were', async () => {
  mkdirSync(join(directory, 'store-1'));
  const start = new LocalCluster({ directory, program: storeProgram('reference') }).start();
  await expect(start).rejects.toMatchObject({
    name: 'ClusterError',
    message: expect.stringContaining('no cluster.json'),
  });
});
