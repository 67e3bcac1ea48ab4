/**
 * Goal: the stores of a cluster can be replaced while clients work, and no acknowledged write is lost. Method: run the
 * commands as a user types them, on real processes. The regions are small, so that they split and move. In the end none
 * of the first three stores is left, so the scheduler has moved, too.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { ClusterClient } from '#server/connect/cluster-client';
import { readClusterFile } from '#server/directory/cluster-file';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { freePorts } from '#server/supervisor/free-ports';

import { type Ended, runTypekv } from '../cli/testing/run-typekv';
import { kvClient, WriteLoad } from './testing/write-load';

const directory = mkdtempSync(join(tmpdir(), 'typekv-changes-'));

afterAll(async () => {
  await cluster('stop');
  rmSync(directory, { recursive: true, force: true });
});

function cluster(...words: string[]): Promise<Ended> {
  return runTypekv('cluster', ...words, '--directory', directory);
}

async function done(...words: string[]): Promise<string> {
  const { status, stdout, stderr } = await cluster(...words);
  // On a busy machine, a command says for what it waits.
  expect([status, stderr.replace(/^(Still w|W)aiting for .*\n/gm, '')]).toEqual([EXIT.pass, '']);
  return stdout;
}

async function status(): Promise<ClusterStatus> {
  return JSON.parse(await done('status', '--json')) as ClusterStatus;
}

test('stores join, leave and are replaced under load; the commands say what happened; nothing is lost', async () => {
  const options = ['--base-port', String(await freePorts(6)), '--solution', 'reference', '--region-size', '20KiB'];
  expect(await done('--detach', ...options)).toContain('Up, in the background.');
  const load = new WriteLoad(readClusterFile(directory)!, 2);
  await load.more(600);

  const tooFew = 'only 2 other stores would remain. Add a store first';
  expect(await cluster('remove-store', '1')).toMatchObject({
    status: EXIT.failed,
    stderr: expect.stringContaining(tooFew),
  });
  expect(await done('add-store')).toMatch(/^store 4 {2}127\.0\.0\.1:\d+ {2}process \d+\n$/);
  expect(await done('remove-store', '1')).toContain('store 1 was removed.\n');

  const { stores } = await status();
  process.kill(stores[1]!.process!, 'SIGKILL');
  rmSync(join(directory, 'store-2'), { recursive: true });
  expect(await done('replace-store', '2')).toContain('store 2 was replaced by store 5.\n');
  expect(await done('replace-store', '3')).toContain('store 3 was replaced by store 6.\n');
  await load.more(200);
  await load.stop();

  const after = await status();
  expect(after.stores.map(({ state }) => state)).toEqual(['tombstone', 'tombstone', 'tombstone', 'up', 'up', 'up']);
  expect(after.schedulerMembers).toHaveLength(3);
  expect(after.regions.length).toBeGreaterThan(1);
  for (const { stores: replicas } of after.regions) expect(replicas).toEqual([4, 5, 6]);

  const client = new ClusterClient(readClusterFile(directory)!);
  const found = await kvClient(client).scan({ startKey: new Uint8Array(0), limit: 1_000_000 });
  client.close();
  const keys = new Set(found.kind === 'answered' ? found.response.map(({ key }) => new TextDecoder().decode(key)) : []);
  expect([...load.outcomes.acknowledged].filter((key) => !keys.has(key))).toEqual([]);
  expect([...load.outcomes.refused].filter((key) => keys.has(key))).toEqual([]);
  expect(readFileSync(join(directory, 'output.txt'), 'utf8')).toMatch(/\n\d+ regions: \d+ on store \d/);
});
