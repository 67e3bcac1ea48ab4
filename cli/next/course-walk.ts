/** Decides which task `next --watch` grades, and when it moves on. */
import { EDITION } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { taskHeading } from '#grader/next/task-order';
import { failedTests } from '#grader/output/failure-reasons';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { Graded } from '#cli/grade/grading';

import { stepsOf } from './find-next';

/** The tests of one task of a lesson, or a part's tests on real sockets. */
export interface Task {
  readonly part: CoursePart;
  /** `lab1, Task 1: the storage` */
  readonly title: string;
  readonly tests: readonly PlannedTest[];
}

export function tasksOfCourse(
  parts: readonly CoursePart[],
  planned: readonly PlannedTest[],
  course = EDITION,
): readonly Task[] {
  return parts.flatMap((part) =>
    stepsOf(
      planned.filter(({ test }) => test.part === part.name),
      course,
    ).map((tests) => {
      const { id, kind } = tests[0]!.test;
      const heading = kind === 'real' ? 'the tests on real sockets' : (taskHeading(id, course) ?? part.title);
      return { part, title: `${part.name}, ${heading}`, tests };
    }),
  );
}

/** The task before the one that has this test, if both belong to the same part. */
export function taskBefore(testId: string, tasks: readonly Task[]): Task | undefined {
  const at = tasks.findIndex(({ tests }) => tests.some(({ test }) => test.id === testId));
  return tasks[at - 1]?.part === tasks[at]!.part ? tasks[at - 1] : undefined;
}

/** Runs tests. After the signal is aborted, its methods need not return. */
export interface TaskGrader {
  grade(task: Task, signal: AbortSignal): Promise<Graded>;
  /** The id of the test that `next` would show; `undefined` if all tests of the parts pass. */
  findNext(parts: readonly CoursePart[], signal: AbortSignal): Promise<string | undefined>;
  /** For each part, a fingerprint of the code that its tests load; `undefined` if a file cannot be read. */
  fingerprints(): ReadonlyMap<CoursePart, string | undefined>;
}

/** Where the student stands after a save. */
export interface Position {
  /** The task to work on, and its grade. `undefined` if all tests pass. */
  readonly failing: { readonly task: Task; readonly graded: Graded } | undefined;
  /** The task that this save has completed. */
  readonly completed: Task | undefined;
}

export class CourseWalk {
  private current: Task | undefined;
  /**
   * The fingerprints with which parts have passed. Tests on real sockets are not in the cache of results, so without
   * this they would run for all earlier parts after each task.
   */
  private readonly passed = new Map<CoursePart, string>();

  constructor(
    private readonly tasks: readonly Task[],
    private readonly grader: TaskGrader,
  ) {}

  /** Grades the current task. Only if it passes are the other tasks graded, including the earlier ones. */
  async advance(signal: AbortSignal): Promise<Position> {
    const before = this.current;
    for (let task = before ?? (await this.findTask(signal)); task !== undefined; task = await this.findTask(signal)) {
      this.current = task;
      const graded = await this.grader.grade(task, signal);
      signal.throwIfAborted();
      if (failedTests(graded.results).length > 0)
        return { failing: { task, graded }, completed: task === before ? undefined : before };
    }
    this.current = undefined;
    return { failing: undefined, completed: before };
  }

  private async findTask(signal: AbortSignal): Promise<Task | undefined> {
    const fingerprints = this.grader.fingerprints();
    const parts = [...new Set(this.tasks.map(({ part }) => part))].filter(
      (part) => !this.passed.has(part) || this.passed.get(part) !== fingerprints.get(part),
    );
    const id = await this.grader.findNext(parts, signal);
    signal.throwIfAborted();
    const task = this.tasks.find(({ tests }) => tests.some(({ test }) => test.id === id));
    for (const part of parts.slice(0, task && parts.indexOf(task.part))) {
      const fingerprint = fingerprints.get(part);
      if (fingerprint !== undefined) this.passed.set(part, fingerprint);
    }
    return task;
  }
}
