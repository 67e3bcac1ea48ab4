import type { Course } from '#grader/catalogue/course';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { findTask } from '#grader/next/task-section';
import type { RememberedResults } from '#grader/remembered/remembered-results';
import { failedClause, testResult } from '#grader/run/collect';
import type { GradePool } from '#grader/run/make-pool';
import { type PlannedTest, select } from '#grader/run/plan/plan';
import { runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import type { PartFolders } from '#grader/worker/task';
import type { Place } from '#harness/story/clue';
import type { Part } from '#kit/parts';

import type { FailureKind } from './basic-first';
import { optionalAsync } from './omissions';
import { inOrderOfWork } from './order-of-work';
import type { GradedCode } from './replay-command';

/**
 * Finds out whether a failure can come from an earlier part: one whose code has run in the failing run, and that fails
 * a test of its own. If no result of such a part is known, its scripted tests run, but only for the failure that is
 * shown first: they can take longer than the grade itself.
 */
export class EarlierParts {
  private readonly failures = new Map<Part, Promise<string | undefined>>();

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
          this.failures.set(part, this.firstFailure(part, runs, { mayRun: run.effort === 'full' }));
        run.earlierTest ??= await this.failures.get(part);
        if (run.earlierTest !== undefined) break;
      }
    }
  }

  /** In the order of the course. A broken clause is a known mistake, so only its own part remains a suspect. */
  private suspects(run: TestRun): readonly Part[] {
    const { test, smallestFailure, explanation, checked = explanation?.checked } = run;
    if (checked === undefined || smallestFailure!.failure.property === 'not implemented') return [];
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

  /** The id of the test to work on first. A stub does not count: a run that calls one fails for that reason. */
  private async firstFailure(
    part: Part,
    graded: readonly TestRun[],
    { mayRun }: { mayRun: boolean },
  ): Promise<string | undefined> {
    const { tests } = select({ parts: [part.name] }, this.code.course);
    const isGraded = ({ test }: PlannedTest): boolean => graded.some((run) => run.test === test);
    const known = tests.flatMap((plan) => (isGraded(plan) ? [] : (this.remembered?.of(plan) ?? [])));
    const failed: FailureKind[] = [
      ...failuresIn(graded.filter(({ test }) => test.part === part.name)),
      ...known.flatMap(({ id, verdict, failure }) => (failure ? { testId: id, verdict, property: failure.rule } : [])),
    ].filter(isMistake);
    const unknown = tests.filter(
      (plan) => isQuick(plan.test, part) && !isGraded(plan) && known.every(({ id }) => id !== plan.test.id),
    );
    if (mayRun && failed.length === 0 && unknown.length > 0)
      failed.push(...failuresIn(await this.run(unknown)).filter(isMistake));
    return inOrderOfWork(failed, (failure) => failure, this.code.course)[0]?.testId;
  }

  private async run(plans: readonly PlannedTest[]): Promise<readonly TestRun[]> {
    const runs = await runTests(this.pool, this.folders, plans, { course: this.code.course, confirm: false });
    // A failure is not saved, because it has no explanation that `typekv next` could show.
    const passed = runs.filter((run) => run.verdict() === 'pass');
    const results = passed.map((run) => testResult(run, { code: this.code, reportOf: () => null }));
    this.remembered?.save(plans, results);
    return runs;
  }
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

function failuresIn(runs: readonly TestRun[]): FailureKind[] {
  return runs.flatMap(({ test, smallestFailure }) =>
    smallestFailure === undefined ? [] : { testId: test.id, ...smallestFailure.failure },
  );
}

function isMistake({ verdict, property }: FailureKind): boolean {
  return verdict !== 'unknown' && property !== 'not implemented';
}
