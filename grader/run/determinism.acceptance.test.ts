/**
 * Goal: a run is a function of the code and its seed. It does not depend on the number of workers, on earlier runs of
 * its worker, or on time. If it does depend on something else, the grader reports this. Method: compare trace hashes.
 */
import { combineHashes } from '#harness/trace/hash';
import { PROJECT_ROOT } from '#grader/root';

import { makePool } from './make-pool';
import { breakReference, inDelete } from './testing/broken-solution';
import { runTest } from './testing/run-test';

const SEEDS = 20;
const TEST = 'lab1/concurrent-requests-in-crashes';

/** The last pool runs the seeds in the opposite order, so its worker has another past than that of the first. */
const [oneWorker, twoWorkers, forSingleSeeds] = [makePool(1), makePool(2), makePool(1)];
afterAll(() => [oneWorker, twoWorkers, forSingleSeeds].forEach((pool) => pool.close()));

/** Keeps a module-level counter, which lives as long as the module instance. Every third get makes an extra read. */
const withCounter = breakReference({
  'raw-api.ts': (text) =>
    text
      .replace('export async function rawGet', 'let gets = 0;\n\nexport async function rawGet')
      .replace(
        '    const value = await withReader',
        '    if (++gets % 3 === 0) await withReader(storage, (reader) => reader.get(columnFamilyOf(request), ' +
          'request.key));\n    const value = await withReader',
      ),
});
afterAll(() => withCounter.discard());

test.each([
  ['the reference', `${PROJECT_ROOT}/reference`],
  ['a solution with state in its modules', withCounter.folder],
])('%s gives the same traces with one worker, with two workers, and for each seed alone', async (_, folder) => {
  const [one, two] = await Promise.all(
    [oneWorker, twoWorkers].map((pool) => runTest(pool, folder, TEST, { seeds: SEEDS })),
  );
  expect(one!.summary()).toMatchObject({ seedsRun: SEEDS, traceHash: two!.summary().traceHash });
  const seeds = Array.from({ length: SEEDS }, (__, i) => SEEDS - i);
  const alone = await Promise.all(seeds.map((seed) => runTest(forSingleSeeds, folder, TEST, { seed })));
  const hashes = alone.map((run, i) => run.runOf(seeds[i]!)!.traceHash).reverse();
  expect(combineHashes(hashes)).toBe(one!.summary().traceHash);
  expect(new Set(hashes).size).toBe(SEEDS);
});

test('the counter of the solution changes the trace, so that the test above can fail', async () => {
  const folders = [`${PROJECT_ROOT}/reference`, withCounter.folder];
  const [plain, counted] = await Promise.all(
    folders.map((folder) => runTest(oneWorker, folder, TEST, { seeds: SEEDS })),
  );
  expect(plain!.summary().traceHash).not.toBe(counted!.summary().traceHash);
});

/**
 * A source of nondeterminism that the loader cannot block. V8 optimizes a function at a machine-dependent time, and
 * optimized stack frames are smaller. So the recursion depth at which the stack overflows changes at an unpredictable
 * call, which differs for each of these functions.
 */
const DEPTHS = Array.from({ length: 10 }, (_, i) => {
  const depth = `const depth${i} = (): number => { try { return 1 + depth${i}(); } catch { return 1; } };`;
  return `${depth} console.log(Array.from({ length: 40 }, () => depth${i}()).join(' '));`;
});
const STACK_DEPTHS = `    ${DEPTHS.join(' ')} return { error: '' };`;

test('a failing seed with another trace on a rerun is nondeterminism, with the first differing event', async () => {
  const solution = inDelete(STACK_DEPTHS);
  const run = await runTest(oneWorker, solution.folder, 'lab1/delete');
  solution.discard();
  const { seed, failure } = run.smallestFailure!;
  expect([seed, failure.verdict, failure.property]).toEqual([1, 'crash', 'determinism']);
  const [cause, difference, first] = failure.message.split('\n');
  expect(cause).toMatch(
    /^Seed 1 gave different runs in two processes: trace hashes [0-9a-f]{16} and [0-9a-f]{16}\. Something in/,
  );
  expect(difference).toMatch(
    /^The first event that differs is number \d+: store 1 output line=[\d ]+ at .* ms; in the other run: /,
  );
  expect(first).toMatch(/^The first run failed with: get "a" after delete "a": expected nothing/);
  expect(cause).toContain(run.runOf(1)!.traceHash);
});
