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

test.each(PARTS.map((part) => [part.name, part] as const))('the tasks of %s name each graded test', (_, part) => {
  // Remove the commands that run the whole part.
  const page = readPage(part).replaceAll(`\n$ npx typekv grade ${part.name}\n`, '\n');
  const tasks = page.match(/^### Task /gm)!.length;
  expect(testsOf(part).filter(({ id }) => taskOf(page, id) === tasks)).toEqual([]);
});
