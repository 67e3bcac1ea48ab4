/**
 * Goal: a breakpoint that an editor sets in a solution's file is hit, and the debugger shows the right line. Method: a
 * thread sets the breakpoint by file and line through the inspector, using the source map of the loaded script. See
 * `breakpoint-probe.js`.
 */
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { breakReference } from '#grader/run/testing/broken-solution';

import { runTypekv, runTypekvWithProbe } from './testing/run-typekv';
const ONE_SEED = ['grade', 'lab1', '--no-type-check', '--test', 'put-then-get', '--seed', '3', '--in-process'];
const LINES_BEFORE = 40;

test('a breakpoint in the code of a part is hit at its line', async () => {
  // Put long types and comments before the breakpoint. The compiler removes them, so only the source map gives the
  // right line.
  const types = Array.from(
    { length: LINES_BEFORE },
    (_, i) => `/** A type. */\ninterface Unused${i} {\n  readonly field: string;\n}\n`,
  ).join('');
  const marked = '    await storage.write([';
  let line = 0;
  const solution = breakReference({
    'raw-api.ts': (text) => {
      const longer = text.replace(/^(?=export async function rawPut)/m, types);
      line = longer.slice(0, longer.indexOf(marked)).split('\n').length;
      return longer;
    },
  });
  const file = join(solution.folder, 'lab1', 'raw-api.ts');
  const { status, stdout } = await runTypekvWithProbe(`${file}:${line}`, ...ONE_SEED, '--solution', solution.folder);
  solution.discard();
  expect(line).toBeGreaterThan(LINES_BEFORE * 4);
  expect([status, stdout]).toEqual([EXIT.pass, expect.stringContaining(`paused in rawPut at ${file}:${line}\n`)]);
});

test('the run in this process gives the trace that a worker gives', async () => {
  const [here, worker] = await Promise.all(
    [ONE_SEED, ONE_SEED.slice(0, -1)].map((words) => runTypekv(...words, '--solution', 'reference')),
  );
  const traceOf = ({ stdout }: { stdout: string }): string | undefined => /trace ([0-9a-f]{16})/.exec(stdout)?.[1];
  expect(traceOf(here!)).toBe(traceOf(worker!));
  expect(traceOf(here!)).toBeDefined();
});

test('an error has the same lines of the solution in this process and in a worker', async () => {
  const solution = breakReference({
    'raw-api.ts': (text) =>
      text.replace(/(?=^ {2}return request\.cf)/m, "  if (request.cf === '') throw new Error('x');\n"),
  });
  const [here, worker] = await Promise.all(
    [ONE_SEED, ONE_SEED.slice(0, -1)].map((words) =>
      runTypekv(...words, '--solution', solution.folder, '--report', join(solution.folder, 'reports')),
    ),
  );
  solution.discard();
  const frames = ({ stdout }: { stdout: string }): string[] =>
    stdout.split('\n').filter((line) => /^ +at .*raw-api\.ts:\d+/.test(line));
  expect(frames(here!)).toHaveLength(2);
  expect(frames(here!)).toEqual(frames(worker!));
  expect(here!.stdout).toContain('--replay');
});

test('without a seed, --in-process says what to add', async () => {
  const { status, stderr } = await runTypekv('grade', 'lab1', '--in-process');
  expect([status, stderr]).toEqual([
    EXIT.usage,
    '--in-process runs one seed: add --seed N or --replay FILE, for example --seed 1.\n',
  ]);
});
