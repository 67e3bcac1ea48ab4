import { isWithoutPoints } from '#grader/catalogue/suite-list';
import { type PlannedTest, isSeedless } from '#grader/run/plan/plan';

/** The number of seeds in a round of a soak, as a multiple of those in a grade. A grade runs few seeds to be fast. */
const GRADES_PER_ROUND = 10;

/** The minimum number of seeds of a test in a full round. A test with few seeds by default gets more of them. */
const ROUND_SEEDS_MIN = 100;

/** The first rounds are smaller: output appears soon, and a short soak reaches all tests. */
const FIRST_SHARES = [1 / 8, 1 / 4, 1 / 2];

/**
 * The tests of a round, with the seeds that follow those of the earlier rounds. Tests that do not depend on the seed
 * run only once.
 *
 * @param round 0 for the first round
 */
export function roundOf(tests: readonly PlannedTest[], seedBase: number, round: number): readonly PlannedTest[] {
  return tests
    .filter(({ test }) => !isSeedless(test) || round === 0)
    .map((plan) => (isSeedless(plan.test) ? plan : planRound(plan, seedBase, round)));
}

function planRound(plan: PlannedTest, seedBase: number, round: number): PlannedTest {
  const full = Math.max(plan.seeds * GRADES_PER_ROUND, ROUND_SEEDS_MIN);
  const seedsOf = (which: number): number => Math.ceil(full * (FIRST_SHARES[which] ?? 1));
  const before = Array.from({ length: round }, (_, earlier) => seedsOf(earlier)).reduce(
    (total, seeds) => total + seeds,
    0,
  );
  const next = { ...plan, firstSeed: seedBase + before, seeds: seedsOf(round) };
  // For a suite without points, coverage is not required per round: the soak reports it for all rounds at the end.
  return isWithoutPoints(plan.test.part) ? { ...next, isCoverageOptional: true } : next;
}
