/**
 * Goal: the example of docs/course-file.md does what the page says. Method: run its file and its command on a download
 * from Gradescope. All students hand in the same files, which are graded once, with one seed.
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { stringify } from 'yaml';

import { PROJECT_ROOT } from '#grader/root';
import { folderForFile } from '#harness/testing/fixtures';
import type { ClassResults } from '#teach/class/results';

import { runTypekv } from './testing/run-typekv';

const folder = folderForFile();

function handIn(times: Readonly<Record<string, string | undefined>>): void {
  const metadata = Object.entries(times).map(([name, time], i) => {
    const submission = `submission_${i + 1}`;
    cpSync(join(PROJECT_ROOT, 'reference', 'lab1'), join(folder, 'submissions', submission, 'lab1'), {
      recursive: true,
    });
    return [submission, { ':submitters': [{ ':name': name, ':email': `${name}@example.edu` }], ':created_at': time }];
  });
  writeFileSync(join(folder, 'submissions', 'submission_metadata.yml'), stringify(Object.fromEntries(metadata)));
}

test('the example gives the scores of the page, and no score for an unknown time', async () => {
  const page = readFileSync(join(PROJECT_ROOT, 'docs', 'course-file.md'), 'utf8');
  writeFileSync(join(folder, 'course.yml'), /```yaml\n(.*?)```/s.exec(page)![1]!);
  const words = /^\$ npx typekv (class .*)$/m.exec(page)![1]!.split(' ');
  const time = '2027-03-04 09:00:00.000000000 Z';
  handIn({ ada: time, bob: time, eve: undefined });

  const people = ['ada', 'bob', 'eve'].map((name, i) => `${name},${i + 1},,${name}@example.edu,A`);
  writeFileSync(join(folder, 'roster.csv'), ['Student,ID,SIS User ID,SIS Login ID,Section', ...people].join('\n'));
  const options = ['--seeds', '1', '--roster', join(folder, 'roster.csv'), '--allow-no-sandbox'];

  const { status, stdout } = await runTypekv(...words.map((word) => word.replace('..', folder)), ...options);

  expect([status, stdout]).toEqual([1, expect.stringMatching(/eve.*\n +No score/)]);
  const results = JSON.parse(readFileSync(join(folder, 'grades', 'store', 'class.json'), 'utf8')) as ClassResults;
  expect(results.possibleScore).toBe(20);
  expect(results.submissions.map(({ name, earned, score, lateness }) => [name, earned, score, lateness])).toEqual([
    ['ada', 100, 20, { days: 1, penalty: 0 }],
    ['bob', 100, 16, { days: 3, penalty: 4 }],
    ['eve', 100, undefined, undefined],
  ]);
  expect(results.submissions[1]!.notes.join(' ')).toContain('Penalty: 20% (10% per day, after 1 free day).');
  const forCanvas = readFileSync(join(folder, 'grades', 'store', 'import-canvas.csv'), 'utf8');
  expect(forCanvas.match(/[^,]+(?=\r\n)/g)).toEqual(['TypeKV store', '20', '20', '16']);
});
