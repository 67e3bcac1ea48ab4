import type { Course } from '#grader/catalogue/course';
import { type PlannedTest, isSeedless } from '#grader/run/plan/plan';

/** A normal grade uses few seeds, to be fast. A full round of a soak test multiplies their number by this factor. */
const ROUND_SEEDS_FACTOR = 10;

/** In a full-size round of a soak test, each test runs at least this many seeds, even if it has few by default. */
const ROUND_SEEDS_MIN = 100;

/**
 * The sizes of the first rounds of a soak test, as fractions of a full round. They are small so that output appears
 * soon, and so that even a short soak test reaches all tests.
 */
const FIRST_SHARES = [1 / 8, 1 / 4, 1 / 2];

/**
 * The tests of a round, with the seeds that follow those of the earlier rounds. Tests that do not depend on the seed
 * run only once.
 *
 * @param round 0 for the first round
 */
export function planRound(
  tests: readonly PlannedTest[],
  seedBase: number,
  round: number,
  course: Course,
): readonly PlannedTest[] {
  return tests
    .filter(({ test }) => !isSeedless(test) || round === 0)
    .map((plan) => (isSeedless(plan.test) ? plan : planSeeds(plan, seedBase, round, course)));
}

function planSeeds(plan: PlannedTest, seedBase: number, round: number, course: Course): PlannedTest {
  const full = Math.max(plan.seeds * ROUND_SEEDS_FACTOR, ROUND_SEEDS_MIN);
  const seedsOf = (which: number): number => Math.ceil(full * (FIRST_SHARES[which] ?? 1));
  const before = Array.from({ length: round }, (_, earlier) => seedsOf(earlier)).reduce(
    (total, seeds) => total + seeds,
    0,
  );
  const next = { ...plan, firstSeed: seedBase + before, seeds: seedsOf(round) };
  // In a suite that gives no points, a single round need not reach the test's coverage points. The soak test reports
  // the coverage of all rounds together at the end.
  return course.isWithoutPoints(plan.test.part) ? { ...next, isCoverageOptional: true } : next;
}
