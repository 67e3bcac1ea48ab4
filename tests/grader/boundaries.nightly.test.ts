/**
 * Goal: a finished part of the course does not depend on any later part. Method: grade each part of the reference
 * solution with the files of all later parts replaced by stubs, even if they are in the same folder. For a longer
 * check, run `npx typekv soak --part PART --solution reference --later-stubs`.
 */
import { EDITION } from '#grader/catalogue/course';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { withLaterStubs } from '#tools/stubs/later-stubs';
import { select } from '#grader/run/plan/plan';
import { runTests } from '#grader/run/run-tests';
import { findSolution } from '#grader/run/plan/solution';
import { PARTS } from '#kit/parts';

jest.setTimeout(600_000);

/**
 * The maximum number of seeds per test. With so few seeds, the grader does not check that a test has reached the
 * situations that it must cover.
 */
const SEEDS_MAX = 2;

let pool: GradePool;
beforeAll(() => void (pool = makePool(2)));
afterAll(() => pool.close());

test.each(PARTS.map(({ name }) => name))(
  'the reference of %s passes its tests while all later parts are stubs',
  async (name) => {
    const { parts, tests } = select({ parts: [name] }, EDITION);
    const { folders, discard } = await withLaterStubs(findSolution('reference', EDITION), parts);
    // Skip the tests that explore all states. They call the same functions as the other tests of their part, and take
    // longer than all of those together.
    const others = tests.filter(({ test: { id } }) => !id.includes('/explored-'));
    const plans = others.map((plan) => ({ ...plan, seeds: Math.min(plan.seeds, SEEDS_MAX) }));
    const runs = await runTests(pool, folders, plans, { course: EDITION, confirm: false, loadsLaterParts: true });
    discard();
    expect(
      runs.filter((run) => run.verdict() !== 'pass').map((run) => [run.test.id, run.smallestFailure?.failure]),
    ).toEqual([]);
    expect(runs.length).toBeGreaterThan(0);
  },
);
