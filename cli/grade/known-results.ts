import type { ResultFiles } from '#grader/output/write-results';
import { FailedSeeds } from '#grader/result-cache/failed-seeds';
import { RememberedResults, isContinuousIntegration } from '#grader/result-cache/remembered-results';
import type { PartHashes } from '#grader/result-cache/test-inputs';
import { type GradeOptions, choosesRuns } from '#grader/run/plan/grade-options';
import type { PlannedTest, Selection, SelectOptions } from '#grader/run/plan/plan';
import type { Solution } from '#grader/run/plan/solution';
import type { GradeResults, TestResult } from '#grader/run/results';
import type { TypeCheck } from '#grader/run/type-check';
import type { PartFolders } from '#grader/worker/task';
import type { Part } from '#kit/parts';

export interface KnownResultsFlags extends ResultFiles, GradeOptions, Pick<SelectOptions, 'seed' | 'replay'> {
  readonly fresh?: boolean;
}

/** Divides the tests of a grade into those that passed before with the same inputs, and those that must run. */
export class KnownResults {
  /** Results of tests that need not run. */
  readonly results: readonly TestResult[];
  readonly ids: ReadonlySet<string>;
  /** The tests to run. */
  readonly plans: readonly PlannedTest[];
  /** The graded parts had no type errors before, and their files are the same. */
  readonly hasNoTypeErrors: boolean;
  /** The cache, for the results of earlier parts. `undefined` if all tests must run. */
  readonly usable: RememberedResults | undefined;
  /** The cache, to save measurements of costs, which do not depend on the seeds of a grade. */
  readonly cache: RememberedResults;
  /** The files of the parts as they were before the tests started. */
  readonly files: PartHashes;
  private readonly graded: readonly Part[];
  /** The cache of results. `undefined` if the user has chosen the seeds. */
  private readonly remembered: RememberedResults | undefined;
  private readonly failedSeeds: FailedSeeds;

  /** Call this constructor before any grading worker gets a task, as the cache `RememberedResults` requires. */
  constructor(
    solution: Solution,
    folders: PartFolders,
    { course, tests, parts, assumed }: Selection,
    flags: KnownResultsFlags,
  ) {
    const remembered = new RememberedResults(solution, folders, course);
    this.cache = remembered;
    this.files = remembered.partHashes;
    if (hasUsualSeeds(flags)) this.remembered = remembered;
    if (!runsAll(flags)) this.usable = remembered;
    const usable = this.remembered && this.usable;
    this.results = tests.flatMap((plan) => usable?.passed(plan) ?? []);
    this.ids = new Set(this.results.map(({ id }) => id));
    this.failedSeeds = new FailedSeeds(solution);
    const waiting = tests.filter(({ test }) => !this.ids.has(test.id));
    this.plans = waiting.map((plan) => ({ ...plan, failedSeed: this.failedSeeds.of(plan.test.id) }));
    this.graded = parts.filter((part) => !assumed.has(part.name));
    this.hasNoTypeErrors = usable?.hasNoTypeErrors(this.graded) === true;
  }

  /**
   * Saves the results of this grade in the cache. The failures of an interrupted grade are not cached, because they
   * were not confirmed.
   */
  save({ parts, interrupted }: GradeResults, types: TypeCheck | undefined): void {
    const all = parts.flatMap(({ tests }) => tests);
    if (this.remembered !== undefined) this.failedSeeds.save(all);
    const results = all.filter(({ verdict }) => verdict === 'pass' || !interrupted);
    const correct = types?.hasSucceeded() === true ? this.graded : [];
    if (this.plans.length + correct.length > 0) this.remembered?.save(this.plans, results, correct);
  }
}

/** The cache knows the number of seeds of each result, so `--seeds` alone does not bypass it. */
function hasUsualSeeds(flags: KnownResultsFlags): boolean {
  return (flags.seed ?? flags.replay) === undefined && !choosesRuns({ ...flags, seeds: undefined });
}

/**
 * Whether to bypass the cache. Results that are written to a file are for other people, who expect that the tests
 * really ran.
 */
function runsAll(flags: KnownResultsFlags): boolean {
  return flags.fresh === true || writesResults(flags);
}

/** Whether a person waits for the results on the terminal. */
export function isForPerson(flags: ResultFiles): boolean {
  return !writesResults(flags) && !isContinuousIntegration();
}

function writesResults({ json, junit, gradescope }: ResultFiles): boolean {
  return [json, junit, gradescope].some((file) => file !== undefined);
}
