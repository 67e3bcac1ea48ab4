/** Groups graded tests by the tasks of the lessons. */
import type { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { isEarlyCheck, testsOf } from '#grader/catalogue/suites';
import { taskHeading, taskOfTest, testedLater } from '#grader/next/task-order';
import type { PlannedTest } from '#grader/run/plan/plan';

/** The tests of one task of a lesson, or a part's tests on real sockets. */
export interface Task {
  readonly part: CoursePart;
  /** `lab1, Task 1: the storage` */
  readonly title: string;
  readonly tests: readonly PlannedTest[];
  /** The lesson's paragraph `Tested later: …`, about the mistakes that can remain when these tests pass. */
  readonly testedLater?: string | undefined;
  /**
   * The next task with points, if this one has only early checks. They only prepare that task: if it passes, the
   * solution does their work in another function. Missing if `--test` has chosen only some tests of the part.
   */
  readonly prepares?: Task | undefined;
}

export function tasksOfCourse(
  parts: readonly CoursePart[],
  planned: readonly PlannedTest[],
  course: Course,
): readonly Task[] {
  return parts.flatMap((part) => {
    const ofPart = planned.filter(({ test }) => test.part === part.name);
    const tasks = groupByTask(ofPart, course).map((tests): Task => {
      const { id, kind } = tests[0]!.test;
      const heading = kind === 'real' ? 'the tests on real sockets' : (taskHeading(id, course) ?? part.title);
      return { part, title: `${part.name}, ${heading}`, tests, testedLater: testedLater(id, course) };
    });
    const selected = new Set(ofPart.map(({ test }) => test.id));
    const isWholePart = testsOf(part, course).every(({ id, kind }) => kind === 'real' || selected.has(id));
    const hasPoints = (task: Task): boolean => task.tests.some(({ test }) => !isEarlyCheck(test, course));
    return tasks.map((task, i) =>
      isWholePart && !hasPoints(task) ? { ...task, prepares: tasks.slice(i + 1).find(hasPoints) } : task,
    );
  });
}

/** The task before the one that has this test, if both belong to the same part. */
export function taskBefore(testId: string, tasks: readonly Task[]): Task | undefined {
  const at = tasks.findIndex(({ tests }) => tests.some(({ test }) => test.id === testId));
  return tasks[at - 1]?.part === tasks[at]!.part ? tasks[at - 1] : undefined;
}

/** Groups the tests of a part in the order of its tasks. The tests on real sockets come last. */
function groupByTask(tests: readonly PlannedTest[], course: Course): readonly (readonly PlannedTest[])[] {
  const real = tests.filter(({ test }) => test.kind === 'real');
  const simulated = tests.filter(({ test }) => test.kind === 'simulated');
  const numbers = simulated.map(({ test }) => taskOfTest(test.id, course));
  const groups = [...new Set(numbers)]
    .sort((left, right) => left - right)
    .map((number) => simulated.filter((_, i) => numbers[i] === number));
  return real.length === 0 ? groups : [...groups, real];
}
