import type { GradedTest } from '#grader/catalogue/graded-test';
import type { PartFolders } from '#grader/worker/task';

import { type PlannedTest, isSeedless } from './plan/plan';
import type { TestRun } from './test-run';

/** So often a test runs its number of seeds before a missing coverage point costs points. */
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
 * The seeds that follow when all seeds so far have passed: the next ones, as many as before, while coverage points are
 * missing. So the number of seeds of a test need not be so large that a rare event occurs in every selection of seeds,
 * or with every correct solution.
 *
 * @param round 1 for the first seeds that follow
 * @returns `undefined` if there is nothing left to cover, or the test has run often enough
 */
export function seedsToCover(run: TestRun, plan: PlannedTest, round: number): PlannedTest | undefined {
  if (!lacksCoverage(run, plan) || isSeedless(plan.test) || round >= ROUNDS_MAX) return undefined;
  return { ...plan, firstSeed: plan.firstSeed + round * plan.seeds };
}

/** A test that passed without covering its coverage points has tested nothing. */
export function checkCoverage(run: TestRun, plan: PlannedTest): void {
  if (!lacksCoverage(run, plan)) return;
  const message = `No property was violated, but ${run.seedsDone} seeds did not cover: ${run.uncovered().join('; ')}.`;
  run.fail(plan.firstSeed + run.seedsDone - 1, { verdict: 'stuck', property: 'coverage', message });
}

/** Fewer seeds than in the catalogue need not cover anything. */
function lacksCoverage(run: TestRun, { test, seeds, isCoverageOptional }: PlannedTest): boolean {
  if (isCoverageOptional === true) return false;
  const hasEnoughSeeds = test.kind === 'simulated' && seeds >= test.seeds;
  return hasEnoughSeeds && run.smallestFailure === undefined && run.uncovered().length > 0;
}
