/**
 * Goal: a class is graded without intervention, and every run gives the same results. Method: grade six small
 * submissions with one test. Then repeat the grade: in the same output folder, in another folder, and on a worker of a
 * shared queue.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import type { ClassResults } from '#teach/class/results';
import { RedisServer, withRedis } from '#teach/class/testing/redis-server';
import { PROJECT_ROOT } from '#grader/root';

import { callTypekv } from './testing/call-typekv';
import { startTypekv } from './testing/run-typekv';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'typekv-test-'));
  const solutions = { ada: 'reference/lab1', ben: 'labs/lab1', 'eva <i>': 'labs/lab1' };
  for (const [name, source] of Object.entries(solutions))
    cpSync(join(PROJECT_ROOT, source), join(folder, 'class', name, 'lab1'), { recursive: true });
  write('finn/lab1/raw-api.ts', 'export const =');
  for (const home of ['finn', 'hal/labs']) write(`${home}/lab1/standalone-storage.ts`, '');
  write('gus.zip', 'PK damaged');
  write('hal/labs/lab1/raw-api.ts', 'export const rawDelete = 1;');
});
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string): void {
  const file = join(folder, 'class', name);
  mkdirSync(join(file, '..'), { recursive: true });
  writeFileSync(file, text);
}

/** The command line that grades the class into the folder `out`. */
function gradeInto(out: string): string[] {
  const options = ['--parts', 'lab1', '--test', 'delete', '--seeds', '1', '--allow-no-sandbox'];
  return ['class', join(folder, 'class'), '--out', join(folder, out), ...options];
}

/** The output files that must be identical in every run. */
function filesIn(out: string): ReadonlyMap<string, string> {
  const names = readdirSync(join(folder, out), { recursive: true, withFileTypes: true }).flatMap((entry) =>
    entry.isFile() && entry.name !== 'times.json' && !entry.parentPath.endsWith('.finished')
      ? [join(entry.parentPath, entry.name)]
      : [],
  );
  return new Map(names.sort().map((name) => [name.slice(join(folder, out).length), readFileSync(name, 'utf8')]));
}

test('every submission has a row, and a second run has the same files', async () => {
  const { status, stdout, stderr } = await callTypekv(...gradeInto('first'));
  expect([status, stderr]).toEqual([1, '']);
  expect(stdout).toContain('Found 6 submissions.');
  const { submissions } = JSON.parse(readFileSync(join(folder, 'first', 'class.json'), 'utf8')) as ClassResults;
  const rows = submissions.map(({ key, name, state, earned, tests }) => [
    key,
    name,
    state,
    earned > 0,
    tests[0]?.failure?.rule,
  ]);
  expect(rows).toEqual([
    ['ada', 'ada', 'graded', true, undefined],
    ['ben', 'ben', 'graded', false, 'not implemented'],
    ['eva-i', 'eva <i>', 'graded', false, 'not implemented'],
    ['finn', 'finn', 'graded', false, 'does not load'],
    ['gus', 'gus', 'unreadable', false, undefined],
    ['hal', 'hal', 'graded', false, 'exception'],
  ]);
  const files = filesIn('first');
  // A second run into the same output folder reuses the results, and grades no submission again.
  expect((await callTypekv(...gradeInto('first'))).stdout).not.toContain('/6 ');
  expect(filesIn('first')).toEqual(files);
});

withRedis().test('the workers of a queue write the same files', async () => {
  const server = await RedisServer.start();
  const worker = startTypekv('worker', '--queue', server.url, '--allow-no-sandbox');
  try {
    expect((await callTypekv(...gradeInto('second'), '--queue', server.url)).status).toBe(1);
    expect(filesIn('second')).toEqual(filesIn('first'));
  } finally {
    worker.kill('SIGTERM');
    server.stop();
  }
});
