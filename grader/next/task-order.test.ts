import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { testsOf } from '#grader/catalogue/suites';
import { PROJECT_ROOT } from '#grader/root';
import { PARTS, type Part } from '#kit/parts';

import { taskOf } from './task-order';

function readPage({ page }: Part): string {
  return readFileSync(join(PROJECT_ROOT, 'docs', `${page}.md`), 'utf8');
}

test('tests of the storage come before those of single keys, then scans, then the tests that need everything', () => {
  const names = ['reader-is-a-snapshot', 'put-then-get', 'scan-bounds', 'real-grpc'];
  expect(names.map((name) => taskOf(readPage(PARTS[0]!), `lab1/${name}`))).toEqual([0, 1, 2, 3]);
});

/**
 * The parts whose lab page covers no other part. On a shared page, each part is a single task with all of its tests.
 */
const ALONE = PARTS.filter(({ page }) => PARTS.filter((part) => part.page === page).length === 1);

test.each(ALONE.map((part) => [part.name, part] as const))('the tasks of %s name each graded test', (_, part) => {
  // Remove the commands that run the whole part.
  const page = readPage(part).replaceAll(`\n$ npx typekv grade ${part.name}\n`, '\n');
  const tasks = page.match(/^### Task /gm)!.length;
  expect(testsOf(part).filter(({ id }) => taskOf(page, id) === tasks)).toEqual([]);
});

test('parts that share a page are graded in tasks of their own', () => {
  const shared = PARTS.filter((part) => !ALONE.includes(part));
  expect(shared.map((part) => taskOf(readPage(part), testsOf(part)[0]!.id))).toEqual([0, 1, 2]);
});
