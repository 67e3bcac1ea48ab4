/**
 * Runs the production profile with correct solutions other than the reference. A failure shows that given code relies
 * on something that no lesson demands.
 */
import { EDITION } from '#grader/catalogue/course';
import type { GradePool } from '#grader/run/make-pool';
import { type PlannedTest, select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';

import { variedFiles, variedSolutions } from './variations';
import { WarmGrader } from './warm-grader';

const SEEDS_PER_SOLUTION = 2;

/** The failure of `production/everything` with the solution in `folder`; `undefined` if these seeds pass. */
export async function productionFailure(
  pool: GradePool,
  folder: string,
  seeds: Pick<PlannedTest, 'firstSeed' | 'seeds'>,
): Promise<unknown> {
  const { parts, tests } = select({ parts: ['production'], test: 'everything' }, EDITION, EDITION.suites);
  const folders = foldersFor({ name: folder, folder }, parts, new Set());
  const [run] = await runTests(pool, folders, [{ ...tests[0]!, ...seeds }], { course: EDITION, confirm: false });
  return run!.verdict() === 'pass' ? undefined : [run!.verdict(), run!.smallestFailure];
}

/** Defines a test for each of `variedSolutions`. Each gets other seeds, from `seedBase` on. */
export function describeVariedProduction(seedBase: number): void {
  describe('production/everything', () => {
    const grader = new WarmGrader();
    for (const [i, variations] of variedSolutions().entries()) {
      const seeds = { firstSeed: seedBase + i * SEEDS_PER_SOLUTION, seeds: SEEDS_PER_SOLUTION };
      test(`passes from seed ${seeds.firstSeed} on with ${variations.map(({ id }) => id).join(', ')}`, async () => {
        const { pool, folder } = grader.load(variedFiles(variations));
        expect(await productionFailure(pool, folder, seeds)).toBeUndefined();
      });
    }
  });
}
