import type { TestResult } from '#grader/run/results';
import type { Solution } from '#grader/run/plan/solution';

import { SolutionCache } from './solution-cache';

/**
 * The seed with which each test of one solution folder failed when it last ran, in `.cache/failed-seeds/`. It only
 * decides what runs first, so it counts whatever has changed since.
 */
export class FailedSeeds {
  private readonly cache: SolutionCache<number>;
  private readonly seeds: Readonly<Record<string, number>>;

  constructor(solution: Solution) {
    this.cache = new SolutionCache('failed-seeds', solution);
    this.seeds = this.cache.read();
  }

  /** `undefined` if the test passed, or never ran. */
  of(testId: string): number | undefined {
    return this.seeds[testId];
  }

  /** Tests without a result keep their seed: the grade was interrupted, or was of other tests. */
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
