import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

import { findTask } from './task-section';

const page = (name: string): string => readFileSync(join(PROJECT_ROOT, 'docs', `${name}.md`), 'utf8');

test.each([
  ['lab1', 'StandaloneStorage.constructor', 'Task 1: the storage', /^The constructor takes an engine/],
  ['lab1', 'StandaloneStorage.start', 'Task 1: the storage', /^start must make the engine ready\.$/],
  ['lab1', 'rawScan', 'Task 3: scans', /^In raw-api\.ts, write rawScan\.$/],
  ['lab2a', 'campaign', 'Task 1: elections (2aa)', /^tickElection, campaign: /],
])('on the page of %s, the stub of %s is explained by "%s"', (name, stub, heading, text) => {
  expect(findTask(page(name), stub)).toMatchObject({
    heading,
    beginning: expect.stringMatching(text) as string,
    hint: undefined,
  });
});

test('a function that no task names has no task', () => {
  expect(findTask(page('lab1'), 'nothing')).toBeUndefined();
});
