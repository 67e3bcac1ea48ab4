import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';

import { CourseWalk, type TaskGrader } from './course-walk';
import { type Task, tasksOfCourse } from './tasks';

const { parts, tests } = select({ parts: ['lab1', 'lab2aa', 'lab2ab'] }, EDITION);
const tasks = tasksOfCourse(parts, tests, EDITION);
const [first, second] = tasks as [Task, Task];
const [elections, replication] = ['lab2aa', 'lab2ab'].map((name) => tasks.find(({ part }) => part.name === name)!);

/** A student whose tasks in `failing` fail. `save` returns the position, and the tasks that were graded to find it. */
function student(...failing: Task[]) {
  const code = { failing, lab1: 'first version' };
  const walk = new CourseWalk(tasks);
  return async (changes: Partial<typeof code> = {}) => {
    Object.assign(code, changes);
    const runs: Task[] = [];
    const grader: TaskGrader = {
      fails: async (task) => runs.push(task) > 0 && code.failing.includes(task),
      fingerprint: () => code.lab1,
    };
    return { ...(await walk.advance(grader)), runs, goBack: () => walk.goBack(grader) };
  };
}

test('each test is in one task, which has the heading of the lesson', () => {
  expect(tasks.flatMap((task) => task.tests)).toHaveLength(tests.length);
  expect(first.title).toBe('lab1, Task 1: the storage');
});

test('while a task fails, a save shows its failure before other tests run', async () => {
  const save = student(second, elections!);
  await save();
  expect(await save()).toMatchObject({ task: second, completed: undefined, runs: [second] });
});

test('a task that passes leads to the next task, the next part, and the end', async () => {
  const save = student(first, second, elections!);
  expect(await save()).toMatchObject({ task: first, completed: undefined });
  expect(await save({ failing: [second, elections!] })).toMatchObject({ task: second, completed: first });
  expect(await save({ failing: [elections!] })).toMatchObject({ task: elections, completed: second });
  expect(await save({ failing: [] })).toMatchObject({ task: undefined, completed: elections });
});

test('an earlier part is graded again only if its code has changed', async () => {
  const save = student(elections!, replication!);
  await save();
  expect((await save({ failing: [replication!] })).runs).not.toContain(first);
  expect(await save({ failing: [first], lab1: 'second version' })).toMatchObject({ task: first });
});

test.each([
  ['an earlier part', elections!],
  ['the same part', second],
])('the walk goes back to a broken task of %s, and returns after its correction', async (_, current) => {
  const save = student(current);
  await save();
  expect(await (await save({ lab1: 'harmless' })).goBack()).toBeUndefined();
  expect(await (await save({ failing: [first, current], lab1: 'broken' })).goBack()).toBe(first);
  expect(await save({ failing: [current], lab1: 'corrected' })).toMatchObject({ task: current, completed: first });
});

test('to go back, the walk runs no test of an unchanged part', async () => {
  const save = student(elections!);
  await save();
  const { goBack, runs } = await save();
  await goBack();
  expect(new Set(runs)).toEqual(new Set([elections]));
});
