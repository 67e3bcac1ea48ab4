/**
 * Goal: if a bug in a solution keeps a real cluster from working, the commands point to the code. Method: inject a bug
 * into a copy of the reference, and run a cluster of one store with it.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { callCluster } from '#server/supervisor/control-client';
import { freePorts } from '#server/supervisor/free-ports';

import { type Ended, runTypekv } from './testing/run-typekv';

let home: string;
let directory: string;
let solution: string;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'typekv-bugs-'));
  [directory, solution] = [join(home, 'data'), join(home, 'solution')];
  cpSync(join(PROJECT_ROOT, 'reference'), solution, { recursive: true });
});

afterEach(async () => {
  await callCluster(directory, 'POST', '/stop');
  rmSync(home, { recursive: true });
});

function inject(file: string, correct: RegExp, wrong: string): void {
  const text = readFileSync(join(solution, file), 'utf8');
  expect(text).toMatch(correct);
  writeFileSync(join(solution, file), text.replace(correct, wrong));
}

const run = (...words: string[]): Promise<Ended> => runTypekv(...words, '--directory', directory);

async function start(code: string): Promise<Ended> {
  return run('cluster', '--detach', '--stores', '1', '--solution', code, '--base-port', String(await freePorts(1)));
}

test('kv and status point to the tests if a store does not answer', async () => {
  expect(await start(solution)).toMatchObject({ status: 0 });
  const { stores } = JSON.parse((await run('cluster', 'status', '--json')).stdout) as { stores: { process: number }[] };
  // From outside, a paused process looks like one in an endless loop.
  process.kill(stores[0]!.process, 'SIGSTOP');
  const results = await Promise.all([run('kv', '--timeout', '1', 'put', 'a', '1'), run('cluster', 'status')]);
  for (const { stdout, stderr } of results) expect(stdout + stderr).toContain(`typekv grade --solution ${solution}`);
});

test('if correct code does not start on the data of wrong code, the start advises another directory', async () => {
  inject('lab2b/peer-storage.ts', /if \(hardState !== undefined\) peer\.raftState.*/, '');
  await start(solution);
  await run('kv', '--timeout', '30', 'put', 'a', '1');
  await run('cluster', 'stop');
  const { status, stderr } = await start('reference');
  expect([status, stderr]).toEqual([1, expect.stringMatching(/may have damaged the data.*another --directory/)]);
  expect(stderr).not.toContain('recover');
});

test('serve does not call an error of the solution an internal one', async () => {
  inject('lab1/standalone-storage.ts', /start\(\): Promise<void> \{/, "$& throw new RangeError('a bug');");
  const { status, stderr } = await runTypekv('serve', '--engine=mem', '--solution', solution, '--listen=127.0.0.1:0');
  expect([status, stderr]).toEqual([1, expect.stringMatching(/RangeError: a bug[^]*npx typekv grade/)]);
});
