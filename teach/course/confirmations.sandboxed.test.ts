/**
 * Goal: a listed score is in no file to import until it is confirmed, and only rows that need a decision are listed.
 * Method: the commands `class` and `term`, with a queue that runs no code. The tests paste what the commands print.
 */
import { existsSync, renameSync, utimesSync } from 'node:fs';
import { join } from 'node:path';

import { Command } from 'commander';
import { parse } from 'csv-parse/sync';
import { unzipSync } from 'fflate';

import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import { removeFolder } from '#server/system/files';
import { ClassFolder } from '#teach/class/class-folder';
import { openQueue } from '#teach/class/open-queue';
import type { ClassResults } from '#teach/class/results';
import { define } from '#teach/commands/class';
import { type Files, zip } from '#teach/hand-in/testing/sample-hand-ins';
import { SampleTerm, solution, stubs } from '#teach/term/testing/sample-term';

jest.mock('#teach/class/open-queue');
jest.mock('#teach/class/type-errors', () => ({ typeErrorsOf: async () => new Map() }));
jest.mock('#teach/class/similarity/find-similar', () => ({ findSimilar: () => [] }));
jest.mock('#grader/output/html-bundle', () => ({ htmlBundle: () => '' }));
jest.mock('#cli/pack/stub-texts', () => ({ stubTexts: async () => new Map() }));
// Each run of `class` would look at all files of TypeKV three times.
jest.mock('#grader/result-cache/files-state', () => ({
  typekvState: () => ({ hash: 'this', hashWithoutReference: 'this', folders: [], changedMs: Infinity }),
}));

let sample: SampleTerm;
beforeEach(() => {
  sample = new SampleTerm();
  const queue = sample.queue(select({ parts: ['lab1'], seedBase: 1 }, EDITION));
  jest.mocked(openQueue).mockResolvedValue({ queue } as Awaited<ReturnType<typeof openQueue>>);
  jest.spyOn(ClassFolder.prototype, 'writeGrade').mockReturnValue();
  // Each run of `class` would leave its handlers for signals.
  jest.spyOn(process, 'once').mockReturnThis();
});
afterEach(() => [jest.restoreAllMocks(), sample.remove()]);

const COURSE = '--course ../course.yml';
const TERM = `../grades ${COURSE} --out ../term`;

/** @param line the arguments, in which `..` is the sample's folder */
async function grade(line: string) {
  const command = new Command();
  const action = define(command) as (paths: string[], flags: object) => Promise<number>;
  const words = `${line} --parts lab1 --out ../grades`.split(' ').map((word) => word.replace('..', sample.path));
  command.parse(words, { from: 'user' });
  const write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    const exitCode = await action(command.args, command.opts());
    const output = write.mock.calls.map(([text]) => String(text)).join('');
    const stored = line.includes('--dry-run') ? '{}' : sample.text('grades/class.json');
    const { submissions } = JSON.parse(stored) as ClassResults;
    // A list has a title with a count, and each of its rows is indented by two spaces.
    const lists = output.match(/^(?!Stored points).* \(\d+\)\n(?: .*\n)+/gm) ?? [];
    const listed = lists.flatMap((list) => list.match(/(?<=^ {2})\S+/gm) ?? []);
    return { exitCode, output: output.replace(/\s+/g, ' '), listed, submissions };
  } finally {
    write.mockRestore();
  }
}

/** The deadline is on March 10, 2026. */
function course(settings = '', late = 'penalty: 10%, last-day: 3'): void {
  const lines = ['parts: { lab1: 20 }', 'deadline: 2026-03-10 23:59', `late: { ${late} }`, settings];
  sample.write({ 'course.yml': `timezone: UTC\nassignments:\n  a:\n    ${lines.join('\n    ')}\n` });
}

const entryIn = (output: string): string => /confirm: \{.*?\}/.exec(output)![0];
const optionIn = (output: string): string => /--confirm \S+/.exec(output)![0];

/** The rows of a file to import: `101 20`. */
function imported(file = 'grades/import-canvas.csv'): string[] {
  const rows = existsSync(join(sample.path, file)) ? parse(sample.text(file), { bom: true }) : [];
  return rows.flatMap((row) => {
    const id = /\b1\d\d\b/.exec(row.join())?.[0];
    return id === undefined || row.join().includes('Points Possible')
      ? []
      : `${id} ${row.findLast((cell) => /^[\d.]+$/.test(cell))}`;
  });
}

