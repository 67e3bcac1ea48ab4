/**
 * Goal: a command that prints a cluster's data prints all of them, or fails. Method: run each one in a shell, with a
 * full disk, a closed pipe, and a file that other users could read.
 */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import { freePorts } from '#server/supervisor/free-ports';

import { type Ended, ended } from '../cli/testing/run-typekv';

/** More than one page of a scan, and more bytes than one chunk of output. */
const ENTRIES = 1_500;
const FEED = 'typekv changefeed --solution reference --from 0 --once';

const home = mkdtempSync(join(tmpdir(), 'typekv-output-'));

function shell(command: string): Promise<Ended> {
  const script = `umask 022; typekv() { "$NODE" "$TYPEKV" "$@"; }; ${command}`;
  const env = { ...process.env, NODE: process.execPath, TYPEKV: join(PROJECT_ROOT, 'typekv') };
  return ended(spawn('bash', ['-o', 'pipefail', '-c', script], { cwd: home, env, stdio: ['ignore', 'pipe', 'pipe'] }));
}

const linesOf = (file: string): string[] => readFileSync(join(home, file), 'utf8').split('\n').slice(0, -1);

beforeAll(async () => {
  const entries = Array.from({ length: ENTRIES }, (_, i) => ({ key: `k${i}`, value: 'v'.repeat(100) }));
  const lines = [{ typekv: 1 }, ...entries, ...entries.map((entry) => ({ cf: 'default', ...entry }))];
  const dump = [...lines, { entries: 2 * ENTRIES }].map((line) => `${JSON.stringify(line)}\n`);
  writeFileSync(join(home, 'input.jsonl'), dump.join(''));
  const start = `typekv cluster --detach --solution reference --stores 1 --base-port ${await freePorts(1)}`;
  expect(await shell(`${start} && typekv kv import input.jsonl`)).toMatchObject({ status: EXIT.pass });
});

afterAll(async () => {
  await shell('typekv cluster stop');
  rmSync(home, { recursive: true });
});

describe.each([
  ['typekv kv get k1', 1],
  ['typekv kv scan', ENTRIES],
  ['typekv kv txn scan', ENTRIES],
  ['typekv kv shell <<< scan', ENTRIES],
  ['typekv kv export', 2 * ENTRIES + 2],
  [FEED, ENTRIES],
])('%s', (command, lines) => {
  test('prints all its lines, into a file that only its owner can read', async () => {
    const { status } = await shell(`rm -f output; ${command} > output`);
    const mode = statSync(join(home, 'output')).mode & 0o777;
    expect([status, linesOf('output').length, mode]).toEqual([EXIT.pass, lines, 0o600]);
  });

  test('fails with a full disk, and with a closed pipe', async () => {
    expect(await shell(`${command} > /dev/full`)).toMatchObject({
      status: EXIT.internalError,
      stderr: 'The output is incomplete: it could not be written (the disk is full).\n',
    });
    expect(await shell(`${command} | true`)).toMatchObject({ status: EXIT.closedPipe, stderr: '' });
  });
});

test.each([
  ['a device', 'typekv kv export /dev/full', 'is not a regular file'],
  ['a file that the disk cuts short', 'ulimit -f 50; typekv kv export cut', 'the file is too large'],
])('an export to %s fails, and says why', async (_, command, reason) => {
  expect(await shell(command)).toMatchObject({ status: EXIT.usage, stderr: expect.stringContaining(reason) as string });
});

test('a scan stops at the limit that the user gives', async () => {
  const { status, stdout } = await shell('typekv kv scan --limit 7 | wc -l');
  expect([status, Number(stdout)]).toEqual([EXIT.pass, 7]);
});

test('a feed that resumes after its output was lost omits no change, and leaves no cut line', async () => {
  const feed = `${FEED} --position position`;
  await shell(`${feed} > /dev/full; ${feed} | true; (ulimit -f 50; ${feed} >> changes); ${feed} >> changes`);
  const keys = linesOf('changes').map((line) => (JSON.parse(line) as { key: string }).key);
  expect(new Set(keys).size).toBe(ENTRIES);
});
