/**
 * A test can be wrong, too. The **witness** for an instructor's test is the instructor's solution: an own lab's, or the
 * reference. If it does not pass the test, a failure says nothing about a student, so the test has no verdict.
 */
import { existsSync } from 'node:fs';

import type { Course } from '#grader/catalogue/course';
import { withEarlierParts } from '#grader/catalogue/course-part';
import { RememberedResults } from '#grader/result-cache/remembered-results';
import { shellCommand } from '#grader/shell-command';
import type { PartFolders } from '#grader/worker/task';

import { testResult } from './collect';
import { type GradedCode, replayCommand } from './explain/replay-command';
import type { GradePool } from './make-pool';
import type { PlannedTest } from './plan/plan';
import { runTests } from './run-tests';
import type { TestRun } from './test-run';

const REASON_LINES_MAX = 4;

/** Only an instructor, who names the course file, has the solution. It cannot be its own witness. */
export function hasWitness({ course, solution }: GradedCode): boolean {
  return course.commandOptions.length > 0 && solution.name !== 'reference';
}

export class Witness {
  /** The runs that the solution has not passed. */
  private readonly failed: TestRun[] = [];
  private readonly remembered = new Map<string, RememberedResults>();

  /**
   * @param course its `findOptions` name the course file in the commands that repeat a failure
   * @param isFresh whether a test runs even if it has passed before with the same inputs
   */
  constructor(
    private readonly course: Course,
    private readonly takePool: () => GradePool,
    private readonly isFresh = false,
  ) {}

  /** Whether the solution does not pass a test of the instructor. False if the edition lacks that solution. */
  async fails(plan: PlannedTest): Promise<boolean> {
    const { course } = this;
    const part = plan.test.origin && course.part(plan.test.part);
    const needed = withEarlierParts(part === undefined ? [] : [part]);
    if (part === undefined || !needed.every(({ reference }) => existsSync(reference))) return false;
    const folders = Object.fromEntries(needed.map(({ folder, reference }) => [folder, reference]));
    const remembered = this.resultsOf(part.reference, folders);
    if (!this.isFresh && remembered.passed(plan) !== undefined) return false;
    const [run] = await runTests(this.takePool(), folders, [plan], { course, confirm: false });
    if (run!.verdict() !== 'pass') this.failed.push(run!);
    else remembered.save([plan], [testResult(run!, { code: this.code, reportOf: () => null })]);
    return run!.verdict() !== 'pass';
  }

  private resultsOf(folder: string, folders: PartFolders): RememberedResults {
    const known =
      this.remembered.get(folder) ?? new RememberedResults({ name: 'reference', folder }, folders, this.course);
    this.remembered.set(folder, known);
    return known;
  }

  private get code(): GradedCode {
    return { course: this.course, solution: { name: 'reference', folder: '' }, assumed: new Set() };
  }

  /** The course whose extra tests say which of them the solution has not passed. */
  marking(course: Course): Course {
    const { files } = course;
    // An edition without the hidden tests must not have their ids either.
    const ids = this.inOrder().flatMap(({ test }) => (files?.sources[test.origin!.path] === undefined ? [] : test.id));
    return ids.length === 0 ? course : course.with({ files: { ...files!, withoutVerdict: ids } });
  }

  get hasFailed(): boolean {
    return this.failed.length > 0;
  }

  /** The lines that tell the instructor about the failures. Students must not get them. */
  describe(): string[] {
    const runs = this.inOrder();
    const labs = new Set(runs.map(({ test }) => test.part).filter((name) => this.course.part(name)!.isOwnLab));
    const check = shellCommand(['npx', 'typekv', 'lab', 'check', ...labs, ...this.course.commandOptions]);
    return [
      ...runs.flatMap((run) => this.describeRun(run)),
      ...(labs.size === 0 ? [] : [`To look for a forgotten await and other mistakes in the tests, run: ${check}`]),
    ];
  }

  private describeRun({ test, smallestFailure }: TestRun): string[] {
    const { seed, failure } = smallestFailure!;
    // No single seed lacks a coverage point.
    const hasSeed = test.kind === 'simulated' && failure.property !== 'coverage';
    const replayed = hasSeed ? ({ kind: 'seed', seed } as const) : ({ kind: 'test' } as const);
    return [
      `${test.origin!.place() ?? test.origin!.path}: your solution does not pass ${test.id}` +
        `${hasSeed ? ` on seed ${seed}` : ''}, so this test has no verdict for anybody.`,
      ...`${failure.property}: ${failure.message}`.split('\n', REASON_LINES_MAX).map((line) => `  ${line}`),
      `Repeat: ${replayCommand({ ...replayed, testId: test.id }, this.code)}`,
      '',
    ];
  }

  /** Tests finish in any order. */
  private inOrder(): readonly TestRun[] {
    return [...this.failed].sort((left, right) => (left.test.id < right.test.id ? -1 : 1));
  }
}