function onCanvas(name: string, id: number, files: Files, mark = ''): void {
  sample.write({ [`canvas/${name}_${mark}${id}_9${id}_kv.zip`]: zip(files) });
}

const DAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'];

/** @param rows the day in March, the time, and the remark in the column "Status" */
function onMoodle(rows: readonly (readonly [number, string, string])[], filesOf = (_i: number) => solution): string {
  const lines = rows.map(([day, time, remark], i) => {
    sample.write(filesOf(i)(`moodle/s${i}_${100 + i}_assignsubmission_file`));
    const date = `${DAYS[(day - 1) % 7]}, ${day} March 2026, ${time}`;
    return `Participant ${100 + i},s${i},"Submitted for grading - ${remark} -  - ",,20.00,"${date}",-`;
  });
  const header = 'Identifier,Full name,Status,Grade,Maximum grade,Last modified (submission),Last modified (grade)';
  sample.write({ 'sheet.csv': [header, ...lines].join('\n') });
  return `../moodle ${COURSE} --roster ../sheet.csv`;
}

function commit(name: string, files: Files, day: number): void {
  sample.write(files);
  for (const words of ['init -b main', 'add .', 'commit -m work'])
    sample.git(name, words, `2026-03-${String(day).padStart(2, '0')}T10:00:00Z`);
}

describe('in a class of 30 with five late and two untouched hand-ins, only these two are listed', () => {
  const CLASS = Array.from({ length: 30 }, (_, i) => i);
  /** The first five are up to three days late. Every third student has lost points. */
  const dayOf = (i: number): number => (i < 5 ? 11 + (i % 3) : 10);
  const filesOf = (i: number) => (home: string) =>
    i >= 28 ? stubs(home) : solution(home, i % 3 === 0 ? 'lab1/put' : 'nothing');

  async function check(line: string): Promise<void> {
    const { exitCode, listed, output } = await grade(line);
    const term = sample.term(TERM);
    const gaps = term.cells('total').filter((row) => row.endsWith(','));
    expect([exitCode, listed, term.exitCode, gaps]).toEqual([1, ['s28', 's29'], 1, ['s28,', 's29,']]);
    expect(entryIn(term.output)).toBe(entryIn(output));

    const { jobs } = sample;
    sample.write({ 'course.yml': `${sample.text('course.yml')}    ${entryIn(output)}\n` });
    expect(await grade(line)).toMatchObject({ exitCode: 0, listed: [] });
    expect([sample.term(TERM).exitCode, sample.jobs]).toEqual([0, jobs]);
  }

  test('on Canvas', async () => {
    for (const i of CLASS) onCanvas(`s${i}`, 100 + i, filesOf(i)('kv'), i < 5 ? 'LATE_' : '');
    const times = CLASS.slice(0, 5).map((i) => `s${i}: { submitted: 2026-03-${dayOf(i)} 10:00 }`);
    course(`students: { ${times.join()} }`);
    await check(`../canvas ${COURSE}`);
    expect([imported().length, imported('term/import/a/import-canvas.csv').length]).toEqual([30, 30]);
  });

  test('on Moodle', async () => {
    const remarks = ['10 hours 1 min late', '1 day 10 hours late', '2 days 10 hours late'];
    const rows = CLASS.map((i) => [dayOf(i), '10:00 AM', remarks[dayOf(i) - 11] ?? ''] as const);
    course();
    await check(onMoodle(rows, filesOf));
  });

  test('in repositories, where the late students also have earlier commits', async () => {
    for (const i of CLASS) {
      if (i < 5) commit(`git/s${i}`, solution(`git/s${i}`, 'lab1/delete'), 10);
      commit(`git/s${i}`, filesOf(i)(`git/s${i}`), dayOf(i));
    }
    course();
    await check(`../git ${COURSE}`);
  });
});

