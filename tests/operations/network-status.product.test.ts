/**
 * Goal: real stores tell `cluster status` what it needs in a network fault. Method: each of three machines is a folder
 * with a loopback address. The third is behind a proxy, which can drop all that is sent to it, like a firewall. Its own
 * connections to the others keep working.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect as dial, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { connect } from '#server/connect/connect';
import { type ClusterStatus, isComplete } from '#server/supervisor/cluster-status';
import { callCluster } from '#server/supervisor/control-client';
import { freePorts } from '#server/supervisor/free-ports';
import { type Pending, waitUntil } from '#server/system/waiting';

import { ended, withoutNpm } from '../cli/testing/run-typekv';

const home = mkdtempSync(join(tmpdir(), 'typekv-network-'));
const sockets = new Set<Socket>();
let port: number;
let isCut = false;

const proxy = createServer((near) => {
  const far = dial(port + 2, '127.0.0.3');
  const forward = (from: Socket, to: Socket): void => {
    sockets.add(from);
    from.on('data', (data) => isCut || to.write(data));
    from.on('close', () => to.destroy()).on('error', () => undefined);
  };
  forward(near, far);
  forward(far, near);
});

async function cluster(machine: string, command: string): Promise<{ status: number | null; text: string }> {
  const words = [join(PROJECT_ROOT, 'typekv'), 'cluster', ...command.split(' '), '--directory', machine];
  const { status, stdout, stderr } = await ended(spawn(process.execPath, words, { cwd: home, env: withoutNpm() }));
  return { status, text: stdout + stderr };
}

function untilStatus(holds: (status: ClusterStatus) => boolean): Promise<ClusterStatus> {
  const look = async (): Promise<Pending | { result: ClusterStatus }> => {
    const status = (await callCluster<ClusterStatus>(join(home, 'a'), 'GET', '/status'))!;
    return holds(status) ? { result: status } : { what: `another status than ${JSON.stringify(status)}` };
  };
  return waitUntil(look, { patienceMs: 90_000 });
}

function isHealthy({ regions, schedulerVoters, warnings }: ClusterStatus): boolean {
  const isReplicated = regions.every(({ lag, learners }) => lag.length === 2 && learners.length === 0);
  return isComplete(regions) && isReplicated && schedulerVoters?.length === 3 && warnings.length === 0;
}

beforeAll(async () => {
  port = await freePorts(4);
  await once(proxy.listen(port + 3, '127.0.0.3'), 'listening');
  const places = {
    a: `--stores 1 --listen 127.0.0.1:${port}`,
    b: `join 127.0.0.1:${port} --listen 127.0.0.2:${port + 1}`,
    c: `join 127.0.0.1:${port} --listen 127.0.0.3:${port + 2} --advertise 127.0.0.3:${port + 3}`,
  };
  for (const [machine, place] of Object.entries(places))
    expect(await cluster(machine, `${place} --detach --solution reference`)).toMatchObject({ status: 0 });
});

afterAll(async () => {
  for (const socket of sockets) socket.destroy();
  proxy.close();
  await Promise.all(['a', 'b', 'c'].map((machine) => callCluster(join(home, machine), 'POST', '/stop')));
  rmSync(home, { recursive: true });
});

test('a store behind a firewall is unreachable and stalled, cannot be removed, and is down once it stops', async () => {
  const { id } = (await untilStatus(isHealthy)).stores.find(({ address }) => address!.startsWith('127.0.0.3'))!;
  const third = ({ stores }: ClusterStatus) => stores.find((store) => store.id === id)!;

  isCut = true;
  const database = await connect({ directory: join(home, 'a'), timeoutMs: 60_000 });
  await database.put('key', 'value').finally(() => database.close());
  const status = await untilStatus(({ regions }) => regions[0]!.stalled !== undefined);
  expect(status.regions[0]!.stalled).toEqual([id]);
  expect(third(status)).toMatchObject({ state: 'up', answers: false });
  const { text } = await cluster('a', 'status');
  expect(text).toContain(`store ${id} cannot be reached from this machine, but it runs.`);
  expect(text).toContain(`Store ${id} makes no progress in 1 region`);
  expect(text).not.toMatch(/down|remove-store|recover/);
  expect(await cluster('a', `remove-store ${id}`)).toMatchObject({
    status: 1,
    text: expect.stringContaining('cannot be reached from this machine. Nothing was changed.'),
  });

  // The connections have lost bytes, so they cannot continue.
  for (const socket of sockets) socket.destroy();
  isCut = false;
  expect((await untilStatus(isHealthy)).regions[0]!.stalled).toBeUndefined();

  await cluster('c', 'stop');
  expect(third(await untilStatus((found) => third(found).state === 'down')).heardBy).toBeUndefined();
});
