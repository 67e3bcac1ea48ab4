import { type Task, currentTask } from './task';

function task(tests: readonly string[], stubs: readonly string[] = []): Task {
  return {
    number: 1,
    title: '',
    address: '',
    html: '',
    path: undefined,
    tests: tests.map((id) => ({ id, title: id })),
    stubs,
  };
}

const TASKS = [task([]), task([], ['lab: persist']), task(['a', 'b']), task(['c'])];
const STUB = "throw new NotImplemented('lab: persist');";

test.each([
  ['nothing is edited', 0, false, STUB, []],
  ['the stub of a task without tests remains', 1, true, STUB, []],
  ['only some tests of a task pass', 2, true, '', ['a']],
  ['a later task is done before an earlier one', 2, true, '', ['c']],
  ['all tests of a task pass', 3, true, '', ['a', 'b']],
  ['all tasks are done', 3, true, '', ['a', 'b', 'c']],
])('if %s, the current task is at position %i', (_, position, hasBegun, text, passed) => {
  const ids = new Set<string>(passed);
  expect(currentTask(TASKS, { hasBegun, files: { 'lab/a.ts': text }, passed: ids, passedLast: ids })).toBe(position);
});

test('an edit does not send the student back to a task that has passed, but a reset does', () => {
  const tasks = [task(['a'], ['lab: persist']), task(['b'])];
  const work = { hasBegun: true, passed: new Set<string>(), passedLast: new Set(['a']) };
  expect(['', STUB].map((text) => currentTask(tasks, { ...work, files: { 'lab/a.ts': text } }))).toEqual([1, 0]);
});
