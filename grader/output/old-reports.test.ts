import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import { folderForTest } from '#harness/testing/fixtures';

import { OldReports } from './old-reports';
import { REPORT_ENDINGS } from './write-report';

let [project, folder] = ['', ''];
beforeEach(() => {
  project = folderForTest();
  folder = join(project, 'reports');
  for (const name of ['reports', 'lab1']) mkdirSync(join(project, name));
});

const namesOf = (base: string): string[] => REPORT_ENDINGS.map((ending) => base + ending).sort();
const files = (): string[] => readdirSync(folder).sort();
const edit = (): void => writeFileSync(join(project, 'lab1', 'raw-api.ts'), '// edited', { flag: 'a' });

function failed(id: string, seed: number): TestResult {
  const base = join(folder, `${id.replace('/', '-')}-${seed}`);
  for (const file of namesOf(base)) writeFileSync(file, `${id} ${seed}`);
  return { id, verdict: 'violation', failure: { seed, report: `${base}.html` } } as TestResult;
}

const failedWithoutReport = (id: string, seed: number): TestResult =>
  ({ id, verdict: 'violation', failure: { seed, report: null } }) as TestResult;

const passed = (id: string): TestResult => ({ id, verdict: 'pass' }) as TestResult;

function oldReports(assumed: readonly string[] = [], reports = folder): OldReports {
  const solution = { name: project, folder: project };
  return new OldReports(reports, { course: EDITION, solution, assumed: new Set(assumed) });
}

function grade(results: readonly TestResult[], plan: Partial<PlannedTest> = {}, old = oldReports()): void {
  const plans = results.map(({ id }) => ({ test: { id }, firstSeed: 1, seeds: 5, ...plan }) as PlannedTest);
  old.update(results, plans);
}

test('a test that passes loses its reports of all seeds, and the reports of other tests stay', () => {
  grade([failed('lab1/delete', 1), failed('lab1/scan', 1)]);
  grade([failed('lab1/delete', 2)], { firstSeed: 2, seeds: 1 });
  expect(files()).toHaveLength(9);
  grade([passed('lab1/delete')]);
  expect(files()).toEqual(namesOf('lab1-scan-1'));
});

test('after an edit, a failure of another seed replaces the report and the page of the debugger', () => {
  grade([failed('lab1/delete', 3)]);
  writeFileSync(join(folder, 'debug.html'), 'the old code');
  oldReports().add('lab1/delete', 3, join(folder, 'debug.html'));
  edit();
  grade([failed('lab1/delete', 1)]);
  expect(files()).toEqual(namesOf('lab1-delete-1'));
});

test('a failure without a report keeps the report of the same code, and no other', () => {
  grade([failed('lab1/delete', 1)]);
  grade([failedWithoutReport('lab1/delete', 1)]);
  expect(files()).toEqual(namesOf('lab1-delete-1'));
  edit();
  // No grade of this solution has written the second report.
  failed('lab1/scan', 1);
  grade([failedWithoutReport('lab1/delete', 2), failedWithoutReport('lab1/scan', 1)]);
  expect(files()).toEqual([]);
});

test('the report of a soak stays until the code changes, and its replay file until its seed runs again', () => {
  const rare = { firstSeed: 700, seeds: 1 };
  grade([failed('lab1/delete', 700)], rare);
  grade([passed('lab1/delete')]);
  expect(files()).toEqual(namesOf('lab1-delete-700'));
  edit();
  grade([passed('lab1/delete')]);
  grade([passed('lab1/delete')], { ...rare, variation: {} });
  expect(files()).toEqual(['lab1-delete-700.replay.json']);
  grade([passed('lab1/delete')], rare);
  expect(files()).toEqual([]);
});

test('a failure that is reported in another folder leaves the first folder as it is', () => {
  grade([failed('lab1/delete', 1)]);
  edit();
  grade([failedWithoutReport('lab1/delete', 1)], {}, oldReports([], join(project, 'other')));
  expect(files()).toEqual(namesOf('lab1-delete-1'));
});

test('a file that was changed, or that no grade wrote, stays', () => {
  grade([failed('lab1/delete', 1)]);
  writeFileSync(join(folder, 'lab1-delete-1.txt'), 'my notes');
  failed('lab1/delete', 700);
  grade([passed('lab1/delete')]);
  expect(files()).toEqual(['lab1-delete-1.txt', ...namesOf('lab1-delete-700')]);
});

test('a test that passes with an assumed part keeps the reports without it', () => {
  grade([failed('lab2b/crashes', 1)]);
  grade([passed('lab2b/crashes')], {}, oldReports(['lab2aa']));
  expect(files()).toHaveLength(3);
});
