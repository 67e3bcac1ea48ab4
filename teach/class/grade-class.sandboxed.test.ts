/** Goal: a report that cannot be rendered costs only that report. Method: a fake queue returns a damaged one. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { STRICT_VARIABLE } from '#grader/run/explain/omissions';
import { select } from '#grader/run/plan/plan';
import { tinyReport } from '#harness/report/testing/tiny-report';

import { ClassFolder } from './class-folder';
import { gradeClass } from './grade-class';
import type { GradeJob, JobQueue } from './jobs/job';
import type { FoundClass } from './submission';

// Bundling the script of the reports would take most of the time.
jest.mock('#grader/output/html-bundle', () => ({ htmlBundle: () => '' }));

const folder = new ClassFolder(mkdtempSync(join(tmpdir(), 'typekv-results-')));
afterAll(() => rmSync(folder.path, { recursive: true }));

test('a report that cannot be rendered is named, and all grades and other reports are written', async () => {
  jest.replaceProperty(process, 'env', { ...process.env, [STRICT_VARIABLE]: '' });
  const selection = select({ parts: ['lab1'], seedBase: 1 }, EDITION);
  const failure = { seed: 1, rule: 'durability', message: '', replay: '', docs: '', report: 'reports/first.html' };
  const tests = selection.tests.map(({ test: { id, points } }, i) => ({
    ...{ id, name: id, points, earned: i === 0 ? 0 : points },
    ...(i === 0 ? { verdict: 'violation', failure } : { verdict: 'pass' }),
  }));
  const run = async ({ files }: GradeJob): Promise<object> => {
    const report = { ...tinyReport([]), ...(atob(files['lab1/raw-api.ts']!) === 'ada' && { actors: null }) };
    const reports = [{ base: 'reports/first', replay: {}, report }];
    return { kind: 'graded', results: { parts: [{ part: 'lab1', tests }] }, reports };
  };
  const submissions = ['ada', 'ben'].map((key) => ({
    ...{ key, name: key, source: key, notes: [] },
    files: new Map([['lab1/raw-api.ts', Buffer.from(key)]]),
  }));

  const results = await gradeClass({ submissions } as unknown as FoundClass, {
    typekv: 'a',
    ...{ selection, folder, queue: { run } as unknown as JobQueue },
    ...{ checkTypes: async () => new Map(), finished() {} },
  });

  const [ada, ben] = results.submissions;
  expect([ada!.state, ada!.earned, ada!.tests[0]!.failure!.report]).toEqual(['graded', ben!.earned, null]);
  expect([ada!.unexplained, ben!.unexplained]).toEqual([expect.stringContaining('the report'), undefined]);
  expect(existsSync(join(folder.path, ben!.tests[0]!.failure!.report!))).toBe(true);
});
