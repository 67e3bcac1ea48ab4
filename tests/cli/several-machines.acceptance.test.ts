/**
 * Goal: a cluster of several machines works as documented, and survives the loss of one machine. Method: run the page's
 * commands as they are written. Each machine is imitated by a folder and a loopback address: 127.77.0.1 instead of
 * 10.0.0.1.
 */
import { spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { REFRESH_MS } from '#cluster/members/discovery';
import { connect, textOf } from '#server/connect/connect';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { callCluster } from '#server/supervisor/control-client';
import { PROJECT_ROOT } from '#grader/root';

import { type Ended, ended } from './testing/run-typekv';
const folder = mkdtempSync(join(tmpdir(), 'typekv-machines-'));
const machine = (i: number): string => join(folder, String(i));

/** Runs a command of the page on a machine. */
function run(command: string, on: number): Promise<Ended> {
  const here = command
    .replaceAll('10.0.0.', '127.77.0.')
    .replaceAll('npx typekv', `"${process.execPath}" "${join(PROJECT_ROOT, 'typekv')}"`);
  return ended(spawn('bash', ['-e', '-c', here], { cwd: machine(on) }));
}

async function done(command: string, on: number): Promise<string> {
  const { status, stdout, stderr } = await run(command, on);
  if (status !== 0) throw new Error(`${command}\n${stdout}${stderr}`);
  return stdout;
}

/** The commands of each example of the page's section, and the output that it shows. */
function examples(): { readonly commands: string; readonly output: string }[] {
  const page = readFileSync(join(PROJECT_ROOT, 'docs/cluster-operation.md'), 'utf8');
  const section = page.split(/^## /m).find((text) => text.startsWith('Several machines'))!;
  return [...section.matchAll(/^```console\n(.*?)^```/gms)].map(([, text]) => {
    const lines = text!.split('\n').slice(0, -1);
    const isCommand = (line: string): boolean => /^(\$| {2})/.test(line);
    return {
      commands: lines
        .filter(isCommand)
        .map((line) => line.replace(/^\$ /, ''))
        .join('\n'),
      output: lines
        .filter((line) => !isCommand(line))
        .map((line) => `${line}\n`)
        .join(''),
    };
  });
}

/** Calls the supervisor of a machine. That costs much less than a command. */
function ask<Result>(on: number, method: 'GET' | 'POST', path: string): Promise<Result | undefined> {
  return callCluster<Result>(join(machine(on), '.cluster'), method, path);
}

/** Waits until the cluster's status satisfies `holds`. On a timeout, the failure shows the status. */
async function until(holds: (status: ClusterStatus) => boolean, on: number): Promise<ClusterStatus> {
  const end = Date.now() + 200_000;
  for (;;) {
    const status = (await ask<ClusterStatus>(on, 'GET', '/status'))!;
    if (holds(status)) return status;
    if (Date.now() > end) throw new Error(`the cluster stays as it is: ${JSON.stringify(status, null, 1)}`);
    await new Promise((resolve) => setTimeout(resolve, 300));
  }
}

const isReplicated = ({ regions, schedulerMembers }: ClusterStatus): boolean =>
  schedulerMembers.length === 3 &&
  regions.every(
    ({ stores, pending, learners, leader }) =>
      stores.length === 3 && pending.length + learners.length === 0 && leader !== null,
  );

afterAll(async () => {
  await Promise.allSettled([1, 2, 3].map((i) => ask(i, 'POST', '/stop')));
  rmSync(folder, { recursive: true });
});

test("three machines form a cluster with the page's commands, and two continue without the first", async () => {
  const [certificates, first, second, third, client] = examples();
  for (const i of [1, 2, 3]) mkdirSync(machine(i));
  await done(certificates!.commands, 1);
  for (const i of [2, 3])
    for (const file of ['token', 'ca.pem', `store-${i}.pem`, `store-${i}-key.pem`])
      cpSync(join(machine(1), file), join(machine(i), file));
  await done(first!.commands, 1);
  const [ca, tokenFile] = ['ca.pem', 'token'].map((file) => join(machine(1), file));
  // This client is told only of the first machine, and is idle until that machine is gone.
  const database = await connect({ address: '127.77.0.1:20160', ca: ca!, tokenFile: tokenFile! });
  const recordedBeforeJoins = readFileSync(join(machine(1), '.cluster/cluster.json'));
  await Promise.all([done(second!.commands, 2), done(third!.commands, 3)]);
  expect(await done(client!.commands, 3)).toBe(client!.output);

  const { stores } = await until(isReplicated, 2);
  expect(stores.map(({ address, state }) => `${address} ${state}`).sort()).toEqual(
    [1, 2, 3].map((i) => `127.77.0.${i}:20160 up`),
  );
  const token = readFileSync(join(machine(1), 'token'), 'latin1').trim();
  const processes = await done(`ps -eo args; cat .cluster/output.txt .cluster/cluster.json`, 2);
  expect(processes).not.toContain(token);

  await new Promise((resolve) => setTimeout(resolve, 2 * REFRESH_MS));
  await ask(1, 'POST', '/stop');
  await database.put('after', 'the loss');
  expect(textOf(await database.get('after'))).toBe('the loss');
  await database.close();

  // The machine comes back with the options of its last start, even if it has not recorded the joins.
  writeFileSync(join(machine(1), '.cluster/cluster.json'), recordedBeforeJoins);
  await done('npx typekv cluster --detach --solution reference', 1);
  expect(await done('npx typekv kv get greeting', 1)).toBe('hello\n');
});
