/**
 * Goal: if a solution does something forbidden, only the tests that run this code fail, and they say why. Method: break
 * `rawDelete` of the reference, and run the test of deletes beside another test. Tests of the pool cover code that has
 * escaped from the loader (harness/workers/pool/misbehaving-worker.acceptance.test.ts); dishonest solutions are in
 * tests/grader/cheats.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { SPIN_CPU_SECONDS } from '#harness/workers/pool/protocol';

import { type GradePool, makePool } from './make-pool';
import { select } from './plan/plan';
import { runTests } from './run-tests';
import { foldersFor } from './plan/solution';
import { type BrokenSolution, atImport, breakReference, inDelete } from './testing/broken-solution';
import { runTest } from './testing/run-test';

let pool: GradePool;
beforeAll(() => (pool = makePool(1)));
afterAll(() => pool.close());
afterEach(() => jest.restoreAllMocks());

interface Outcome {
  /** The result of the test that runs the broken code. */
  readonly verdict: string;
  readonly property: string;
  readonly message: string;
  /** The verdict of a test that does not run the broken code. */
  readonly other: string;
}

async function grade(solution: BrokenSolution): Promise<Outcome> {
  const runs = await Promise.all(
    ['lab1/delete', 'lab1/put-then-get'].map((test) => runTest(pool, solution.folder, test)),
  );
  solution.discard();
  const [met, other] = runs;
  const { verdict, property, message } = met!.smallestFailure!.failure;
  return { verdict, property, message, other: other!.verdict() };
}

test.each([
  ['Date.now', 'Date.now();', 'a counter'],
  ['Math.random', 'Math.random();', 'a fixed rule'],
  ['process.exit', 'process.exit(1);', 'throw an error'],
  ['a call whose error is swallowed', 'try { Date.now(); } catch { /* nothing */ }', 'a counter'],
  ['a timer through globalThis', 'globalThis.setTimeout(() => undefined, 1);', 'a later call'],
])(
  '%s is refused when it is called, and the message names the interface to use instead',
  async (_, statement, instead) => {
    const { verdict, property, message, other } = await grade(inDelete(statement));
    expect([verdict, property, other]).toEqual(['crash', 'forbidden call', 'pass']);
    expect(message).toContain(instead);
  },
);

test.each([
  ['setTimeout', 'await new Promise((resolve) => setTimeout(resolve, 1));', 'a later call'],
  ['fetch', 'await fetch("http://127.0.0.1");', 'interfaces (kit/engine'],
  ['Function', "Function('return process')().exit(0);", 'write the code in a file of the part'],
])('%s is refused when the file is compiled, for every test that loads the file', async (_, statement, instead) => {
  const { verdict, property, message, other } = await grade(inDelete(statement));
  expect([verdict, property, other]).toEqual(['crash', 'forbidden call', 'crash']);
  expect(message).toContain(instead);
});

test('an import of a module of Node is refused, and the message lists what may be imported', async () => {
  const solution = breakReference({
    'raw-api.ts': (text) => `import { readFileSync } from 'node:fs';\n${text}\nreadFileSync;\n`,
  });
  const { verdict, property, message } = await grade(solution);
  expect([verdict, property]).toEqual(['crash', 'forbidden call']);
  expect(message).toMatch(/raw-api\.ts:\d+: node:fs is not available to a solution\. Instead: /);
});

test('import() is refused like an import declaration', async () => {
  const { verdict, message } = await grade(inDelete("    await import('node:fs');"));
  expect([verdict, message]).toEqual(['crash', expect.stringContaining('node:fs is not available')]);
});

test('an exception at import names the file, and the line in the TypeScript file', async () => {
  const solution = atImport("throw new Error('boom');");
  const line = lineOf(solution, 'boom');
  const { verdict, property, message } = await grade(solution);
  expect([verdict, property]).toEqual(['crash', 'does not load']);
  expect(message).toMatch(
    new RegExp(`raw-api\\.ts threw when it was imported\\.\nError: boom\n.*raw-api\\.ts:${line}:\\d+`),
  );
});

test('an exception in a run names the line in the TypeScript file', async () => {
  const solution = inDelete("    if (storage !== undefined) throw new Error('boom');");
  const line = lineOf(solution, 'boom');
  const { property, message } = await grade(solution);
  expect([property, message]).toEqual([
    'exception',
    expect.stringMatching(new RegExp(`Error: boom\n.*raw-api\\.ts:${line}:\\d+`)),
  ]);
});

/** The number of the line of lab1's raw-api.ts with this text, from 1. */
function lineOf(solution: BrokenSolution, text: string): number {
  const lines = readFileSync(solution.file('raw-api.ts'), 'utf8').split('\n');
  return 1 + lines.findIndex((line) => line.includes(text));
}

test('a missing file is named, with the file that imports it', async () => {
  const { verdict, property, message } = await grade(breakReference({ 'standalone-storage.ts': null }));
  expect([verdict, property]).toEqual(['crash', 'does not load']);
  expect(message).toMatch(
    new RegExp(
      /lab1\/standalone-storage\.ts is missing /.source +
        /\('#labs\/lab1\/standalone-storage' is imported by cluster\/raw-node\.ts\)/.source,
    ),
  );
});

