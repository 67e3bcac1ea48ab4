/** Goal: each attempt belongs to its student, and the instructor can choose it. Method: small downloads. */
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import { assignmentWith } from '#teach/course/testing/sample-assignment';
import { type Files, lab1, outcome, project, zip } from '#teach/hand-in/testing/sample-hand-ins';
import { SampleTerm, solution } from '#teach/term/testing/sample-term';

import { readClass } from './read-class';

let sample: SampleTerm;
beforeEach(() => (sample = new SampleTerm()));
afterEach(() => sample.remove());

const selection = select({ parts: ['lab1'], seedBase: 1 }, EDITION);
const [FIRST, SECOND] = [924, 931].map((time) => `a/101-55 - Ada Byron - Mar 7, 2027 ${time} PM`);
const BLACKBOARD = 'a/Lab 1_ada_attempt_2027-03-07-12-00-0';
const archive = (version: string): Buffer => zip(project('kv', version));

async function read(files: Files, use?: string) {
  sample.write(files);
  const settings = use === undefined ? [] : [`students: { 101: { use: ${use} }, ada: { use: ${use} } }`];
  const assignment = assignmentWith('parts: [lab1]', ...settings);
  const downloads = [...new Set(Object.keys(files).map((path) => join(sample.path, path.split('/')[0]!)))];
  const { submissions } = await readClass(downloads, { selection, assignment });
  return submissions.map((row) => ({ ...row, outcome: outcome({ account: [], ...row } as never) }));
}

test.each(['kv.zip', 'kv.zip/kv', 'kv/labs/lab1'])('use: %s finds the path in an earlier attempt', async (use) => {
  const [ada] = await read({ [`${FIRST}/kv.zip`]: archive('old'), [`${SECOND}/report.pdf`]: '' }, use);
  expect([ada!.outcome, ada!.attempt?.time]).toEqual(['old,old', '2027-03-07T21:24:00']);
  expect(ada!.choice?.attempts.map(({ isNamed }) => isNamed)).toEqual([true, undefined]);
});

test('use prefers the attempt that would count, but only if that has the path', async () => {
  const files = { [`${FIRST} - kv.zip`]: zip(project('first', 'old')), [`${SECOND} - kv.zip`]: archive('new') };
  expect((await read(files, 'kv.zip'))[0]!.outcome).toBe('new,new');
  expect((await read(files, 'kv.zip/first'))[0]!.outcome).toBe('old,old');
});

test.each<[string, Files]>([
  ['a report', { [`${FIRST}/kv.zip`]: archive('old'), [`${SECOND}/report.pdf`]: '' }],
  ['stubs', { [`${FIRST}/kv.zip`]: archive('old'), [`${SECOND}/kv.zip`]: archive('stubs') }],
  [
    'a report after single files',
    {
      ...Object.fromEntries(Object.entries(lab1('', 'old')).map(([name, text]) => [`${BLACKBOARD}0_${name}`, text])),
      [`${BLACKBOARD}1_report.pdf`]: '',
    },
  ],
  [
    'stubs in a second download',
    {
      'a/Ada_101_assignsubmission_file/kv.zip': archive('old'),
      'b/Ada_101_assignsubmission_file/kv.zip': archive('stubs'),
    },
  ],
])('if the last attempt has only %s, the row names the setting that grades the earlier one', async (_, files) => {
  const [, use] = /use: (".*")/.exec((await read(files))[0]!.problem!.reason)!;
  expect((await read(files, use))[0]!.outcome).toBe('old,old');
});

const moodle = (download: string, ...owners: string[]): string[] =>
  owners.map((owner) => `${download}/${owner}_assignsubmission_file_kv.zip`);
const CANVAS = ['a/bob_102_901_kv.zip', 'a/cy_103_902_kv.zip'];
const withArchives = (paths: string[]): Files => Object.fromEntries(paths.map((path) => [path, archive('new')]));

test.each([
  ['Brightspace', [`${FIRST} - kv.zip`, 'a/101-55 - Ada Lovelace - Mar 8, 2027 924 PM - kv.zip']],
  ['Moodle', [...moodle('a', 'Ada Byron_101'), ...moodle('b', 'Ada Lovelace_101')]],
  ['Moodle with blind marking', [...moodle('a', 'Participant_101'), ...moodle('b', 'Ada Lovelace_101')]],
  ['Canvas', ['byronada_101_900', 'kingada_101_950'].map((start) => `a/${start}_kv.zip`).concat(CANVAS)],
])('on %s, an id with two names is one row with a note', async (_, paths) => {
  const rows = (await read(withArchives(paths))).filter(({ id }) => id === '101');
  expect(rows).toMatchObject([{ attempt: { count: 2 }, outcome: 'new,new' }]);
  expect(rows[0]!.notes).toContainEqual(expect.stringContaining('has the name'));
});

test('two names for one id in one folder of Moodle give no grade, because the order is unknown', async () => {
  const rows = await read(withArchives(moodle('a', 'Ada Byron_101', 'Ada Lovelace_101')));
  expect(rows.map((row) => row.outcome)).toEqual(['ambiguous']);
});

test.each([
  [[`${FIRST} - kv.zip`, 'a/101-55 - Team A - Ada Byron - Mar 8, 2027 924 PM - kv.zip']],
  [moodle('a', 'Team A_101', 'Ada Byron_101', 'Bob_102')],
  [[...moodle('a', 'Team A_101', 'Team B_102'), ...moodle('b', 'Ada Byron_101', 'Team B_102')]],
])('a group and a student with one number are two rows: %j', async (paths) => {
  expect((await read(withArchives(paths))).filter(({ id }) => id === '101')).toHaveLength(2);
});

test('unrelated names with one number among the files of Canvas are two rows', async () => {
  expect(await read(withArchives(['a/ada_451_500_kv.zip', 'a/ben_451_501_kv.zip', ...CANVAS]))).toHaveLength(4);
});

test('a part that only an earlier attempt has gets no 0 without the instructor', async () => {
  sample.write({
    'course.yml': 'timezone: UTC\nassignments: { a: { parts: [lab1, lab2aa] } }',
    ...solution(FIRST!),
    ...project(SECOND!, 'fails nothing'),
  });
  expect((await sample.grade('a')).submissions).toMatchObject([{ state: 'ambiguous' }]);
});

test("a group's number matches no student of the roster, and no student of another assignment", async () => {
  sample.write({
    'course.yml': 'timezone: UTC\nassignments: { a: { parts: [lab1] }, b: { parts: [lab2aa] } }',
    'roster.csv': 'name,id\nAda Byron,101\nBob,102\nCy,103',
    ...solution(FIRST!),
    ...solution('b/101-56 - Team A - Dan - Mar 8, 2027 924 PM'),
    ...solution('b/102-56 - Bob - Mar 8, 2027 924 PM'),
    ...solution('b/103-56 - Cy - Mar 8, 2027 924 PM'),
  });
  await sample.grade('a');
  await sample.grade('b');
  expect(sample.term().cells('b')).toContain('Ada Byron,');
  const { submissions } = await sample.grade('b', 'b', 'roster.csv');
  expect(submissions.find(({ name }) => name === 'Ada Byron')?.state).toBe('missing');
});