describe('a time that was entered by hand', () => {
  const LINE = `../canvas ${COURSE}`;
  const stateTime = (day: number): void => course(`students: { bea: { submitted: 2026-03-${day} 10:00 } }`);
  const upload = (fails: string): void => onCanvas('bea', 102, solution('kv', fails), 'LATE_');
  beforeEach(() => upload('lab1/put'));

  test('dates no later upload, in this run, in the next one or in the term, until it is changed', async () => {
    stateTime(11);
    expect((await grade(LINE)).listed).toEqual([]);
    upload('nothing');
    for (const line of [`${LINE} --dry-run`, LINE, LINE])
      expect((await grade(line)).output).toContain("10:00:00 +00:00 in 'submitted' may be that of earlier work");
    expect([imported(), sample.term(TERM).cells('total')]).toEqual([[], ['bea,']]);
    stateTime(12);
    expect(sample.term(TERM).cells('total')).toEqual(['bea,16']);
    expect([(await grade(LINE)).listed, imported()]).toEqual([[], ['102 16']]);
  });

  test('may be the answer to the last run, and so dates no other upload either', async () => {
    course();
    await grade(LINE);
    stateTime(11);
    upload('nothing');
    expect((await grade(LINE)).submissions[0]!.isWithheld).toBe(true);
    upload('lab1/put');
    expect((await grade(LINE)).submissions[0]!.isWithheld).toBeUndefined();
  });

  test('dates no later upload in a new folder, if --since names the old one', async () => {
    stateTime(11);
    await grade(LINE);
    renameSync(join(sample.path, 'grades'), join(sample.path, 'first'));
    upload('nothing');
    expect((await grade(`${LINE} --since ../first/class.json`)).submissions[0]!.isWithheld).toBe(true);
  });
});

