/**
 * Goal: a suite that is not a part of the course runs only if the user names it, and it loads the parts that the
 * solution has finished.
 */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { requiredCoverage } from '#grader/run/coverage';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { folderForFile } from '#harness/testing/fixtures';
import { COURSE_PARTS, PART_FOLDERS } from '#kit/parts';

import { CATALOGUE } from './catalogue';
import { EDITION } from './course';
import { SUITES } from './course-part';
import type { SimulatedTest } from './graded-test';

const home = folderForFile();

const production = select({ parts: ['production'] }, EDITION, SUITES);
const OF_COURSE = [...new Set(COURSE_PARTS.map(({ folder }) => folder))];

/** Returns the folders that the production suite loads from a solution in which some folders are stubs or absent. */
function loaded({ stubs = [], absent = [], assumed = [] }: Readonly<Record<string, readonly string[]>>): string[] {
  const folder = mkdtempSync(join(home, 'solution-'));
  for (const part of PART_FOLDERS.filter((name) => !absent.includes(name))) {
    mkdirSync(join(folder, part));
    if (stubs.includes(part)) writeFileSync(join(folder, part, 'stub.ts'), `throw new NotImplemented('${part}: f');`);
  }
  return Object.keys(foldersFor({ name: 'mine', folder }, production.parts, new Set(assumed)));
}

test('the production suite is neither in the catalogue nor in a default grade, and runs alone', () => {
  const others = [...CATALOGUE, ...select({ parts: [] }, EDITION, SUITES).tests.map(({ test }) => test)];
  expect(others.filter(({ part }) => part === 'production')).toEqual([]);
  expect(() => select({ parts: ['production'] }, EDITION)).toThrow("Unknown part 'production'");
  expect(() => select({ parts: ['lab1', 'production'] }, EDITION, SUITES)).toThrow('Run it alone.');
});

test('the id of a test selects its suite', () => {
  expect(select({ parts: [], test: production.tests[0]!.test.id }, EDITION, SUITES).parts).toEqual(production.parts);
});

test('optional parts are left out if they are absent or have stubs, and lab6a is left out with lab6b', () => {
  expect(loaded({ stubs: ['lab5b', 'lab6b'], absent: ['lab5a'] })).toEqual([...OF_COURSE, 'lab5c', 'lab6c']);
});

test('a required part with stubs is named, unless it is assumed', () => {
  expect(() => loaded({ stubs: ['lab3b', 'lab4a'] })).toThrow('The suite production needs lab3b,');
  expect(loaded({ stubs: ['lab3b'], assumed: ['lab3b'] })).toContain('lab3b');
});

test('the coverage points of an optional part are only required with that part', () => {
  const withPoints: SimulatedTest = {
    ...(production.tests[0]!.test as SimulatedTest),
    coveragePoints: ['always', 'read', 'feed'],
    coverageOfParts: { lab5b: ['read'], lab6c: ['feed'] },
  };
  expect(requiredCoverage(withPoints, { lab6c: home })).toEqual(['always', 'feed']);
});
