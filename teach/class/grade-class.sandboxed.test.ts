/** Goal: the results of one job never stop a class. Method: a fake queue returns damaged ones for one student. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { STRICT_VARIABLE } from '#grader/run/explain/omissions';
import { select } from '#grader/run/plan/plan';
import { tinyReport } from '#harness/report/testing/tiny-report';

import { ClassFolder } from './class-folder';
import { gradeClass } from './grade-class';
import type { GradeJob, JobQueue } from './jobs/job';
import type { SubmissionResult } from './results';
import type { FoundClass } from './submission';

// Bundling the script of the reports would take most of the time.
jest.mock('#grader/output/html-bundle', () => ({ htmlBundle: () => '' }));

let folder: ClassFolder;
beforeEach(() => (folder = new ClassFolder(mkdtempSync(join(tmpdir(), 'typekv-results-')))));
afterEach(() => rmSync(folder.path, { recursive: true }));

const selection = select({ parts: ['lab1'], seedBase: 1 }, EDITION);
const failure = { seed: 1, rule: 'durability', message: '', replay: '', docs: '', report: 'reports/first.html' };
const tests = selection.tests.map(({ test: { id, points } }, i) => ({
  id,
  name: id,
  points,
  earned: i === 0 ? 0 : points,
  seedsRun: 1,
  events: 1,
  traceHash: null,
  ...(i === 0 ? { verdict: 'violation', failure } : { verdict: 'pass' }),
}));
const report = { base: 'reports/first', replay: {}, report: tinyReport([]) };
const results = { wallSeconds: 0, cpuSeconds: 0, parts: [{ part: 'lab1', tests }] };
const end = { kind: 'graded', results, reports: [report] };

/** Grades Ada, whose job ends with `damage`, and Ben. */
async function gradeWith(damage: object): Promise<readonly SubmissionResult[]> {
  const run = async ({ files }: GradeJob): Promise<object> =>
    atob(files['lab1/raw-api.ts']!) === 'ada' ? { ...end, ...damage } : end;
  const submissions = ['ada', 'ben'].map((key) => ({
    key,
    name: key,
    source: key,
    notes: [],
    files: new Map([['lab1/raw-api.ts', Buffer.from(key)]]),
  }));
  const graded = await gradeClass({ submissions } as unknown as FoundClass, {
    typekv: 'a',
    selection,
    folder,
    queue: { run } as unknown as JobQueue,
    checkTypes: async () => new Map(),
    finished() {},
  });
  folder.writeClass(graded);
  return graded.submissions;
}

test('a report that cannot be rendered is named, and all grades and other reports are written', async () => {
  jest.replaceProperty(process, 'env', { ...process.env, [STRICT_VARIABLE]: '' });
  const [ada, ben] = await gradeWith({ reports: [{ ...report, report: { ...report.report, actors: null } }] });
  expect([ada!.state, ada!.earned, ada!.tests[0]!.failure!.report]).toEqual(['graded', ben!.earned, null]);
  expect([ada!.unexplained, ben!.unexplained]).toEqual([expect.stringContaining('the report'), undefined]);
  expect(existsSync(join(folder.path, ben!.tests[0]!.failure!.report!))).toBe(true);
});

test.each([
  ['results that cannot be evaluated', { results: { ...results, parts: [null] } }],
  ['a report whose name is too long', { reports: [{ ...report, base: `reports/${'a'.repeat(300)}` }] }],
  ['a report outside of its folder', { reports: [{ ...report, base: '../ben/index' }] }],
])('a submission with %s has no verdict, and the next run grades it', async (_, damage) => {
  const states = async (each: object): Promise<string[]> => (await gradeWith(each)).map(({ state }) => state);
  expect(await states(damage)).toEqual(['no verdict', 'graded']);
  expect(await states({})).toEqual(['graded', 'graded']);
});

test('an obstacle in the folder stops the class, so that it replaces no stored grade', async () => {
  mkdirSync(join(folder.path, 'submissions'));
  writeFileSync(join(folder.path, 'submissions', 'ben'), '');
  await expect(gradeWith({})).rejects.toThrow('it is not a folder');
});

test('a full disk stops the class, because it is not the fault of a submission', async () => {
  const full = new Error('ENOSPC: no space left on device, write');
  jest.spyOn(folder, 'writeGrade').mockImplementation(() => {
    throw full;
  });
  await expect(gradeWith({})).rejects.toBe(full);
});
