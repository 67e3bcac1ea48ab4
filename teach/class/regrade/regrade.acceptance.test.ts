/**
 * Goal: a run into a folder with results loses no row, doubles none, and never mixes rules. Method: the steps of
 * `class` on small folders, with a grade that gives each hand-in as many points as its file has bytes.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import { VERSION } from '#grader/version';
import { folderForTest, writeBelow } from '#harness/testing/fixtures';
import { type SubmissionChange, changesSince } from '#teach/class/changes';
import { ClassFolder } from '#teach/class/class-folder';
import { classOptions } from '#teach/class/jobs/class-options';
import type { Student } from '#teach/class/downloads/student';
import { zip } from '#teach/class/downloads/testing/downloads';
import { readClass } from '#teach/class/read-class';
import type { ClassResults, SubmissionResult } from '#teach/class/results';
import { SAMPLE_OPTIONS } from '#teach/class/testing/sample-options';
import { readAssignment } from '#teach/course/course-options';
import { writeGradebook } from '#teach/gradebook/class-gradebook';
import { readRoster } from '#teach/gradebook/roster';
import { hashOfFiles } from '#teach/hand-in/part-files';

import type { RunSettings } from './check-kept';
import { Regrade } from './regrade';
import { findRows } from './same-student';
import { CLASS_RECORD, type SavedRow } from './saved-class';

let home: string;
beforeEach(() => (home = folderForTest()));

function write(path: string, text: string): string {
  writeBelow(home, { [path]: text });
  return join(home, path);
}

/** @param start what the paths of both files begin with */
function handInFiles(start: string, points: number): void {
  write(`${start}raw-api.ts`, ';'.repeat(points));
  write(`${start}standalone-storage.ts`, ';');
}

const handIn = (path: string, points: number): void => handInFiles(`${path}/labs/lab1/`, points);
const lab1 = select({ parts: ['lab1'], seedBase: 1 }, EDITION);

interface Options extends Partial<RunSettings> {
  readonly roster?: string;
}

interface Outcome {
  readonly results: ClassResults;
  /** The key of each row, with its points or its state. */
  readonly rows: readonly string[];
  readonly remarks: string;
  readonly changes: readonly SubmissionChange[];
}

async function run(paths: string[], { roster: file, ...settings }: Options = {}): Promise<Outcome> {
  const folder = new ClassFolder(join(home, 'out'));
  const { assignment, selection = lab1 } = settings;
  const roster = file === undefined ? undefined : readRoster(file);
  const options = classOptions(selection);
  const regrade = new Regrade({
    out: folder.path,
    remove: [],
    typekv: 'this',
    selection: lab1,
    options: roster ? ['--roster'] : [],
    ...settings,
  });
  const given = paths.map((path) => join(home, path));
  const found = await readClass(given, { selection: lab1, assignment, roster, regrade });
  const submissions = regrade.withoutKept(found).submissions.map(({ files, problem, ...origin }): SubmissionResult => {
    const head = { ...origin, filesHash: hashOfFiles(files), folder: `submissions/${origin.key}` };
    const earned = files.get('lab1/raw-api.ts')?.length ?? 0;
    return { ...head, state: problem?.state ?? 'graded', reason: null, earned, tests: [] };
  });
  const results: ClassResults = regrade.merged({
    schema: 1,
    version: VERSION,
    options,
    possible: 100,
    submissions,
    account: found.account,
    courseProblems: found.courseProblems,
    possibleScore: assignment && 100,
    tests: selection.tests.map(({ test }) => ({ ...test, name: test.title, gate: undefined })),
  });
  folder.writeClass(results);
  folder.writeRecord(CLASS_RECORD, regrade.record());
  writeGradebook({ lines: [], exitCode: 0 }, found, results, folder.path);
  const rows = results.submissions.map(({ key, state, earned }) => `${key} ${state === 'graded' ? earned : state}`);
  return {
    results,
    rows: rows.sort(),
    remarks: regrade.plan.remarks(found).join('\n'),
    changes: regrade.changes(results),
  };
}

