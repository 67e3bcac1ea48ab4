import type { GradedTest } from '#grader/catalogue/graded-test';
import type { PartFolders } from '#grader/worker/task';

import { type PlannedTest, isSeedless } from './plan/plan';
import type { TestRun } from './test-run';

/** The maximum number of rounds of seeds that a test runs before a missing coverage point fails it. */
const ROUNDS_MAX = 10;

/** The coverage points of a test, without those of optional parts that are not in `folders`. */
export function requiredCoverage(test: GradedTest, folders: PartFolders): readonly string[] {
  if (test.kind === 'real') return [];
  const ofAbsent = Object.entries(test.coverageOfParts ?? {}).flatMap(([folder, points]) =>
    folder in folders ? [] : points,
  );
  return test.coveragePoints.filter((point) => !ofAbsent.includes(point));
}

/**
 * Plans another round of seeds if all seeds so far have passed but coverage points are missing. The round has as many
 * seeds as the first. So a test's default number of seeds need not guarantee that a rare event occurs with every
 * correct solution.
 *
 * @param round 1 for the first extra round
 * @returns `undefined` if nothing is left to cover, or the test has reached its limit of rounds
 */
export function seedsToCover(run: TestRun, plan: PlannedTest, round: number): PlannedTest | undefined {
  if (!lacksCoverage(run, plan) || isSeedless(plan.test) || round >= ROUNDS_MAX) return undefined;
  return { ...plan, firstSeed: plan.firstSeed + round * plan.seeds };
}

/** Fails a test that passed without reaching its coverage points, because it has not tested what it should. */
export function checkCoverage(run: TestRun, plan: PlannedTest): void {
  if (!lacksCoverage(run, plan)) return;
  const message = `No property was violated, but ${run.seedsDone} seeds did not cover: ${run.uncovered().join('; ')}.`;
  run.fail(plan.firstSeed + run.seedsDone - 1, { verdict: 'stuck', property: 'coverage', message });
}

/**
 * Whether required coverage points are missing. Coverage is not required of a run with fewer than the default seeds.
 */
function lacksCoverage(run: TestRun, { test, seeds, isCoverageOptional }: PlannedTest): boolean {
  if (isCoverageOptional === true) return false;
  const hasEnoughSeeds = test.kind === 'simulated' && seeds >= test.seeds;
  return hasEnoughSeeds && run.smallestFailure === undefined && run.uncovered().length > 0;
}
