import type { FileAccount } from '#teach/hand-in/hand-in';

import type { SubmissionState } from './results';
import type { Submission } from './submission';
import { dryRunSummary, gradeSummary } from './summary';
import { sampleClass } from './testing/sample-class';

const stray: FileAccount = { path: 'class/raw-api.ts', use: 'ambiguous', reason: 'It names no student.' };
const list: FileAccount = { path: 'class/grades.csv', use: 'ignored', reason: 'a list of grades' };

test.each<[SubmissionState[], FileAccount[], number]>([
  [['graded', 'missing'], [list], 0],
  [['graded', 'unreadable', 'missing'], [], 1],
  [['ambiguous'], [], 1],
  [['graded'], [stray], 1],
  [['ambiguous', 'no verdict'], [stray], 3],
])('rows in the states %j and the other files %j give the exit code %i', (states, account, exitCode) => {
  const submissions = states.map((state) => ({ ...sampleClass.submissions[0]!, state }));
  expect(gradeSummary({ ...sampleClass, submissions, account }, 'index.html').exitCode).toBe(exitCode);
});

test('the summary names everybody without a grade', () => {
  expect(gradeSummary(sampleClass, 'index.html').lines.join('\n')).toBe(`
No verdict: remove the cause, and grade again (1)
  finn
    The grade took more than 30 minutes.

Cannot be read: ask the student (1)
  eva
    The archive is damaged.

Graded 3 of 5 submissions. Open index.html.`);
});

test('a path with spaces stays on one line, so that it can be copied', () => {
  const source = 'submissions.zip/Ada Augusta Lovelace_101_assignsubmission_file/my kv.zip';
  const submissions = [{ ...sampleClass.submissions[3]!, source, reason: `There are versions: ${source} and more.` }];
  expect(gradeSummary({ ...sampleClass, submissions }, 'index.html').lines).toContain(`    ${source} and`);
});

function submission(id: string, about: Partial<Submission>): Submission {
  return { key: id, name: 'Ada', id, source: `class/${id}.zip`, notes: [], files: new Map(), ...about };
}

test('a dry run lists each student with their files, and the problems last', () => {
  const reports = Array.from('abcdefgh', (name): FileAccount => ({
    path: `class/101.zip/report-${name}.pdf`,
    use: 'ignored',
    reason: 'not a file of a part',
  }));
  const used = (path: string): FileAccount => ({ path: `class/101.zip/${path}`, use: 'used', reason: 'graded' });
  const submissions = [
    submission('202', { problem: { state: 'ambiguous', reason: 'There are two projects.' } }),
    submission('101', {
      files: new Map([['lab1/raw-api.ts', new Uint8Array()]]),
      attempt: { number: 2, count: 2, time: '2026-10-01T12:00:00' },
      account: [...reports, used('lab1/raw-api.ts'), used('lab1/keys.ts'), used('lab2a/log.ts')],
    }),
    submission('303', { name: 'Ben\nDry run:', source: 'https://git.example/ben' }),
    submission('404', { name: 'Eva', problem: { state: 'missing', reason: 'Nothing was handed in.' } }),
  ];
  const { lines, exitCode } = dryRunSummary({ submissions, account: [stray, list] });
  expect(exitCode).toBe(1);
  expect(lines.join('\n')).toBe(`
Ada (202)
  from      class/202.zip
  no grade  ambiguous: see below

Ada (101)
  from      class/101.zip
  attempt   2 of 2, 2026-10-01 12:00:00
  used      lab1/{raw-api.ts, keys.ts}, lab2a/log.ts: graded
  ignored   report-a.pdf, report-b.pdf, report-c.pdf, report-d.pdf,
            report-e.pdf, report-f.pdf and 2 more: not a file of a part

Ben Dry run: (303)
  from      https://git.example/ben

Other files
  ignored   class/grades.csv: a list of grades

Ambiguous: decide what counts (1)
  Ada (202)
    There are two projects.

Files without a student: find out whose they are (1)
  class/raw-api.ts
    It names no student.

Nothing handed in (1)
  Eva (404)

Dry run: 1 of 3 submissions would be graded. Nothing was written.
Not checked: 1 submission in a repository that was not cloned.`);
});

test('the summary of a regrade does not count the rows that it has only kept', () => {
  const regraded = sampleClass.submissions.slice(0, 1);
  expect(gradeSummary(sampleClass, 'index.html', regraded).lines.at(-1)).toBe('Graded 1 submission. Open index.html.');
  expect(gradeSummary(sampleClass, 'index.html', []).lines.at(-1)).toBe('Open index.html.');
});
