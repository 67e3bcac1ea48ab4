/** Goal: the course file of `plan` works unchanged with the other commands. Method: run them on a small class. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { stringify } from 'yaml';

import { makeTemporaryFolder, removeFolder, writeFiles } from '#server/system/files';

import { callTypekv } from './testing/call-typekv';
import { runTypekv } from './testing/run-typekv';

const folder = makeTemporaryFolder('typekv-test-');
afterAll(() => removeFolder(folder));

/** Runs a command that must succeed. In `line`, `~` is the folder of the test. */
async function output(line: string, typekv = callTypekv): Promise<string> {
  const { status, stdout, stderr } = await typekv(...line.split(' ').map((word) => word.replace('~', folder)));
  if (status !== 0) throw new Error(`${line} ended with ${status}:\n${stdout}${stderr}`);
  return stdout;
}

beforeAll(() => output('plan --start 2026-03-23 --weeks 10 --labs lab1,lab2,lab4 --timezone Europe/Berlin --out ~'));

test('class and term score the archives of hand-in: on time, late and missing', async () => {
  // The clocks have changed on the day of the deadline, so it is at 21:59 UTC.
  const times = { ada: '2026-03-29 21:59:30.000000000 Z', bob: '2026-03-30 22:00:30.000000000 Z' };
  const metadata: Record<string, object> = {};
  for (const [i, [name, time]] of Object.entries(times).entries()) {
    await output(`hand-in --solution reference --out ~/submissions/submission_${i + 1}/my-kv.zip`);
    const submitter = { ':name': name, ':email': `${name}@example.edu` };
    metadata[`submission_${i + 1}`] = { ':submitters': [submitter], ':created_at': time };
  }
  const people = ['ada', 'bob', 'alice'].map((name, i) => `${name},${i + 1},,${name}@example.edu,A`);
  const roster = ['Student,ID,SIS User ID,SIS Login ID,Section', ...people].join('\n');
  const files = { 'submissions/submission_metadata.yml': stringify(metadata), 'roster.csv': roster };
  writeFiles(folder, new Map(Object.entries(files)));

  const shared = '--course ~/course.yml --roster ~/roster.csv';
  const grade = `class ~/submissions ${shared} --assignment lab1 --out ~/grades/lab1 --seeds 1 --allow-no-sandbox`;
  const confirmation = /^ +confirm-missing: .*\n/m.exec(await output(grade))![0];
  const course = readFileSync(join(folder, 'course.yml'), 'utf8').replace('  lab1:\n', `$&${confirmation}`);
  writeFiles(folder, new Map([['course.yml', course]]));
  await output(grade);
  await output(`term ~/grades ${shared} --until lab1 --out ~/term`);

  const imported = readFileSync(join(folder, 'grades', 'lab1', 'import-canvas.csv'), 'utf8');
  expect(imported.match(/[^,]+(?=\r\n)/g)).toEqual(['TypeKV lab1', '100', '100', '90', '0']);
});

test('pack writes an edition that reveals the skipped lab', async () => {
  const printed = await output('pack --course ~/course.yml --reveal lab3 --out ~/typekv.tgz', runTypekv);
  expect(printed).toContain('with the reference of lab3a, lab3b, lab3c');
});

test('gradescope writes an autograder', async () => {
  const printed = await output('gradescope --course ~/course.yml --assignment lab4c --out ~/autograder.zip', runTypekv);
  expect(printed).toContain('The highest score is 45.');
});