describe('a class of two', () => {
  beforeEach(() => [handIn('class/ada', 1), handIn('class/ben', 2)]);

  test('one student replaces their row, and the other rows and the unclaimed files stay', async () => {
    write('class/whose.pdf', '');
    await run(['class']);
    handIn('class/ada', 5);
    const { rows, remarks, results } = await run(['class/ada']);
    expect(rows).toEqual(['ada 5', 'ben 2']);
    expect(remarks).toMatch(/^The folder keeps 1 submission from earlier runs: ben\.[^\n]*$/);
    expect(results.account).toMatchObject([{ path: 'class/whose.pdf' }]);
  });

  test('a hand-in at another path replaces the row with its name only if --remove names that row', async () => {
    await run(['class']);
    handIn('mail/Ada', 5);
    expect((await run(['mail/Ada'])).rows).toEqual(['ada 1', expect.stringMatching(/^ada-\w+ 5$/), 'ben 2']);
    expect((await run(['mail/Ada'], { remove: ['ada'] })).rows).toEqual(['ada 5', 'ben 2']);
  });

  test('only a hand-in that changes its points is listed, with its files as the cause', async () => {
    await run(['class']);
    handIn('class/ben', 1);
    const causes = { hasOtherOptions: false, hasOtherCourse: false, hasOtherRoster: false, typekv: undefined };
    expect((await run(['class'])).changes).toMatchObject([
      { key: 'ben', before: 2, after: 1, hasOtherFiles: true, causes },
    ]);
  });

  test('a row remembers its version while it is kept, and names it when its points change', async () => {
    await run(['class'], { typekv: 'earlier' });
    const record = join(home, 'out/.finished', `${CLASS_RECORD}.json`);
    writeFileSync(record, readFileSync(record, 'utf8').replaceAll(`"${VERSION}"`, '"0.0.1"'));
    expect((await run(['class/ada'])).changes).toEqual([]);
    handIn('class/ada', 3);
    handIn('class/ben', 3);
    const { changes } = await run(['class']);
    expect(changes.map(({ causes }) => causes!.typekv)).toEqual([undefined, { version: '0.0.1' }]);
  });

  test('--remove removes a row, and refuses an unknown key and a student of the run', async () => {
    await run(['class']);
    await expect(run([], { remove: ['eva'] })).rejects.toThrow('no hand-in with this key');
    await expect(run(['class'], { remove: ['ben'] })).rejects.toThrow("has the student's hand-in");
    expect((await run([], { remove: ['ben'] })).rows).toEqual(['ada 1']);
  });

  test('an unreadable file that has left the download leaves the results', async () => {
    write('class/copy.zip', 'PK damaged');
    expect((await run(['class'])).rows).toContain('copy unreadable');
    expect((await run(['class/ada'])).rows).toContain('copy unreadable');
    rmSync(join(home, 'class/copy.zip'));
    expect(await run(['class'])).toMatchObject({ rows: ['ada 1', 'ben 2'], remarks: expect.stringContaining('copy') });
  });

  test.each<[string, Options]>([
    ['with the parts lab1', { selection: select({ parts: ['lab2a'], seedBase: 1 }, EDITION) }],
    ['without the sandbox', { requiresSandbox: true }],
  ])('rows that were graded %s are not mixed with others', async (words, options) => {
    await run(['class']);
    await expect(run(['class/ada'], options)).rejects.toThrow(`not in this run: ben. They were graded ${words}.`);
    await run(['class'], options);
  });

  test.each(SAMPLE_OPTIONS)('rows that were graded with and without %s are not mixed', async (_, options) => {
    const other = { selection: select({ ...options, parts: ['lab1'] }, EDITION) };
    await run(['class']);
    await expect(run(['class/ada'], other)).rejects.toThrow('not in this run: ben. They were graded with');
    await run(['class'], other);
    expect((await run(['class/ada'], other)).rows).toEqual(['ada 1', 'ben 2']);
    await expect(run(['class/ada'])).rejects.toThrow('not in this run: ben. They were graded with');
  });

  test('the course file can name kept students, and can change only for the students of the run', async () => {
    const course = (name: string, ...entries: string[]): Options => {
      const text = `timezone: UTC\nassignments:\n  ${name}:\n    parts: lab1\n    deadline: 2027-03-12 23:59
    undated: on-time\n    students:\n${entries.map((entry) => `      ${entry}\n`).join('')}`;
      return { assignment: readAssignment({ course: write('course.yml', text) }) };
    };
    const extension = (key: string, day: number): string => `${key}: { extension: 2027-03-${day} 23:59 }`;
    await run(['class'], course('store', extension('ben', 14)));
    const { results } = await run(['class/ada'], course('store', extension('ada', 15), extension('ben', 14)));
    expect(results.courseProblems).toEqual([]);
    await expect(run(['class/ada'], course('store', extension('ben', 16)))).rejects.toThrow('course file has changed');
    await expect(run(['class/ada'], course('other', extension('ben', 14)))).rejects.toThrow('another assignment');
    await expect(run(['class/ada'])).rejects.toThrow('with --course');
  });

  test('the rows of a released version are kept, with a note', async () => {
    await run(['class']);
    rmSync(join(home, 'out/.finished', `${CLASS_RECORD}.json`));
    const { rows, results } = await run(['class/ada']);
    expect(rows).toEqual(['ada 1', 'ben 2']);
    expect(results.submissions[1]!.notes.join()).toContain('Another version of TypeKV');
  });

  test('a row whose files an interrupted run of a released version has replaced is not kept', async () => {
    await run(['class']);
    new ClassFolder(join(home, 'out')).writeRecord('ben.files', { filesHash: 'other', names: [] });
    await expect(run(['class/ada'])).rejects.toThrow('An interrupted run');
  });
});

