/** Decides which task `next --watch` grades, and when it moves on. */
import type { CoursePart } from '#grader/catalogue/course-part';

import type { Task } from './tasks';

/** Runs tests on the files of one save. After the next save, its promises may reject. */
export interface TaskGrader {
  fails(task: Task): Promise<boolean>;
  /** A fingerprint of the code that the tests of a part load; `undefined` if a file cannot be read. */
  fingerprint(part: CoursePart): string | undefined;
}

/** Where the student stands after a save. */
export interface Position {
  /** The task to work on. `undefined` if all tests pass. */
  readonly task: Task | undefined;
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

  constructor(readonly tasks: readonly Task[]) {}

  /** Grades the current task. Only if it passes are the other tasks graded, so that its failure appears at once. */
  async advance(grader: TaskGrader): Promise<Position> {
    const before = this.current;
    if (before !== undefined && (await grader.fails(before))) return { task: before, completed: undefined };
    this.current = await this.findTask(grader);
    return { task: this.current, completed: before };
  }

  /** Grades the tasks before the current one, which fails. If one of them fails too, it becomes the current task. */
  async goBack(grader: TaskGrader): Promise<Task | undefined> {
    const earlier = this.tasks.slice(0, this.tasks.indexOf(this.current!));
    const first = await this.findTask(grader);
    if (first === undefined || !earlier.includes(first)) return undefined;
    this.current = first;
    return first;
  }

  /** Whether all tasks of this part passed when the walk last moved. */
  isBeyond(part: CoursePart): boolean {
    const last = this.tasks.findLastIndex((task) => task.part === part);
    return this.current === undefined || this.tasks.indexOf(this.current) > last;
  }

  private async findTask(grader: TaskGrader): Promise<Task | undefined> {
    for (const part of new Set(this.tasks.map((task) => task.part))) {
      const fingerprint = grader.fingerprint(part);
      if (fingerprint !== undefined && this.passed.get(part) === fingerprint) continue;
      for (const task of this.tasks) if (task.part === part && (await grader.fails(task))) return task;
      if (fingerprint !== undefined) this.passed.set(part, fingerprint);
    }
    return undefined;
  }
}
