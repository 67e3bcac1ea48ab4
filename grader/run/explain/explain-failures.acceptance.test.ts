/** Goal: only the failure that is shown first costs much work. Method: grade a lab1 whose delete does nothing. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { failedClause } from '#grader/run/collect';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { type RunTestsOptions, runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import { type Replacement, breakReference, inDelete, withReplacements } from '#grader/run/testing/broken-solution';
import { ofKind } from '#harness/trace/trace';

const solution = inDelete("return { error: '' };");
const pool = makePool(1);
afterAll(() => {
  pool.close();
  solution.discard();
});

const BOTH = ['lab1/delete', 'lab1/acknowledged-survives-crash'];

/** @param runApart runs the confirmations */
async function grade(
  test: readonly string[],
  options: Partial<RunTestsOptions> = {},
  runApart: GradePool['runApart'] = (task, budget) => pool.runApart(task, budget),
): Promise<readonly TestRun[]> {
  const { parts, tests } = select({ parts: ['lab1'], test, seeds: 2 }, EDITION);
  const folders = foldersFor({ name: 'labs', folder: solution.folder }, parts, new Set());
  return runTests(watchedPool(runApart), folders, tests, { course: EDITION, ...options });
}

function watchedPool(runApart: GradePool['runApart']): GradePool {
  return { submit: pool.submit.bind(pool), runFresh: pool.runFresh.bind(pool), runApart, close() {} };
}

test('every failure is confirmed and has its clause, but only the first one is shrunk', async () => {
  const confirmed: unknown[] = [];
  const runs = await grade(BOTH, {}, (task, budget) => {
    confirmed.push([task.testId, task.kind === 'explain' && task.maxEvents > 0]);
    return pool.runApart(task, budget);
  });
  expect(confirmed).toEqual([
    ['lab1/delete', true],
    ['lab1/acknowledged-survives-crash', false],
  ]);
  expect(runs.map((run) => [run.effort, failedClause(run)?.function])).toEqual([
    ['full', 'rawDelete'],
    ['brief', 'rawDelete'],
  ]);
});

test('the first failure is explained as if its test had run alone', async () => {
  const [[first], [alone]] = [await grade(BOTH), await grade(BOTH.slice(0, 1))];
  expect(first!.explanation!.variation).toEqual(alone!.explanation!.variation);
  expect(first!.smallestFailure!.failure.message).toBe(alone!.smallestFailure!.failure.message);
});

test('shrinking changes no verdict, seed or hash', async () => {
  const decided = (run: TestRun): unknown => [run.verdict(), run.smallestFailure!.seed, run.summary()];
  const all = await grade(BOTH, { shrinksAll: true });
  expect(all.map(({ effort }) => effort)).toEqual(['full', 'full']);
  expect((await grade(BOTH)).map(decided)).toEqual(all.map(decided));
});

test('a failure that comes first only after the confirmations is shrunk then', async () => {
  const runs = await grade(BOTH, {}, async (task, budget) => {
    const end = await pool.runApart(task, budget);
    if (task.testId !== 'lab1/delete' || end.kind !== 'done' || end.result.kind !== 'explain') return end;
    const explained = { ...end.result.explained!, verdict: 'unknown' as const };
    return { ...end, result: { ...end.result, explained } };
  });
  expect(runs.map((run) => [run.verdict(), run.effort])).toEqual([
    ['unknown', 'full'],
    ['violation', 'full'],
  ]);
});

test('the first failure of each part is shrunk', async () => {
  const { folder, discard } = breakPrewrite();
  copyFileSync(solution.file('raw-api.ts'), join(folder, 'lab1', 'raw-api.ts'));
  const { parts, tests } = select(
    { parts: ['lab1', 'lab4b'], test: [...BOTH, 'prewrite-all-or-nothing'], seeds: 2 },
    EDITION,
  );
  const runs = await runTests(pool, foldersFor({ name: 'labs', folder }, parts, new Set()), tests, {
    course: EDITION,
  }).finally(discard);
  expect(runs.map((run) => [run.test.part, run.explanation !== undefined, run.effort])).toEqual([
    ['lab1', true, 'full'],
    ['lab1', true, 'brief'],
    ['lab4b', true, 'full'],
  ]);
});

test('the first failing part has the whole budget for shrinking, and the later parts share a second one', async () => {
  const { folder, discard } = withReplacements([['lab4a/mvcc.ts', 'return decodeLock(lock);', 'return undefined;']]);
  const test = ['lab4a/locks', 'lab4b/get-locked', 'lab4c/expired-lock'];
  const { parts, tests } = select({ parts: ['lab4'], test, seeds: 1 }, EDITION);
  const budgets: number[] = [];
  const watched = watchedPool((task, budget) => {
    if (task.kind === 'explain') budgets.push(task.maxEvents);
    return pool.runApart(task, budget);
  });
  const folders = foldersFor({ name: 'labs', folder }, parts, new Set());
  await runTests(watched, folders, tests, { course: EDITION }).finally(discard);
  expect(budgets.map((budget) => budget / budgets[0]!)).toEqual([1, 0.5, 0.5]);
});