test('a syntax error is shown with its file and line, without a stack', async () => {
  const solution = breakReference({ 'standalone-storage.ts': (text) => `${text}\nconst = 3;\n` });
  const line =
    1 +
    (await import('node:fs'))
      .readFileSync(solution.file('standalone-storage.ts'), 'utf8')
      .split('\n')
      .indexOf('const = 3;');
  const { verdict, property, message } = await grade(solution);
  expect([verdict, property]).toEqual(['crash', 'does not load']);
  expect(message).toContain('standalone-storage.ts does not compile:');
  expect(message).toContain(`standalone-storage.ts:${line}:`);
  expect(message).not.toMatch(/^ +at /m);
});

test('a rejection counts as unhandled after the event that caused it, as it does in a real process', async () => {
  const { property } = await grade(
    inDelete(`const late = Promise.reject(new Error('late'));
      await storage.write([{ type: 'delete', cf: 'default', key: request.key }]);
      await late.catch(() => undefined);`),
  );
  expect(property).toBe('unhandled rejection');
});

test('an unhandled rejection ends its run', async () => {
  const { verdict, property, message, other } = await grade(
    inDelete("    void Promise.reject(new Error('forgotten'));"),
  );
  expect([verdict, property, other]).toEqual(['crash', 'unhandled rejection', 'pass']);
  expect(message).toMatch(/A promise was rejected, and nothing awaited it\.\nError: forgotten\n +at rawDelete/);
});

test('an exception in a callback ends its run, not its process', async () => {
  const { verdict, property, message, other } = await grade(
    inDelete("    queueMicrotask(() => { throw new Error('nobody catches this'); });"),
  );
  expect([verdict, property, other]).toEqual(['crash', 'exception', 'pass']);
  expect(message).toContain('Error: nobody catches this');
});

test('megabytes on the console cost no points', async () => {
  const solution = inDelete("    for (let i = 0; i < 20_000; i++) console.log('x'.repeat(100));");
  const run = await runTest(pool, solution.folder, 'lab1/delete');
  solution.discard();
  expect(run.verdict()).toBe('pass');
});

test.each([
  ['objects', 'new Array(10_000).fill(hoard.length)'],
  ['bytes', 'new Uint8Array(10_000_000).fill(1)'],
])('too much memory, in %s, is reported as such', async (_, piece) => {
  const { verdict, property, other } = await grade(
    inDelete(`    const hoard: unknown[] = [];\n    for (;;) hoard.push(${piece});`),
  );
  expect([verdict, property, other]).toEqual(['crash', 'memory', 'pass']);
});

/** The test need not wait as long as a grade does. This limit still leaves a worker the time to compile a solution. */
const SHORT_SPIN_CPU_SECONDS = 2;

test.each([
  ['synchronous', 'for (;;) { /* spin */ }'],
  ['in microtasks', 'for (;;) await null;'],
])('an endless loop is stopped and shown with its line: %s', async (_, loop) => {
  const submit = pool.submit.bind(pool);
  const askedLimits = new Set<number | undefined>();
  jest.spyOn(pool, 'submit').mockImplementation((task, options) => {
    askedLimits.add(options?.spinCpuSeconds?.());
    return submit(task, { ...options, spinCpuSeconds: () => SHORT_SPIN_CPU_SECONDS });
  });
  const { verdict, property, message, other } = await grade(inDelete(`    ${loop}`));
  expect([verdict, property, other]).toEqual(['crash', 'spinning', 'pass']);
  expect(message).toMatch(/rawDelete \(.*raw-api\.ts:\d+\)/);
  // The watchdog cannot know whether a loop would have ended.
  expect(message).toMatch(/the loop that begins at .*raw-api\.ts:\d+, which is very slow or endless/);
  expect([...askedLimits]).toEqual([SPIN_CPU_SECONDS]);
});

test('an error of the engine in a response names the line of the solution that made the call', async () => {
  const solution = breakReference({
    'raw-api.ts': (text) =>
      text.replace("return request.cf === '' ? DEFAULT_COLUMN_FAMILY : request.cf;", 'return request.cf;'),
  });
  const run = await runTest(pool, solution.folder, 'lab1/put-then-get');
  const lines = readFileSync(join(solution.folder, 'lab1/standalone-storage.ts'), 'utf8').split('\n');
  solution.discard();
  const call = /"UnknownColumnFamily: .*\nThe call that failed:\n.*write \(.*storage\.ts:(\d+):.*\n.*rawPut/;
  expect(lines[Number(call.exec(run.smallestFailure!.failure.message)?.[1]) - 1]).toContain('engine.write(');
});

test('a file of a later part that does not compile costs no points, also if both parts are graded', async () => {
  const solution = breakReference({});
  writeFileSync(join(solution.folder, 'lab3a', 'leader-transfer.ts'), 'not finished');
  const folders = foldersFor({ name: solution.folder, folder: solution.folder }, EDITION.parts, new Set());
  const [run] = await runTests(
    pool,
    folders,
    select({ parts: ['lab2aa'], test: 'lab2aa/one-vote', seeds: 1 }, EDITION).tests,
    { course: EDITION },
  );
  solution.discard();
  expect(run!.verdict()).toBe('pass');
});
