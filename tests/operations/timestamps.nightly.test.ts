/**
 * Goal: timestamps stay unique and ascending while the scheduler moves from process to process. Method: every few
 * seconds, kill the real process that hosts the scheduler. Meanwhile, 50 clients on ten connections request one
 * timestamp after the other.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { expectAscending, requestAll } from '#cluster/scheduler/testing/timestamp-clients';
import { Unavailable } from '#kit/unavailable';
import { ClusterClient } from '#server/connect/cluster-client';
import { readClusterFile } from '#server/directory/cluster-file';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { freePorts } from '#server/supervisor/free-ports';

import { type Ended, runTypekv } from '../cli/testing/run-typekv';

jest.setTimeout(1_800_000);

const TIMESTAMPS = 1_000_000;
const CLIENTS = 50;
const CONNECTIONS = 10;
const PAUSE_MS = 6_000;

const directory = mkdtempSync(join(tmpdir(), 'typekv-timestamps-'));

afterAll(async () => {
  await cluster('stop');
  rmSync(directory, { recursive: true, force: true });
});

const cluster = (...words: string[]): Promise<Ended> => runTypekv('cluster', ...words, '--directory', directory);

/**
 * Kills the process that hosts the scheduler, again and again.
 * @returns a function that stops the killing and returns the number of kills
 */
function killSchedulers(): () => Promise<number> {
  let [kills, isOver] = [0, false];
  const run = async (): Promise<void> => {
    while (!isOver) {
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      const { scheduler, stores } = JSON.parse((await cluster('status', '--json')).stdout) as ClusterStatus;
      const host = stores.find(({ id }) => id === scheduler)?.process;
      if (host == null || isOver) continue;
      process.kill(host, 'SIGKILL');
      kills++;
    }
  };
  const running = run();
  return async () => {
    isOver = true;
    await running;
    return kills;
  };
}

test('a million timestamps are unique and ascend per client and in real time, despite scheduler kills', async () => {
  const options = ['--base-port', String(await freePorts(3)), '--solution', 'reference'];
  expect((await cluster('--detach', ...options)).status).toBe(EXIT.pass);
  const clients = Array.from({ length: CONNECTIONS }, () => new ClusterClient(readClusterFile(directory)!));
  let next = 0;
  const timestamp = async (): Promise<bigint> => {
    const { scheduler } = clients[next++ % CONNECTIONS]!;
    for (;;) {
      try {
        return await scheduler!.client.timestamp();
      } catch (error) {
        if (!(error instanceof Unavailable)) throw error;
      }
    }
  };
  const stop = killSchedulers();
  const found = await requestAll({ timestamp }, CLIENTS, TIMESTAMPS / CLIENTS);
  const kills = await stop();
  for (const client of clients) client.close();
  found.forEach(expectAscending);
  expect(new Set(found.flat()).size).toBe(TIMESTAMPS);
  expect(readFileSync(join(directory, 'output.txt'), 'utf8')).toContain('SIGKILL');
  expect(kills).toBeGreaterThan(1);
});
