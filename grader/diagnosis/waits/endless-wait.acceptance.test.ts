/**
 * Goal: a wait that never ends is marked, and the waits of correct code that follow from it are not. Method: put each
 * kind of such a wait into the reference, and run one test. The line that must be marked ends with `// here`.
 */
import { readFileSync } from 'node:fs';

import { EDITION } from '#grader/catalogue/course';
import { reportData } from '#grader/output/report-data';
import { makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import { type Replacement, withReplacements } from '#grader/run/testing/broken-solution';
import { failureView } from '#harness/report/failure-view';

const pool = makePool(1);
afterAll(() => pool.close());

async function explain(testId: string, ...replacements: Replacement[]) {
  const { folder, discard } = withReplacements(replacements);
  try {
    const { parts, tests } = select({ parts: [testId.split('/')[0]!], test: testId, seeds: 1 }, EDITION);
    const solution = { name: 'labs', folder };
    const [run] = await runTests(pool, foldersFor(solution, parts, new Set()), tests, { course: EDITION });
    const report = reportData(run!, run!.explanation!, undefined, { course: EDITION, solution, assumed: new Set() });
    const { line } = failureView(report);
    const marked = line && readFileSync(line.place.file, 'utf8').split('\n')[line.place.line - 1]!;
    const { verdict, cause, message } = report;
    const isHere = marked?.endsWith('// here') === true;
    return { verdict, cause: cause?.kind, kind: line?.kind, isHere, claim: line?.claim, message };
  } finally {
    discard();
  }
}

const KNOWN = { cause: 'endless wait', kind: 'fact', isHere: true };

function beforeDelete(code: string): Replacement {
  const write = "    await storage.write([{ type: 'delete',";
  return ['lab1/raw-api.ts', write, `${code}\n${write}`];
}

function beforeApplying(code: string): Replacement {
  const comment = '  // Answer only after the write';
  return ['lab2b/apply.ts', comment, `${code}\n${comment}`];
}

test.each([
  ['`resolve` is called only in one case', 'await new Promise<void>((done) => { if (!request) done(); }); // here'],
  ['`resolve` is stored and forgotten', 'const all = [];\nawait new Promise((done) => all.push(done)); // here'],
  ['only `reject` is passed on', 'await new Promise((_, fail) => storage.write([]).catch(fail)); // here'],
  ['it comes from `withResolvers`', 'const { promise, resolve } = Promise.withResolvers();\nawait promise; // here'],
  ['it is returned', 'const wait = async () => new Promise((done) => [done]); // here\nawait wait();'],
  ['it is one of several', 'const lost = new Promise((done) => [done]); // here\nawait Promise.all([lost]);'],
])('a promise that is never resolved is marked if %s', async (_, code) => {
  expect(await explain('lab1/delete', beforeDelete(code))).toMatchObject(KNOWN);
});

test('of two lines that wait for each other, the later one is a guess', async () => {
  const code = 'const work = (async () => {\nawait 0;\nawait work; // here\n})();\nawait work;';
  expect(await explain('lab1/delete', beforeDelete(code))).toMatchObject({ kind: 'guess', isHere: true });
});

test('a request that waits for its own latch is marked, and the failure names the key', async () => {
  const loop = '    for (const key of keys) {';
  const nested = `await store.update(startVersion, keys, async () => 0); // here\n${loop}`;
  const found = await explain('lab4b/commit-writes', ['lab4b/commit.ts', loop, nested]);
  expect(found).toMatchObject({ ...KNOWN, claim: expect.stringMatching(/waits forever for the latch of the key "/) });
});

test('the wait is marked even if the test fails for another reason, and no other call is suspected', async () => {
  const write = 'await engine.write(batch, { sync: false });';
  const wrapped = 'await new Promise(() => void engine.write(batch, { sync: false })); // here';
  const found = await explain('lab2b/one-synced-batch', ['lab2b/apply.ts', write, wrapped]);
  expect(found).toMatchObject({ ...KNOWN, verdict: 'crash', message: expect.not.stringContaining('last call') });
});

test('while timers still run, a promise whose `resolve` is stored is only a guess', async () => {
  const code = 'if (results.length > 0) await new Promise((done) => [done]); // here';
  expect(await explain('lab2b/one-store', beforeApplying(code))).toMatchObject({ kind: 'guess', isHere: true });
});

test('a promise that has lost a race is not marked', async () => {
  const race = beforeDelete("await Promise.race([new Promise(() => {}), 0]); // here\nreturn { error: '' };");
  expect(await explain('lab1/delete', race)).toMatchObject({ verdict: 'violation', cause: undefined, isHere: false });
});

test('the writer beside a scan stops if the scan hangs, so the run ends long before its limit', async () => {
  const { folder, discard } = withReplacements([['lab1/raw-api.ts', 'iterator.next()', 'new Promise(() => {})']]);
  const { parts, tests } = select({ parts: ['lab1'], test: 'scan-is-one-moment', seeds: 1 }, EDITION);
  const folders = foldersFor({ name: 'labs', folder }, parts, new Set());
  const [run] = await runTests(pool, folders, tests, { course: EDITION, confirm: false }).finally(discard);
  expect([run!.verdict(), run!.summary().events < 1_000]).toEqual(['stuck', true]);
});
