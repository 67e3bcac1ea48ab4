import type { TestResult } from '#grader/run/results';
import type { Solution } from '#grader/run/plan/solution';

import { SolutionCache } from './solution-cache';

/**
 * Remembers, in `.cache/failed-seeds/`, the seed at which each test of a solution last failed. The seeds only decide
 * what runs first, so they need no invalidation when files change.
 */
export class FailedSeeds {
  private readonly cache: SolutionCache<number>;
  private readonly seeds: Readonly<Record<string, number>>;

  constructor(solution: Solution) {
    this.cache = new SolutionCache('failed-seeds', solution);
    this.seeds = this.cache.read();
  }

  /** Returns the seed at which the test last failed; `undefined` if it passed or never ran. */
  of(testId: string): number | undefined {
    return this.seeds[testId];
  }

  /**
   * Saves the failing seeds. A test without a result, because it was not selected or was interrupted, keeps its old
   * seed.
   */
  save(results: readonly TestResult[]): void {
    const seeds = new Map(Object.entries(this.cache.read()));
    for (const { id, failure } of results) {
      if (failure === undefined) seeds.delete(id);
      // A test on real sockets has the seed 0.
      else seeds.set(id, failure.seed ?? 0);
    }
    this.cache.write(Object.fromEntries(seeds));
  }
}