test('a run with few events but much work gets no report, unless it is shown first', async () => {
  const { folder, discard } = withReplacements([
    ['lab1/raw-api.ts', 'const entry = await iterator.next();', 'const entry = await new Promise(() => {});'],
    // The second test writes large batches while its scan waits. This makes them four times as large.
    ['lab1/standalone-storage.ts', 'engine.write(batch,', 'engine.write([batch, batch, batch, batch].flat(),'],
  ]);
  const { parts, tests } = select({ parts: ['lab1'], test: ['scan-bounds', 'scan-is-one-moment'], seeds: 1 }, EDITION);
  const folders = foldersFor({ name: 'labs', folder }, parts, new Set());
  const runs = await runTests(pool, folders, tests, { course: EDITION }).finally(discard);
  expect(runs.map((run) => [run.effort, run.summary().events < 1_000])).toEqual([
    ['full', true],
    ['clause', true],
  ]);
});

function breakPrewrite(): ReturnType<typeof breakReference> {
  const broken = breakReference({});
  const file = join(broken.folder, 'lab4b', 'prewrite.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace('if (errors.length === 0) {', '{'));
  return broken;
}

test.each([false, true])(
  'a long run that is not shown first has its clause, and a report only if its test is hidden (hidden: %s)',
  async (isHidden) => {
    const { folder, discard } = breakPrewrite();
    const { parts, tests } = select(
      { parts: ['lab4b'], test: ['prewrite-all-or-nothing', 'transfers'], seeds: 1 },
      EDITION,
    );
    const plans = tests.map((plan) => ({ ...plan, test: { ...plan.test, origin: { isHidden } } as GradedTest }));
    const runs = await runTests(pool, foldersFor({ name: 'labs', folder }, parts, new Set()), plans, {
      course: EDITION,
    }).finally(discard);
    const told = (run: TestRun): unknown => [run.verdict(), failedClause(run)?.function, run.explanation !== undefined];
    expect(runs.map(told)).toEqual([
      ['violation', 'kvPrewrite', true],
      ['stuck', 'kvPrewrite', isHidden],
    ]);
  },
);

/** The run of one seed of a test, for the reference with these changes. */
async function runWith(id: string, seed: number, ...replacements: Replacement[]): Promise<TestRun> {
  const { folder, discard } = withReplacements(replacements);
  const { parts, tests } = select({ parts: [id.split('/')[0]!], test: [id], seeds: 1 }, EDITION);
  const plans = tests.map((plan) => ({ ...plan, firstSeed: seed }));
  const folders = foldersFor({ name: 'labs', folder }, parts, new Set());
  const [run] = await runTests(pool, folders, plans, { course: EDITION }).finally(discard);
  return run!;
}

test('a failed prewrite names the record that no choice of the page passes, and lists it first', async () => {
  const passes = 'if (newest?.kind === WriteKind.Rollback && newest.startTimestamp !== startTs) return undefined; $&';
  const run = await runWith('lab4b/random-requests', 4, ['lab4b/prewrite.ts', 'if (newest === undefined ||', passes]);
  expect(run.smallestFailure!.failure.message).toMatch(/the record at (\d+)\.[^]*had:\n +write of "ab" at \1: .* 15\n/);
});

test('a clause that broke before the failing case began is not marked, but known as another mistake', async () => {
  const file = 'lab2b/apply.ts';
  const writesEach = `for (const proposal of applied.proposals) answer(engine, applied, proposal);
    batch.push(putApplyState(peer.regionId, peer.applyState));
    await engine.write(batch.splice(0), { sync: true });`;
  const run = await runWith(
    'lab2b/overwritten-proposal',
    1,
    [file, 'results.push(applied);', writesEach],
    [file, '    }\n    batch.push(putApplyState(peer.regionId, peer.applyState));', '    }'],
    [file, 'peer.proposals.filter(isDecided)', 'peer.proposals.filter((each) => each.index === index).slice(0, 1)'],
    [file, '!isDecided(proposal)', '!decided.includes(proposal)'],
  );
  expect([run.smallestFailure!.failure.property, failedClause(run)]).toEqual(['one answer each', undefined]);
  expect(run.seenClauses!.broken.map(({ name }) => name)).toContain('applyCommitted');
});

test('the mark shows a call of the failing case, even if the cases of the test are not parts', async () => {
  const run = await runWith('lab1/batch-in-order', 3, ['lab1/standalone-storage.ts', 'sync: true', 'sync: false']);
  // Only the failing case has this key: "ahead" and the byte 0x80.
  expect(run.checkedCalls!.clues[0]).toMatchObject({ given: expect.stringContaining('put default/0x616865616480') });
});

test("the state of a leader calls the members of a Raft group nodes, as the group's story does", async () => {
  const run = await runWith('lab3a/simulated-membership', 3, [
    'lab3a/membership.ts',
    'pendingConfIndex > log.applied',
    'false',
  ]);
  const members = ofKind(run.explanation!.part.events, 'state').flatMap(({ data }) => data.progressFields ?? []);
  expect(new Set(members.map((name) => name.split(' ')[0]))).toEqual(new Set(['node']));
});
