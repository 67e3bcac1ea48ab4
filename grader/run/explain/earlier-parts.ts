import type { Course } from '#grader/catalogue/course';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { findTask } from '#grader/next/task-section';
import type { RememberedResults } from '#grader/result-cache/remembered-results';
import { failedClause, testResult } from '#grader/run/collect';
import type { GradePool } from '#grader/run/make-pool';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import { type PlannedTest, select } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import { runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import type { PartFolders } from '#grader/worker/task';
import { type Place, clauseText } from '#harness/report/story/clue';
import type { Part } from '#kit/parts';

import type { FailureKind } from './basic-first';
import { checkCalls } from './check-calls';
import { WITHOUT_RUN } from './planned-run';
import { optionalAsync } from './omissions';
import { inOrderOfWork } from './order-of-work';
import type { GradedCode } from './replay-command';

interface EarlierFailure extends FailureKind {
  /** The text of its marked clause. It may have to repeat the run. */
  findClause(): Promise<string | undefined>;
}

/**
 * Finds out whether a failure can come from an earlier part: one whose code has run in the failing run, and that fails
 * a test of its own. If no result of such a part is known, its scripted tests run, but only for the failure that is
 * shown first: they can take longer than the grade itself. If the failure marks a clause, only a test that marks the
 * same clause counts, because any other would show the student a different mistake.
 */
export class EarlierParts {
  private readonly failures = new Map<Part, Promise<readonly EarlierFailure[]>>();

  /** @param remembered the results of earlier grades. The tests that pass here are added to them */
  constructor(
    private readonly pool: GradePool,
    private readonly folders: PartFolders,
    private readonly code: GradedCode,
    private readonly remembered?: RememberedResults,
  ) {}

  /** Sets `TestRun.earlierTest` of the explained failures among the `runs` of a grade. */
  blame(runs: readonly TestRun[]): Promise<void> {
    return optionalAsync('earlierParts', () => this.search(runs));
  }

  private async search(runs: readonly TestRun[]): Promise<void> {
    for (const run of [
      ...runs.filter(({ effort }) => effort === 'full'),
      ...runs.filter(({ effort }) => effort !== 'full'),
    ]) {
      for (const part of this.suspects(run)) {
        if (!this.failures.has(part))
          this.failures.set(part, this.failuresOf(part, runs, { mayRun: run.effort === 'full' }));
        run.earlierTest ??= await firstWithClause(await this.failures.get(part)!, failedClause(run)?.text);
        if (run.earlierTest !== undefined) break;
      }
    }
  }

  /** In the order of the course. A broken clause is a known mistake, so only its own part remains a suspect. */
  private suspects(run: TestRun): readonly Part[] {
    const { test, smallestFailure, checkedCalls: checked } = run;
    if (checked === undefined || smallestFailure!.failure.property === 'not implemented') return [];
    // The marked wait is a known mistake, in whichever part it is.
    if (smallestFailure!.failure.cause?.kind === 'endless wait') return [];
    const { course, assumed } = this.code;
    const earlier = course
      .suiteOfTest(test.id)!
      .buildsOn()
      .filter(({ name, folder }) => checked.used.includes(folder) && !assumed.has(name));
    const clause = failedClause(run);
    if (clause === undefined) return earlier;
    const owner = partOfFunction(clause, course);
    return earlier.filter(({ name }) => name === owner?.name);
  }

  /** In the order of work. A stub does not count: a run that calls one fails for that reason. */
  private async failuresOf(
    part: Part,
    graded: readonly TestRun[],
    { mayRun }: { mayRun: boolean },
  ): Promise<readonly EarlierFailure[]> {
    const failed: EarlierFailure[] = [];
    const unknown: PlannedTest[] = [];
    for (const plan of select({ parts: [part.name] }, this.code.course).tests) {
      const run = graded.find(({ test }) => test === plan.test);
      const result = run === undefined ? this.remembered?.of(plan) : this.resultOf(run);
      if (result !== undefined) failed.push(...this.failureIn(result, plan, { isExplained: run !== undefined }));
      else if (isQuick(plan.test, part)) unknown.push(plan);
    }
    if (mayRun && failed.length === 0 && unknown.length > 0) {
      const results = await this.run(unknown);
      failed.push(...results.flatMap((result, i) => this.failureIn(result, unknown[i]!, { isExplained: false })));
    }
    return inOrderOfWork(failed, (failure) => failure, this.code.course);
  }

  private failureIn(
    { id, verdict, failure }: TestResult,
    plan: PlannedTest,
    { isExplained }: { isExplained: boolean },
  ): EarlierFailure[] {
    if (failure === undefined || verdict === 'unknown' || failure.rule === 'not implemented') return [];
    const { rule: property, seed, clause } = failure;
    const isKnown = isExplained || clause !== undefined || seed === null || WITHOUT_RUN.has(property);
    let text = isKnown ? Promise.resolve(clause?.text) : undefined;
    return [{ testId: id, verdict, property, findClause: () => (text ??= this.markedClause(plan.test, seed!)) }];
  }

  private async markedClause({ id, part }: GradedTest, seed: number): Promise<string | undefined> {
    const { course } = this.code;
    const run = { testId: id, extraTests: course.files, folders: foldersUpTo(part, this.folders, course), seed };
    const clause = (await checkCalls(this.pool, run))?.clues[0];
    return clause && clauseText(clause);
  }

  private async run(plans: readonly PlannedTest[]): Promise<readonly TestResult[]> {
    const runs = await runTests(this.pool, this.folders, plans, { course: this.code.course, confirm: false });
    const results = runs.map((run) => this.resultOf(run));
    // A failure is not saved, because it has no explanation that `typekv next` could show.
    const passed = results.filter(({ verdict }) => verdict === 'pass');
    this.remembered?.save(plans, passed);
    return results;
  }

  private resultOf(run: TestRun): TestResult {
    return testResult(run, { code: this.code, reportOf: () => null });
  }
}

/** The id of the first test that marks this clause, or of the first test if there is no clause. */
async function firstWithClause(
  failures: readonly EarlierFailure[],
  clause: string | undefined,
): Promise<string | undefined> {
  for (const failure of failures)
    if (clause === undefined || (await failure.findClause()) === clause) return failure.testId;
  return undefined;
}

/** The part in which students write a function. If parts share its file, that is the last one whose tasks name it. */
function partOfFunction(place: Place, course: Course): Part | undefined {
  const [folder, file] = place.file.split('/').slice(-2);
  const owners = course.parts
    .filter((part) => part.folder === folder)
    .filter(({ files, continues = [] }) => files === undefined || [...files, ...continues].includes(file!));
  return owners.length === 1 ? owners[0] : owners.findLast((part) => findTask(part.readPage(), place.function));
}

/** An own lab does not mark tests as scripted, so all of them count. */
function isQuick(test: GradedTest, { isOwnLab }: Part): boolean {
  return test.kind === 'simulated' && (test.method === 'scripted' || isOwnLab === true);
}