test('of two namesakes, the one at the same path is replaced, and a name alone is refused', async () => {
  for (const path of ['monday/ada', 'monday/ben', 'friday/ada', 'friday/eva', 'mail/ada']) handIn(path, 1);
  const before = (await run(['monday', 'friday'])).results.submissions;
  handIn('friday/ada', 5);
  const { submissions } = (await run(['friday/ada'])).results;
  expect(submissions.map(({ key, earned }) => `${key} ${earned}`).sort()).toEqual(
    before.map(({ key, source }) => `${key} ${source === 'friday/ada' ? 5 : 1}`).sort(),
  );
  await expect(run(['mail/ada'])).rejects.toThrow('The name does not tell');
});

test('two students who have become a group do not also keep their own rows', () => {
  const attempts = [{ items: [], source: 'submission_1' }];
  const members = ['ada', 'ben'].map((name) => ({ name, email: `${name}@example.edu` }));
  const group: Student = { name: 'ada, ben', members, attempts, notes: [] };
  const rows = members.map((member) => {
    return { student: { ...member, attempts, notes: [] }, result: { ...member, key: member.name } };
  }) as unknown as SavedRow[];
  expect(() => findRows([group], rows, new Set())).toThrow('add --remove ada,ben.');
  expect(findRows([group], rows, new Set(rows))).toEqual([undefined]);
});

test('a download with only a resubmission after the last day does not replace the timely row', async () => {
  const text = 'timezone: UTC\nassignments: { store: { parts: lab1, deadline: 2027-03-12 23:59 } }';
  const options = { assignment: readAssignment({ course: write('course.yml', text) }) };
  handInFiles('first/Lab 1_ada_attempt_2027-03-12-10-00-00_', 1);
  handInFiles('second/Lab 1_ada_attempt_2027-03-20-10-00-00_', 2);
  await run(['first'], options);
  await expect(run(['second'], options)).rejects.toThrow('is too late to be accepted, and would replace first/');
  expect((await run(['first', 'second'], options)).rows).toEqual(['ada 1']);
});

