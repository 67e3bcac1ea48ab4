import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { testsOf } from '#grader/catalogue/suites';
import { PROJECT_ROOT } from '#grader/root';
import { PARTS, type Part } from '#kit/parts';

import { taskOf, tasksOn } from './task-order';

function readPage({ page }: Part): string {
  return readFileSync(join(PROJECT_ROOT, 'docs', `${page}.md`), 'utf8');
}

test('tests of the storage come before those of single keys, then scans, then the tests that need everything', () => {
  const names = ['reader-is-a-snapshot', 'put-then-get', 'scan-bounds', 'real-grpc'];
  expect(names.map((name) => taskOf(readPage(PARTS[0]!), `lab1/${name}`, testsOf(PARTS[0]!, EDITION)))).toEqual([
    0, 1, 2, 3,
  ]);
});

test.each(PARTS.map((part) => [part.name, part] as const))('the tasks of %s name each graded test', (_, part) => {
  // Remove the commands that run the whole part.
  const page = readPage(part).replaceAll(`\n$ npx typekv grade ${part.name}\n`, '\n');
  const tasks = tasksOn(page).length;
  const tests = testsOf(part, EDITION);
  expect(tests.map(({ id }) => id).filter((id) => taskOf(page, id, tests) === tasks)).toEqual([]);
});

test('the most exact way to name a test decides its task, and a whole name selects no other test', () => {
  const task = (text: string, options: string): string =>
    `### Task 1\n\n${text}\n\n~~~console\n$ npx typekv grade a ${options}\n~~~\n`;
  const page = task('Set `old`.', '--test locks --test scan') + task('Run `scan-all`.', '--test old') + task('', '');
  const tests = ['locks', 'scan-one', 'old', 'scan-all', 'more-locks'].map((name) => ({ id: `a/${name}` }));
  expect(tests.map(({ id }) => taskOf(page, id, tests))).toEqual([0, 0, 1, 1, 2]);
});
