import { SolutionCache } from '#grader/result-cache/solution-cache';
import type { Solution } from '#grader/run/plan/solution';

interface Shown {
  /**
   * The first hint of the failure, which identifies the failure. If it changes, the count of shown hints starts again.
   */
  readonly first: string;
  readonly count: number;
}

/** Remembers how many of the hints for a failing test the student has already seen. */
export class ShownHints {
  private readonly cache: SolutionCache<Shown>;

  constructor(
    solution: Solution,
    private readonly testId: string,
    private readonly hints: readonly string[],
  ) {
    this.cache = new SolutionCache('hints', solution, ({ count }) => Number.isSafeInteger(count));
  }

  get count(): number {
    const shown = this.cache.read()[this.testId];
    return shown !== undefined && shown.first === this.hints[0] ? shown.count : 0;
  }

  /** Records that at least `count` hints have been shown. */
  save(count: number): void {
    if (count <= this.count) return;
    this.cache.write({ ...this.cache.read(), [this.testId]: { first: this.hints[0]!, count } });
  }
}
