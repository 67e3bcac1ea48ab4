/**
 * Goal: a store does not run on an older copy of its data, and all machines have the same settings. Method: run real
 * stores, with one directory per machine, and put copies of folders and directories back.
 */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { storeProgram } from '#operations/store-program';
import { connect, textOf } from '#server/connect/connect';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { freePorts } from '#server/supervisor/free-ports';
import { joinCluster } from '#server/supervisor/join-cluster';
import { LocalCluster, type LocalClusterOptions } from '#server/supervisor/local-cluster';
import type { SettingOptions } from '#server/supervisor/shared-settings';
import type { StoreEnd } from '#server/supervisor/supervised-store';

const program = storeProgram('reference');

let home: string;
let started: LocalCluster[];

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'typekv-old-copies-'));
  started = [];
});

afterEach(async () => {
  await stopAll();
  rmSync(home, { recursive: true });
});

async function start(machine: string, options: Partial<LocalClusterOptions> = {}): Promise<LocalCluster> {
  const cluster = new LocalCluster({ directory: join(home, machine), program, ...options });
  started.push(cluster);
  await cluster.start();
  return cluster;
}

async function stopAll(): Promise<void> {
  await Promise.all(started.map((cluster) => cluster.stop()));
}

/** @returns a function that puts the copy back */
function backUp(path: string): () => void {
  const copy = mkdtempSync(join(home, 'backup-'));
  cpSync(join(home, path), copy, { recursive: true });
  return () => {
    rmSync(join(home, path), { recursive: true });
    cpSync(copy, join(home, path), { recursive: true });
  };
}

/** Replaces the value of one key. @returns the previous value */
async function swap(value: string): Promise<string | undefined> {
  const database = await connect({ address: [...started[0]!.addresses.values()].join(','), timeoutMs: 60_000 });
  try {
    const before = await database.raw.get('key');
    await database.raw.put('key', value);
    return before && textOf(before);
  } finally {
    await database.close();
  }
}

async function until(cluster: LocalCluster, holds: (status: ClusterStatus) => boolean): Promise<void> {
  while (!holds(await cluster.status())) await sleep(100);
}

test('a store with an older folder does not start, and the others keep the acknowledged write', async () => {
  await start('a', { basePort: await freePorts(3) });
  await swap('old');
  await stopAll();
  const restore = backUp('a/store-2');
  await start('a');
  await swap('new');
  await stopAll();
  restore();

  const { stores } = await (await start('a')).status();
  const problem = { kind: 'damaged', message: expect.stringContaining('store-2 is an older copy') as string };
  expect(stores.map((store) => store.problem ?? undefined)).toEqual([undefined, problem, undefined]);
  expect(await swap('newer')).toBe('new');
});

test('a machine takes the settings of the cluster, and another value is refused by name', async () => {
  const port = await freePorts(2);
  await start('a', { stores: 1, basePort: port, regionMaxBytes: 102_400, raft: 'basic' });
  const joinWith = (options: SettingOptions): Promise<void> =>
    joinCluster(`127.0.0.1:${port}`, { directory: join(home, 'b'), basePort: port + 1, ...options });
  await expect(joinWith({ regionMaxBytes: 1024 })).rejects.toThrow('--region-size 1KiB differs from the cluster');
  await joinWith({});
  await expect(start('b', { raft: 'production' })).rejects.toThrow('--raft production differs from the cluster');

  const second = await start('b');
  const [storeId] = second.addresses.keys();
  expect((await second.inspect(storeId!))?.settings).toEqual({ replicas: 3, regionMaxBytes: 102_400, raft: 'basic' });
});

test('the backup of one machine is refused, but those of all machines start together', async () => {
  const port = await freePorts(3);
  const first = await start('a', { stores: 2, basePort: port });
  await joinCluster(`127.0.0.1:${port}`, { directory: join(home, 'b'), basePort: port + 2 });
  await start('b');
  const hasAllReplicas = ({ regions }: ClusterStatus): boolean =>
    regions.length > 0 && regions.every(({ lag }) => lag.filter(({ entries }) => entries === 0).length === 2);
  await until(first, hasAllReplicas);
  await swap('old');
  await stopAll();
  const [restoreFirst, restoreSecond] = [backUp('a'), backUp('b')];

  // The second machine starts late, so the leader is on the first one.
  const restarted = await start('a');
  await swap('new');
  const second = await start('b');
  await until(restarted, hasAllReplicas);
  await second.stop();
  restoreSecond();
  // On a busy machine, the proof can come after the start.
  const refusal = new Promise<string | undefined>((resolve) => {
    const events = { ended: (_: number, { failure }: StoreEnd) => resolve(failure?.message) };
    start('b', { events }).catch((error: Error) => resolve(error.message));
  });
  expect(await refusal).toContain('its data are an older copy');
  await stopAll();
  await expect(start('b')).rejects.toThrow('is an older copy');

  restoreFirst();
  restoreSecond();
  const [restored] = await Promise.all([start('a'), start('b')]);
  expect(await swap('newer')).toBe('old');
  await until(restored, hasAllReplicas);
});
