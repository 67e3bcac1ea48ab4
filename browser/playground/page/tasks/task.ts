import type { Files } from '#browser/playground/program/interface';

/** A section `## Task …` of a part's page. */
export interface Task {
  /** The number in the heading. */
  readonly number: number;
  /** The heading: `Task 1: the storage`. */
  readonly title: string;
  /** The address of the section in the site: `lab1.html#task-1-the-storage`. */
  readonly address: string;
  /** The text below the heading, with its subsections, rendered by the build of the site. */
  readonly html: string;
  /** The graded tests that can pass after this task, and that a browser can run. */
  readonly tests: readonly { readonly id: string; readonly title: string }[];
  /** The file in which the task begins: `lab1/raw-api.ts`. `undefined` if the task names no file and no function. */
  readonly path: string | undefined;
  /** The stubs that the task names, by the argument of their `NotImplemented`: `lab1: rawPut`. */
  readonly stubs: readonly string[];
}

export interface Tasks {
  /** The tasks in the order of the page, by the name of the part. */
  readonly byPart: Readonly<Record<string, readonly Task[]>>;
  /** The main sections of each part's lesson, such as its problem, its tasks and its hints, by the name of the part. */
  readonly sections: Readonly<Record<string, readonly Pick<Task, 'title' | 'address'>[]>>;
  /** The steps to the first passing test of the course. */
  readonly firstSteps: Pick<Task, 'title' | 'html'>;
  /** The other sections of `docs/playground.md`. In the site, the playground takes the place of that page. */
  readonly manual: readonly Pick<Task, 'title' | 'html'>[];
}

/** What a student has done in a part. */
export interface Work {
  /** The ids of the tests that passed with the code as it is now. Only these get a tick. */
  readonly passed: ReadonlySet<string>;
  /** The ids of the tests that passed in their last run, even if the code has changed since. */
  readonly passedLast: ReadonlySet<string>;
  readonly files: Files;
  /** Whether the student has edited a file of the part. */
  readonly hasBegun: boolean;
}

/** A task is done if its tests pass. Nothing shows that a task without tests is done. */
export function isDone({ tests }: Task, { passed }: Work): boolean {
  return tests.length > 0 && tests.every(({ id }) => passed.has(id));
}

/** The student can leave a task without tests once the work has begun, and its stubs are replaced. */
function isOpen(task: Task, work: Work): boolean {
  if (task.tests.length > 0) return !isDone(task, work) && !wasDone(task, work);
  return !work.hasBegun || Object.values(work.files).some((text) => lineOfStub(task, text) !== undefined);
}

/** Whether the tests of a task passed in their last run, and its stubs have not returned since. */
export function wasDone({ tests, stubs }: Task, { passedLast, files }: Work): boolean {
  const isStub = (stub: string): boolean => Object.values(files).some((text) => text.includes(callOf(stub)));
  const isReset = stubs.length > 0 && stubs.every(isStub);
  return tests.length > 0 && tests.every(({ id }) => passedLast.has(id)) && !isReset;
}

/**
 * The position of the first open task, or of the last task if none is open. Work on a task changes the code of those
 * before it. They lose their ticks, but the student is not sent back to them.
 */
export function currentTask(tasks: readonly Task[], work: Work): number {
  const open = tasks.findIndex((task) => isOpen(task, work));
  return open < 0 ? tasks.length - 1 : open;
}

/** The 1-based line of the first stub of the task in a file; `undefined` if the file has none. */
export function lineOfStub({ stubs }: Task, text: string): number | undefined {
  const at = text.split('\n').findIndex((line) => stubs.some((stub) => line.includes(callOf(stub))));
  return at < 0 ? undefined : at + 1;
}

function callOf(stub: string): string {
  return `NotImplemented('${stub}')`;
}
