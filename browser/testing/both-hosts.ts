import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { testById } from '#grader/catalogue/suites';
import { injectMutant } from '#grader/mutants/inject-mutant';
import { readKnownKills } from '#grader/mutants/known-kills';
import { findMutants } from '#grader/mutants/mutants';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { runTests } from '#grader/run/run-tests';
import { PART_FOLDERS } from '#kit/parts';

import { type BrowserGrader, startBrowserGrader } from './browser-grader';
import { type GradingResult, type PlannedSeeds, resultOf } from './grading';

export interface BothResults {
  readonly node: readonly GradingResult[];
  readonly browser: readonly GradingResult[];
}

/** Grades the same code on the command line's workers and in a browser. */
export class BothHosts {
  private constructor(
    private readonly browser: BrowserGrader,
    private readonly node: GradePool,
  ) {}

  static async start(): Promise<BothHosts> {
    return new BothHosts(await startBrowserGrader(), makePool());
  }

  async close(): Promise<void> {
    this.node.close();
    await this.browser.close();
  }

  /**
   * Grades a solution on the command line's workers and in the browser, and returns both results.
   * @param folder the solution's folder, which has a subfolder for each part
   */
  async grade(folder: string, tests: readonly PlannedSeeds[], { confirm } = { confirm: false }): Promise<BothResults> {
    const folders = Object.fromEntries(PART_FOLDERS.map((part) => [part, join(folder, part)]));
    const planned = tests.map(({ id, ...seeds }) => ({ test: testById(id, EDITION), ...seeds }));
    const runs = await runTests(this.node, folders, planned, { course: EDITION, confirm });
    // Clone the results from Node, so that they are comparable with the browser's results, which were cloned when they
    // were sent to this process.
    return {
      node: runs.map((run) => structuredClone(resultOf(run))),
      browser: await this.browser.grade(folder, tests, { confirm }),
    };
  }

  /**
   * Grades the run that is known to kill a mutant.
   * @param name the mutant: `lab1/group-commit-early`
   */
  async gradeMutant(name: string, options?: { readonly confirm: boolean }): Promise<BothResults> {
    const mutant = findMutants().find(({ part, name: own }) => `${part}/${own}` === name)!;
    const { test, seed } = readKnownKills()[name]!;
    const folder = mkdtempSync(join(tmpdir(), 'typekv-mutant-'));
    injectMutant(mutant, folder);
    const results = await this.grade(join(folder, 'reference'), [{ id: test, firstSeed: seed!, seeds: 1 }], options);
    rmSync(folder, { recursive: true, force: true });
    return results;
  }
}
