import { rmSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { Files } from '#grader/mutants/files';
import type { GradePool } from '#grader/run/make-pool';
import { type PlannedTest, select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import { WarmPool } from '#grader/run/warm-pool';
import type { PartFolders } from '#grader/worker/task';
import { discardFiles, makeTemporaryFolder, writeFiles } from '#server/system/files';

import { type Variation, variedFiles } from './variations';

export interface VariationGrade {
  /** Names of parts or labs. */
  readonly parts: readonly string[];
  /** Selects tests by their ids. Default: all. */
  readonly isGraded?: (id: string) => boolean;
  /** The maximum number of seeds per test. Default: those of a grade. */
  readonly seedsMax?: number;
  /** The number of first seeds that another test runs. Default: 0. */
  readonly seedsSkipped?: number;
  /** If set, each test runs with only this seed and the default settings, so that new settings do not change it. */
  readonly seed?: number;
}

/**
 * Grades one solution after the other in the same folder, as the watch mode does. So the workers keep the compiled
 * and optimized code of unchanged files. Create it where tests are declared: it is closed after them.
 */
export class WarmGrader {
  private readonly pool: WarmPool;
  private home: string | undefined;
  private files: Files = new Map();

  constructor(workers = 1) {
    this.pool = new WarmPool(workers);
    afterAll(() => {
      this.pool.close();
      if (this.home !== undefined) discardFiles(this.home);
    });
  }

  /** Writes a changed copy of `referenceFiles`. The result is valid until the next solution is loaded. */
  load(files: Files): { pool: GradePool; folder: string; folders: PartFolders } {
    const home = (this.home ??= makeTemporaryFolder('typekv-variation-'));
    for (const path of this.files.keys()) if (!files.has(path)) rmSync(join(home, path));
    writeFiles(home, new Map([...files].filter(([path, text]) => text !== this.files.get(path))));
    this.files = files;
    const folder = join(home, 'reference');
    const folders = foldersFor({ name: 'variation', folder }, EDITION.parts, new Set());
    return { pool: this.nextPool(), folder, folders };
  }

  /** The pool for the next solution, which may be in any folder. */
  nextPool(): GradePool {
    return this.pool.nextRound();
  }

  /** The tests that a solution with these variations fails, each with its failure. */
  async failuresOf(variations: readonly Variation[], grade: VariationGrade): Promise<readonly unknown[]> {
    const plans = planGrade(grade);
    if (plans.length === 0) throw new Error(`no test of ${grade.parts.join(', ')} is selected`);
    const { pool, folders } = this.load(variedFiles(variations));
    const runs = await runTests(pool, folders, plans, { course: EDITION, confirm: false });
    return runs.filter((run) => run.verdict() !== 'pass').map((run) => [run.test.id, run.smallestFailure]);
  }
}

function planGrade(grade: VariationGrade): readonly PlannedTest[] {
  const { parts, seed, isGraded = () => true, seedsMax = Infinity, seedsSkipped = 0 } = grade;
  const pinned = seed === undefined ? {} : { variation: { settings: {} } };
  const { tests } = select({ parts, seed }, EDITION);
  return tests
    .filter(({ test, seeds }) => isGraded(test.id) && seeds > seedsSkipped)
    .map(({ test, firstSeed, seeds }) => {
      // Coverage is checked only if all seeds of a test run together.
      const skipped = test.kind === 'simulated' && test.coveragePoints.length > 0 ? 0 : seedsSkipped;
      return { test, ...pinned, firstSeed: firstSeed + skipped, seeds: Math.min(seeds, seedsMax) - skipped };
    });
}