describe('a download from Canvas with a roster', () => {
  const people = ['"Lovelace, Ada",101', '"Lovelace, Ada",102', '"Bitdiddle, Ben",103', '"Ator, Eva",104'];
  const rosterOf = (lines: string[]): Options => ({
    roster: write(
      'roster.csv',
      ['Student,ID,SIS User ID,SIS Login ID,Section', ...lines.map((line) => `${line},,,A`)].join('\n'),
    ),
  });
  const imported = (): string[] =>
    [...readFileSync(join(home, 'out/import-canvas.csv'), 'utf8').matchAll(/,(10\d),.*,(\d+)\r/g)]
      .map(([, id, grade]) => `${id} ${grade}`)
      .sort();
  beforeEach(async () => {
    handInFiles('canvas/lovelaceada_101_1_', 1);
    handInFiles('canvas/bitdiddleben_103_2_', 2);
    await run(['canvas'], rosterOf(people));
  });

  test('kept students are not missing and stay in the import file, and a namesake gets a new row', async () => {
    const files = { 'labs/lab1/raw-api.ts': ';;;', 'labs/lab1/standalone-storage.ts': ';' };
    writeFileSync(join(home, 'lovelaceada_102_3003_kv.zip'), zip(files));
    const { rows, remarks } = await run(['lovelaceada_102_3003_kv.zip'], rosterOf(people));
    expect(rows.map((row) => row.slice(row.lastIndexOf('-') + 1)).sort()).toEqual([
      '101 1',
      '102 3',
      '103 2',
      '104 missing',
    ]);
    expect(remarks).toContain('New in the folder: lovelaceada-102.');
    expect(imported()).toEqual(['101 1', '102 3', '103 2']);
  });

  test("a folder with a student's name replaces the row that --remove names, and keeps their id", async () => {
    handIn('Ben Bitdiddle', 7);
    const options = { ...rosterOf(people), remove: ['bitdiddleben-103'] };
    expect((await run(['Ben Bitdiddle'], options)).rows).toContain('bitdiddleben-103 7');
    expect(imported()).toEqual(['101 1', '103 7']);
  });

  test('a run without the roster, or with one that lacks a kept student, is refused', async () => {
    handIn('101', 1);
    await expect(run(['101'])).rejects.toThrow('with --roster');
    await expect(run(['101'], rosterOf(people.slice(0, 2)))).rejects.toThrow('The roster now matches them');
  });
});

test('a row is not kept if the worksheet has given its student an extension since', async () => {
  handIn('moodle/Ada_1_assignsubmission_file', 1);
  handIn('moodle/Ben_2_assignsubmission_file', 2);
  const headers = 'Identifier,Full name,Status,Grade,Maximum grade,Last modified (grade)';
  const sheet = (status: string): Options => ({
    roster: write('sheet.csv', `${headers}\nParticipant 1,Ada,"${status}",,100,-\nParticipant 2,Ben,Submitted,,100,-`),
  });
  await run(['moodle'], sheet('Submitted'));
  const extended = sheet('Submitted - Extension granted until: Friday, 12 March 2027, 11:59 PM');
  await expect(run(['moodle/Ben_2_assignsubmission_file'], extended)).rejects.toThrow('other dates');
});

describe('a group that hands in again through another member', () => {
  const people = ['"Ames, Al",101,,,A,Blue', '"Bode, Bea",102,,,A,Blue', '"Cole, Cy",103,,,A,'];
  const options = (): Options => ({
    roster: write('roster.csv', ['Student,ID,SIS User ID,SIS Login ID,Section,group', ...people].join('\n')),
  });
  const handedIn = ({ rows }: Outcome): string[] => rows.filter((row) => !row.endsWith('missing'));

  test.each([[['second']], [['first', 'second']], [['second', 'first']]])(
    'stays one row on Canvas: %j',
    async (paths) => {
      handInFiles('first/blue_101_9001_', 1);
      handInFiles('second/blue_102_9107_', 2);
      const first = await run(['first'], options());
      const second = await run(paths, options());
      expect(handedIn(second)).toEqual(['blue-101 2']);
      expect(changesSince(first.results, second.results)).toMatchObject([{ kind: 'changed' }]);
    },
  );

  test('stays one row in plain folders, but two hand-ins at once are ambiguous', async () => {
    for (const path of ['first/Al Ames', 'first/Cy Cole', 'both/Al Ames', 'both/Bea Bode']) handIn(path, 1);
    handIn('second/Bea Bode', 2);
    await run(['first'], options());
    expect(handedIn(await run(['second/Bea Bode'], options()))).toEqual(['al-ames 2', 'cy-cole 1']);
    const { rows } = await run(['both'], { ...options(), remove: ['al-ames'] });
    expect(rows.filter((row) => row.endsWith('ambiguous'))).toHaveLength(2);
  });
});