describe('a hand-in without points', () => {
  beforeEach(() => {
    onCanvas('ada', 101, stubs('kv'));
    onCanvas('bob', 102, solution('kv', 'lab1'));
    onCanvas('cy', 103, solution('kv'));
  });
  const CY = '../canvas/cy_103_9103_kv.zip';

  test('gets neither a grade nor feedback, and the results say that it is not confirmed', async () => {
    const { exitCode, listed, submissions } = await grade('../canvas');
    const feedback = Object.keys(unzipSync(sample.bytes('grades/feedback-canvas.zip')));
    expect([exitCode, listed, imported(), feedback]).toEqual([1, ['ada', 'bob'], ['103 100'], [expect.any(String)]]);
    expect(submissions[0]).toMatchObject({ earned: 0, isWithheld: true });
    expect(sample.text('grades/class.csv').match(/not confirmed/g)).toHaveLength(2);
    expect(sample.text('grades/submissions/ada-101/index.html')).toContain('0 of 100 points; not confirmed');
    expect(sample.text('grades/index.html')).toContain('confirm or replace these scores (2)');
  });

  test('stays confirmed by the printed option, also in the term, until its files change', async () => {
    const { output } = await grade('../canvas');
    expect((await grade(optionIn(output))).exitCode).toBe(0);
    for (const line of [CY, '../canvas'])
      expect([(await grade(line)).exitCode, imported().sort()]).toEqual([0, ['101 0', '102 0', '103 100']]);
    course();
    expect(sample.term(TERM).exitCode).toBe(0);
    onCanvas('ada', 101, solution('kv', 'lab'));
    expect((await grade('../canvas')).listed).toEqual(['ada']);
  });

  test('is confirmed by the course file even if it is not in the run, and no longer without the entry', async () => {
    course('confirm: { Ada: 0 }');
    const { output } = await grade(`../canvas ${COURSE}`);
    course(entryIn(output));
    expect((await grade(`${CY} ${COURSE}`)).exitCode).toBe(0);
    course();
    expect((await grade(`${CY} ${COURSE}`)).listed).toEqual(['ada', 'bob']);
  });

  test('is settled by a score by hand, but not by the confirmation of another score', async () => {
    course('students: { ada: { score: 3, reason: x } }\n    confirm: { bob-102: 5 }');
    const { listed, output } = await grade(`../canvas ${COURSE}`);
    expect([listed, imported(), entryIn(output)]).toEqual([['bob'], ['101 3', '103 20'], 'confirm: { bob-102: 0 }']);
    for (const text of [output, sample.term(TERM).output]) expect(text).toContain('is 0, but you have confirmed 5.');
    expect(imported('term/import/a/import-canvas.csv')).toEqual(['101 3', '103 20']);
  });

  test('a confirmation that names nobody, or has no score, is reported', async () => {
    course('confirm: { ada: 0, bob: 0, eve: 0 }');
    const nobody = { exitCode: 1, output: expect.stringContaining('eve No student has') };
    expect([await grade(`../canvas ${COURSE}`), sample.term(TERM)]).toMatchObject([nobody, nobody]);
    await expect(grade('../canvas --confirm eve=0')).rejects.toThrow('--confirm: eve: No student has');
    await expect(grade('../canvas --confirm ada')).rejects.toThrow('as in ada=0');
  });

  test('is not withheld if an earlier release has graded it', async () => {
    course();
    await grade(`../canvas ${COURSE}`);
    const record = 'grades/.finished/_class.json';
    sample.write({ [record]: sample.text(record).replace(/"version": ?"[^"]*"/g, '"version":"0.10.0"') });
    expect([sample.term(TERM).exitCode, imported('term/import/a/import-canvas.csv').length]).toEqual([0, 3]);
    expect([(await grade(`${CY} ${COURSE}`)).exitCode, imported().length]).toEqual([0, 3]);
    expect((await grade(`../canvas ${COURSE}`)).listed).toEqual(['ada', 'bob']);
  });
});

describe("the platform's word on lateness", () => {
  test.each<[string, number, string, string, boolean, string?, string?]>([
    ['on time against late', 11, '2:00 AM', '', true],
    ['late against on time', 10, '9:00 PM', '2 hours 1 min late', true],
    ['one day against two', 12, '2:00 AM', '21 hours 1 min late', true],
    ['two days against one', 11, '7:00 PM', '1 day late', true],
    ['another zone with the same late days', 11, '3:00 PM', '10 hours 1 min late', false],
    ['the minute of the deadline', 10, '11:59 PM', '30 secs late', false],
    ['the last minute of a late day', 11, '11:59 PM', '1 day late', false],
    ['an extension in Moodle', 11, '2:00 AM', 'Extension granted until: Thursday, 12 March 2026, 1:00 PM', false],
    ['an extension', 12, '2:00 AM', '1 day 2 hours late', false, 'students: { s0: { extension: 1 day } }'],
    ['a stated time', 11, '2:00 AM', '', false, 'students: { s0: { submitted: 2026-03-12 10:00 } }'],
    ['a grace period', 11, '12:09 AM', '10 mins 5 secs late', false, '', 'grace: 15 minutes'],
  ])('%s: March %d, %s, "%s" is doubtful: %s', async (_, day, time, remark, isDoubtful, ...settings) => {
    course(...settings);
    const line = onMoodle([[day, time, remark]]);
    const preview = await grade(`${line} --dry-run`);
    expect([preview.exitCode, preview.output.includes('By the platform')]).toEqual([Number(isDoubtful), isDoubtful]);
    const { exitCode } = await grade(line);
    const found = [exitCode, sample.term(TERM).exitCode, imported('grades/import-moodle.csv').length];
    expect(found).toEqual(isDoubtful ? [1, 1, 0] : [0, 0, 1]);
  });

  test('is no problem in a dry run if the score is confirmed or given by hand', async () => {
    const line = `${onMoodle([[11, '2:00 AM', '']])} --dry-run`;
    for (const entry of ['confirm: { s0: 18 }', 'students: { s0: { score: 3, reason: x } }']) {
      course(entry);
      expect((await grade(line)).exitCode).toBe(0);
    }
  });

  test('reaches the term from a folder that was graded without the course file', async () => {
    course();
    expect((await grade(onMoodle([[11, '2:00 AM', '']]).replace(` ${COURSE}`, ''))).exitCode).toBe(0);
    expect(sample.term(TERM).output).toContain('the work is on time, but it counts as 1 day late');
  });

  test('disagrees if Canvas does not mark a hand-in whose commit is late', async () => {
    commit('ada', solution('ada'), 12);
    onCanvas('bob', 102, solution('kv'));
    sample.git('ada', 'bundle create ../canvas/ada_101_9101_kv.bundle --all');
    course();
    expect((await grade(`../canvas ${COURSE}`)).listed).toEqual(['ada']);
  });
});

test('a group has no score in the term until the score of each member is confirmed', async () => {
  const write = (entry = ''): void => {
    course(entry);
    const budgets = 'late-budget: 2 days\nstudents: { bob: { late-budget: 0 days } }';
    sample.write({ 'course.yml': `${budgets}\n${sample.text('course.yml')}` });
  };
  write();
  // The platform calls the work on time, so the scores of both members are doubtful.
  await sample.gradeUploads('a', [{ by: 'ada+bob', at: '2026-03-12T10:00:00Z', fails: 'lab1/put' }]);
  const results = JSON.parse(sample.text('grades/a/class.json')) as ClassResults;
  Object.assign(results.submissions[0]!.choice!.attempts[0]!, { isLate: false });
  sample.write({ 'grades/a/class.json': JSON.stringify(results) });
  const { exitCode, cells, output } = sample.term();
  expect([exitCode, ...cells('a', 'total')]).toEqual([1, 'ada,,', 'bob,,']);
  write(entryIn(output));
  expect([sample.term().exitCode, (await sample.grade('a')).courseProblems]).toEqual([0, []]);
});

test('the printed key counts in the term, even if a namesake has it in another assignment', async () => {
  const people = (...ids: number[]): string =>
    `name,email,hand-in\n${ids.map((id, i) => `Eve,eve${i}@example.edu,Eve_${id}_assignsubmission_file`).join('\n')}`;
  const write = (entry = ''): void =>
    sample.write({
      'course.yml': `timezone: UTC\nassignments: { b: { parts: lab2aa }, a: { parts: lab1, ${entry} } }`,
    });
  write();
  for (const [name, ids] of Object.entries({ a: [1, 2], b: [2, 1] })) {
    for (const id of ids) sample.write(solution(`${name}/Eve_${id}_assignsubmission_file`, id === 1 ? 'lab1' : 'none'));
    sample.write({ 'roster.csv': people(...ids).replaceAll(',Eve_', `,${name}/Eve_`) });
    await sample.grade(name, name, 'roster.csv');
  }
  write(entryIn(sample.term().output));
  expect(sample.term().exitCode).toBe(0);
});

const ROSTER = 'Student,ID,SIS User ID,SIS Login ID,Section\nada,101,,,A\nbob,102,,,A';

describe('a score that an ambiguous hand-in may replace', () => {
  const WITH_ROSTER = `${COURSE} --roster ../roster.csv`;
  const BOTH = `../canvas ../mail/ada ${WITH_ROSTER}`;
  beforeEach(() => {
    onCanvas('ada', 101, solution('kv', 'lab1/put'));
    onCanvas('bob', 102, solution('kv'));
    sample.write({ ...solution('mail/ada'), 'roster.csv': ROSTER });
    course('undated: on-time');
  });

  test('is withheld by class and term, until the roster says which hand-in counts', async () => {
    const { exitCode, output } = await grade(BOTH);
    expect([exitCode, imported()]).toEqual([1, ['102 20']]);
    sample.term(`${TERM} --roster ../roster.csv`);
    expect(imported('term/import/a/import-canvas.csv')).toEqual(['102 20']);

    const [, path] = /"hand-in" to the roster, with (\S+)/.exec(output)!;
    sample.write({ 'roster.csv': ROSTER.replace('Section', 'Section,hand-in').replace(',A', `,A,${path}`) });
    expect([(await grade(BOTH)).exitCode, imported().sort()]).toEqual([0, ['101 20', '102 20']]);
  });

  test('stays withheld while both rows are kept, and is imported once the ambiguous one is removed', async () => {
    await grade(BOTH);
    await grade(`../canvas/bob_102_9102_kv.zip ${WITH_ROSTER}`);
    expect(imported()).toEqual(['102 20']);
    expect([(await grade(`--remove ada ${WITH_ROSTER}`)).exitCode, imported().length]).toEqual([0, 2]);
  });

  test('gets one piece of advice, although the ambiguous hand-in also has no time', async () => {
    course();
    expect((await grade(BOTH)).output.match(/--remove|"hand-in"|'submitted/g)).toEqual(['"hand-in"']);
  });

  test('is imported if it is confirmed', async () => {
    course(`undated: on-time\n    ${entryIn((await grade(BOTH)).output)}`);
    expect([(await grade(BOTH)).listed, imported().length]).toEqual([['ada'], 2]);
  });
});

test('a member of a group who is not on the roster is listed, but the others get their score', async () => {
  course('undated: on-time');
  await sample.gradeUploads('a', [{ by: 'ada+eve' }]);
  sample.write({ 'roster.csv': ROSTER });
  removeFolder(join(sample.path, 'grades'));
  const { exitCode, output } = await grade(`../a ${COURSE} --roster ../roster.csv`);
  expect([exitCode, imported(), output]).toEqual([1, ['101 20'], expect.stringContaining('Not on the roster')]);
});

describe('if only a name connects other files with a stored row', () => {
  const code = (key: string): string => sample.text(`grades/submissions/${key}/labs/lab1/raw-api.ts`);
  beforeEach(() => {
    onCanvas('ada', 101, solution('kv', 'lab1/put'));
    onCanvas('bob', 102, solution('kv'));
    sample.write({ ...solution('mail/ada'), 'roster.csv': ROSTER });
  });

  test.each(['', ' --roster ../roster.csv'])('the row stays until --remove replaces it%s', async (roster) => {
    const [before] = (await grade(`../canvas${roster}`)).submissions;
    for (let i = 0; i < 2; i++) {
      const { exitCode, submissions, output } = await grade(`../mail/ada${roster}`);
      expect([exitCode, imported(), code('ada-101')]).toEqual([1, ['102 100'], expect.stringContaining('lab1/put')]);
      expect(submissions).toMatchObject([{ key: 'ada' }, { key: 'ada-101', earned: before!.earned }, {}]);
      expect(output).toContain('--remove ada-101.');
    }
    for (let i = 0; i < 2; i++) {
      const { exitCode, submissions } = await grade(`../mail/ada --remove ada-101${roster}`);
      expect([exitCode, imported(), submissions.length]).toEqual([0, ['101 100', '102 100'], 2]);
      expect(code('ada-101')).toContain('nothing');
    }
  });

  test.each(['', ' --roster ../roster.csv', ` ${COURSE}`, ` ${COURSE} --roster ../roster.csv`])(
    'a run and a dry run give one piece of advice, once%s',
    async (options) => {
      course();
      await grade(`../canvas${options}`);
      for (const preview of [' --dry-run', '', ' --dry-run']) {
        const { exitCode, output } = await grade(`../mail/ada${options}${preview}`);
        // A dry run begins with the notes on each hand-in.
        const advice = output.replace(/note No score.*?assignment\./, '').match(/--remove \S+|"hand-in"|'submitted/g);
        expect([exitCode, advice]).toEqual([1, ['--remove ada-101.']]);
      }
    },
  );

  test('if they are two students, the confirmation leads to what the new row still needs', async () => {
    await grade('../canvas --roster ../roster.csv');
    const line = '../mail/ada --roster ../roster.csv';
    await grade(`${line} ${optionIn((await grade(line)).output)}`);
    for (const preview of ['', ' --dry-run'])
      expect((await grade(line + preview)).output.match(/--remove ada|"hand-in"/g)).toEqual(['"hand-in"']);
  });

  test("the download does not bring the old files back, unless the message's option asks for them", async () => {
    await grade('../canvas');
    await grade('../mail/ada --remove ada-101');
    await expect(grade('../canvas')).rejects.toThrow(/'use'.* --remove ada-101\./);
    expect(imported()).toEqual(['101 100', '102 100']);
    expect((await grade('../canvas --remove ada-101')).exitCode).toBe(0);
    expect(code('ada-101')).toContain('lab1/put');
  });

  test("the other files do not get the time of Moodle's upload, and 'use' keeps them beside the download", async () => {
    course();
    const line = onMoodle([[10, '9:00 AM', '']], () => (home) => solution(home, 'lab1/put'));
    sample.write(solution('mail/s0'));
    await grade(line);
    const { exitCode, output } = await grade(`${line.replace('../moodle', '../mail/s0')} --remove s0-100`);
    expect([exitCode, imported('grades/import-moodle.csv'), output]).toEqual([1, [], expect.stringMatching(/no time/)]);
    course('students: { s0: { use: ./mail/s0, submitted: 2026-03-11 10:00 } }');
    expect([(await grade(line)).exitCode, imported('grades/import-moodle.csv')]).toEqual([0, ['100 18']]);
  });

  test('two students keep their rows once the printed option confirms them', async () => {
    sample.write(solution('monday/ada', 'lab1/put'));
    await grade('../monday/ada');
    const { output } = await grade('../mail/ada');
    const { exitCode, submissions } = await grade(`../mail/ada ${optionIn(output)}`);
    expect([exitCode, submissions.length, code('ada')]).toEqual([0, 2, expect.stringContaining('lab1/put')]);
  });

  test('a course file that cannot tell the two apart is refused, and the message has the remedy', async () => {
    course('undated: on-time\n    students: { ada: { extension: 1 day } }');
    await grade(`../canvas ${COURSE}`);
    await expect(grade(`../mail/ada ${COURSE}`)).rejects.toThrow('If it is the same student, add --remove ada-101.');
    expect((await grade(`../mail/ada ${COURSE} --remove ada-101`)).exitCode).toBe(0);
  });

  test('the same files at another path are no reason for doubt', async () => {
    sample.write(solution('monday/ada'));
    await grade('../monday/ada');
    expect(await grade('../mail/ada')).toMatchObject({ exitCode: 0, submissions: [{ key: 'ada' }] });
  });
});

describe('a mailed file beside a download', () => {
  const MAILED = '../AdaLovelace-fixed.zip';
  beforeEach(() => {
    onCanvas('lovelaceada', 101, solution('kv', 'lab1/put'));
    onCanvas('lovelacebob', 102, solution('kv'));
    sample.write({ 'AdaLovelace-fixed.zip': zip(solution('kv')) });
  });

  test.each([
    ['in one run', [`../canvas ${MAILED}`]],
    ['after the download', ['../canvas', MAILED]],
    ['before the download', [MAILED, '../canvas']],
  ])("%s withholds its author's score, until --remove makes them one student", async (_, lines) => {
    for (const line of lines) await grade(line);
    const { exitCode, output } = await grade(lines.at(-1)!);
    expect([exitCode, imported()]).toEqual([1, ['102 100']]);
    expect(output).toContain('--remove lovelaceada-101.');
    for (let i = 0; i < 2; i++) {
      const settled = await grade(`${MAILED} --remove lovelaceada-101`);
      expect([settled.exitCode, settled.submissions.length, imported()]).toEqual([0, 2, ['101 100', '102 100']]);
    }
  });

  test('withholds the score in the term and with a roster, and a dry run says so', async () => {
    course('undated: on-time');
    const people = ['"Lovelace, Ada",101,s101,ada,A', '"Lovelace, Bob",102,s102,bob,A'];
    sample.write({ 'roster.csv': ['Student,ID,SIS User ID,SIS Login ID,Section', ...people].join('\n') });
    for (const roster of ['', ' --roster ../roster.csv']) {
      expect((await grade(`../canvas ${MAILED} ${COURSE}${roster} --dry-run`)).exitCode).toBe(1);
      await grade(`../canvas ${MAILED} ${COURSE}${roster}`);
      sample.term(TERM + roster);
      expect([imported(), imported('term/import/a/import-canvas.csv')]).toEqual([['102 20'], ['102 20']]);
    }
  });

  test('can be discarded, or confirmed as the work of another student', async () => {
    const { output } = await grade(`../canvas ${MAILED}`);
    await grade(`../canvas ${MAILED} ${optionIn(output)}`);
    expect(imported()).toHaveLength(2);
    await grade(`../canvas ${MAILED} --confirm lovelaceada-101=0`);
    expect(imported()).toHaveLength(1);
    expect([(await grade('--remove adalovelace-fixed')).exitCode, imported().length]).toEqual([0, 2]);
  });

  test('does not get the account of a removed student whose name fits less well', async () => {
    await grade('../canvas');
    await grade(`${MAILED} --remove lovelacebob-102`);
    expect(imported()).toEqual([]);
  });

  test('is no reason for doubt if it has the files of the upload', async () => {
    sample.write({ 'AdaLovelace-fixed.zip': zip(solution('kv', 'lab1/put')) });
    await grade(`../canvas ${MAILED}`);
    expect(imported()).toHaveLength(2);
  });

  test('withholds the score even if it is a single source file in the folder of the download', async () => {
    sample.write({ 'canvas/Ada Lovelace raw-api.ts': 'void 0;' });
    for (const line of ['../canvas', '../canvas/lovelacebob_102_9102_kv.zip']) {
      await grade(line);
      expect(imported()).toEqual(['102 100']);
    }
  });
});

describe('a commit that an earlier run has not found', () => {
  const LINE = `../git ${COURSE}`;
  const today = (day: number) => jest.spyOn(Date, 'now').mockReturnValue(Date.UTC(2026, 2, day, 12));
  const complete = (day: number): void => commit('git/ada', solution('git/ada'), day);
  async function doubted(line = LINE): Promise<string[]> {
    const { submissions } = await grade(line);
    return submissions.filter(({ toCheck }) => toCheck?.includes('an earlier run')).map(({ key }) => key);
  }
  beforeEach(() => {
    course();
    for (const name of ['ada', 'bob']) commit(`git/${name}`, solution(`git/${name}`, 'lab1/put'), 1);
  });

  test('is doubtful if its date is before that run, in later runs and in the term, until it is confirmed', async () => {
    today(20);
    await grade(LINE);
    complete(9);
    for (const day of [21, 22]) {
      today(day);
      expect(await doubted()).toEqual(['ada']);
    }
    const term = sample.term(TERM);
    expect(term.cells('total')[0]).toBe('ada,');
    course(entryIn(term.output));
    expect([(await grade(LINE)).exitCode, sample.term(TERM).cells('total')[0]]).toEqual([0, 'ada,20']);
  });

  test('is doubtful if it is a late commit with a new date', async () => {
    complete(12);
    today(20);
    await grade(LINE);
    sample.git('git/ada', 'commit --amend --reset-author -m work', '2026-03-09T10:00:00Z');
    today(21);
    expect(await doubted()).toEqual(['ada']);
  });

  test.each<[string, number, number, number]>([
    ['is dated after that run', 11, 12, 20],
    ['is found before the deadline', 5, 4, 9],
  ])('is not doubtful if it %s', async (_, firstRun, dated, secondRun) => {
    today(firstRun);
    await grade(LINE);
    complete(dated);
    for (const day of [secondRun, 25]) {
      today(day);
      expect(await doubted()).toEqual([]);
    }
  });

  test('is not doubtful if it was on another branch', async () => {
    sample.git('git/ada', 'switch -c work');
    complete(9);
    sample.git('git/ada', 'switch main');
    today(20);
    await grade(LINE);
    sample.git('git/ada', 'merge work');
    today(21);
    expect(await doubted()).toEqual([]);
  });

  test.each([
    [5, []],
    [15, ['ada']],
  ])('in a clone that was last fetched on March %i, is doubtful for %j', async (fetched, keys) => {
    sample.git('.', 'clone git/ada clones/ada');
    sample.git('clones/ada', 'fetch');
    const time = new Date(Date.UTC(2026, 2, fetched));
    utimesSync(join(sample.path, 'clones/ada/.git/FETCH_HEAD'), time, time);
    today(20);
    await grade(`../clones/ada ${COURSE}`);
    complete(9);
    sample.git('clones/ada', 'pull');
    today(21);
    expect(await doubted(`../clones/ada ${COURSE}`)).toEqual(keys);
  });

  test('is doubtful in the term if the run for another assignment has not found it', async () => {
    course('\n  b:\n    parts: { lab1: 20 }\n    deadline: 2026-03-02 23:59');
    today(20);
    await grade(`${LINE} --assignment b`);
    renameSync(join(sample.path, 'grades'), join(sample.path, 'first'));
    complete(9);
    today(21);
    expect(await doubted(`${LINE} --assignment a`)).toEqual([]);
    expect(sample.term(`../first ${TERM}`).output).toContain('an earlier run');
  });
});
