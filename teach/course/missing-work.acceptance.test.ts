/** Goal: missing work scores 0 only if it is listed and confirmed. Method: `class` and `term`, while cy is missing. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { studentPage } from '#teach/class/overview/student-page';
import type { ClassResults } from '#teach/class/results';
import { zip } from '#teach/hand-in/testing/sample-hand-ins';
import { SampleTerm, solution } from '#teach/term/testing/sample-term';

let sample: SampleTerm;
const todayIs = (day: number): unknown => jest.spyOn(Date, 'now').mockReturnValue(Date.UTC(2027, 2, day, 10));
const TERM = '../grades --course ../course.yml --out ../term --roster ../roster.csv';
const CONFIRMED = 'confirm-missing: { "2027-03-12 23:59:59 +00:00": [cy-3] }';
const TEST_STUDENT = `"Student, Test",999,${'0123456789'.repeat(4)},A,`;

/** An export of Canvas, whose column has half the points of the assignment. */
function canvas(cellOfCy = '', ...others: string[]): Record<string, string> {
  const head = ['Student,ID,SIS Login ID,Section,TypeKV a (7)', 'Points Possible,,,,10'];
  return { 'roster.csv': [...head, 'ada,1,ada,A,', 'bob,2,bob,A,', `cy,3,cy,A,${cellOfCy}`, ...others].join('\n') };
}

/** The last day is March 12. */
function course(keys = '', top = ''): void {
  const a = 'parts: { lab1: 20 }, deadline: 2027-03-10 23:59, late: { penalty: 10%, last-day: 2 }, undated: on-time';
  sample.write({ 'course.yml': `timezone: UTC\n${top}\nassignments:\n  a: { ${a}, ${keys} }` });
}

beforeEach(() => {
  sample = new SampleTerm();
  sample.write({ ...solution('a/ada'), ...solution('a/bob'), ...canvas() });
  course();
  todayIs(20);
});
afterEach(() => [jest.restoreAllMocks(), sample.remove()]);

function imported(folder: string, name = 'cy'): string | undefined {
  const file = `${folder}/import-canvas.csv`;
  const text = existsSync(join(sample.path, file)) ? sample.text(file) : '';
  return new RegExp(`^"?${name}\\W.*,"?([\\d.]+)"?\\r?$`, 'm').exec(text)?.[1];
}

/** cy's grade in the files to import of `class` and `term`, and what each command prints. */
async function run(download = 'a', roster = 'roster.csv') {
  const results = await sample.grade('a', download, roster);
  const term = sample.term(TERM);
  const outputs = [sample.lastClass.output, term.output];
  const settings = outputs.map((output) => /confirm-missing: \{.*?\}/.exec(output)?.[0]);
  return { results, term, outputs, settings, grades: [imported('grades/a'), imported('term/import/a')] };
}

const both = <Value>(value: Value): Value[] => [value, value];

/** Neither command imports a grade for cy, or offers to confirm one. */
async function expectNotListed(reason: string, download?: string, roster?: string): Promise<void> {
  const { grades, outputs, settings } = await run(download, roster);
  expect([grades, settings]).toEqual([both(undefined), both(undefined)]);
  expect(outputs).toEqual(both(expect.stringContaining(reason)));
}

describe('the list', () => {
  test('names the time of the download, and gives no 0 by itself', async () => {
    const { grades, outputs, settings, results } = await run();
    expect([grades, settings, results.submissions[2]!.score]).toEqual([both(undefined), both(CONFIRMED), undefined]);
    expect(outputs).toEqual(both(expect.stringContaining('must have been made after 2027-03-12 23:59:59 +00:00')));
  });

  test('gives the 0 in both files to import once it is confirmed, and both pages say why', async () => {
    course('', 'late-budget: 9 days');
    sample.confirm((await run()).outputs[0]!);
    const { results, term, grades, settings } = await run();
    expect([grades, settings]).toEqual([both('0'), both(undefined)]);
    expect([term.exitCode, term.cells('total', 'late days left')[2]]).toEqual([0, 'cy,0,9']);
    const why = 'The score is 0, because nothing was handed in by the end of the last day, 2027-03-12 23:59:59';
    expect(studentPage(results.submissions[2]!, results)).toMatch(new RegExp(`Score 0 of 20[^]*${why}`));
    expect(sample.text('term/students/cy-3.html')).toContain(why);
  });

  test.each([
    ['cy: { extension: 9 days }', 'Wait until 2027-03-21 23:59:59'],
    ['cyy: { extension: 9 days }', 'may be meant for the student'],
    ['cy: { submitted: 2027-03-09 10:00 }', 'describes a hand-in'],
  ])('has nobody with the entry %s, even after a confirmation', async (entry, reason) => {
    course(`students: { ${entry} }, ${CONFIRMED}`);
    await expectNotListed(reason);
  });

  const withRepository = 'name,id,repository\nada,1,\nbob,2,\ncy,3,https://git.example/cy/kv';
  test.each([
    ['a hand-in that fits nobody', solution('a/kv'), 'not matched with a roster'],
    ['a loose file', { 'a/notes.ts': 'x' }, 'not matched with a roster'],
    ['a repository in the roster', { 'roster.csv': withRepository }, 'names a repository'],
  ])('has nobody beside %s', async (_, files, reason) => {
    sample.write(files);
    await expectNotListed(reason);
  });

  test('of term has nobody if class has read the work before the last day', async () => {
    todayIs(11);
    await expectNotListed('Wait until 2027-03-12 23:59:59');
    todayIs(20);
    course(CONFIRMED);
    const { output, cells } = sample.term(TERM);
    expect([output, cells('a')[2]]).toEqual([expect.stringContaining('The work was read before 2027-03-12'), 'cy,']);
  });

  test('of term has nobody whom the roster of class had with another id', async () => {
    sample.write({ 'list.csv': 'name,id\nada,71\nbob,72\ncy,73' });
    const { settings, term } = await run('a', 'list.csv');
    expect([settings[1], term.output]).toEqual([undefined, expect.stringContaining('not matched with a roster')]);
  });

  test('of a term without a roster has nobody beside a hand-in that class could not match', async () => {
    sample.write(solution('a/kv'));
    course(CONFIRMED);
    await run();
    expect(sample.term().cells('a')).toEqual(['ada,20', 'bob,20', 'cy,', 'kv,20']);
  });
});

describe('a confirmation', () => {
  test('does not cover a student who joins late', async () => {
    course(CONFIRMED);
    await run();
    sample.write(canvas('', 'dan,4,dan,A,'));
    const { output, cells, exitCode } = sample.term(TERM);
    expect([cells('a').slice(2), exitCode, imported('term/import/a', 'dan')]).toEqual([['cy,0', 'dan,'], 1, undefined]);
    expect(output).toMatch(/a: dan \(4\) .* may have joined late/);
    sample.confirm(output);
    expect(sample.term(TERM).cells('a').slice(2)).toEqual(['cy,0', 'dan,0']);
    expect((await run()).settings).toEqual(both(undefined));
  });

  test('does not cover the time that a later extension adds', async () => {
    course(`students: { cy: { extension: 2 days } }, ${CONFIRMED}`);
    const { grades, settings } = await run();
    expect([grades, settings]).toEqual([both(undefined), both(CONFIRMED.replace('03-12', '03-14'))]);
  });

  test('of missing work covers no later hand-in, and that of a score covers no missing work', async () => {
    course('confirm: { cy-3: 0 }');
    expect((await run()).grades).toEqual(both(undefined));
    course(CONFIRMED);
    sample.write(solution('a/cy', 'lab'));
    expect((await run()).grades).toEqual(both(undefined));
  });

  test('cannot be given in advance', async () => {
    course(CONFIRMED.replace('03-12', '03-21'));
    await expect(run()).rejects.toThrow('this time is in the future');
  });

  test.each([
    ['{ add: 2, reason: x }', '1'],
    ['{ excused: true }', undefined],
  ])('leaves the entry %s in effect', async (entry, grade) => {
    course(`students: { cy: ${entry} }, ${CONFIRMED}`);
    expect((await run()).grades).toEqual(both(grade));
  });

  test('is needed to import a stored 0 again, which stays in its folder', async () => {
    course(CONFIRMED);
    await run();
    course();
    expect(sample.term(TERM).cells('a')[2]).toBe('cy,');
    const { results, grades, settings } = await run();
    expect(results.submissions[2]).toMatchObject({ score: 0, isWithheld: true });
    expect([grades, settings]).toEqual([both(undefined), both(CONFIRMED)]);
  });
});

describe('the gradebook', () => {
  test.each(['8.50', 'Needs Grading', 'B+'])(
    'with %s is a conflict, which only a score by hand settles',
    async (cell) => {
      sample.write(canvas(cell));
      course(CONFIRMED);
      await expectNotListed(`The gradebook has "${cell}"`);
      expect(sample.lastClass.exitCode).toBe(1);
      course('students: { cy: { score: 17, reason: By mail } }');
      const { grades, term } = await run();
      expect([grades, sample.lastClass.exitCode, term.exitCode]).toEqual([both('8.5'), 0, 0]);
    },
  );

  test.each([
    ['0.00', '{}', '0'],
    ['1.00', '{ add: 2, reason: x }', '1'],
  ])('with the %s of an earlier import is no conflict', async (cell, entry, grade) => {
    sample.write(canvas(cell));
    course(`students: { cy: ${entry} }, ${CONFIRMED}`);
    expect((await run()).grades).toEqual(both(grade));
  });

  test('of term counts if it has a grade that class has not seen', async () => {
    course(CONFIRMED);
    await run();
    sample.write(canvas('8.50'));
    expect([sample.term(TERM).output, imported('term/import/a')]).toEqual([expect.stringMatching('"8.50"'), undefined]);
  });

  test.each(['N/A', 'EX'])('with %s leaves the student out', async (cell) => {
    sample.write(canvas(cell));
    course(CONFIRMED);
    const { grades, term, outputs } = await run();
    expect([grades, term.cells('a')[2], term.exitCode]).toEqual([both(undefined), 'cy,EX', 0]);
    expect(outputs).toEqual(both(expect.not.stringContaining('cy')));
  });

  test('with N/A for everybody, as for an anonymous assignment, excuses nobody', async () => {
    sample.write({ 'roster.csv': canvas()['roster.csv']!.replace(/A,$/gm, 'A,N/A') });
    await expectNotListed('The gradebook has "N/A"');
    expect([imported('grades/a', 'ada'), imported('term/import/a', 'ada')]).toEqual(both('10'));
  });
});

describe("the platform's status", () => {
  function worksheet(statusOfCy: string, statusOfAda = 'Submitted for grading'): void {
    const rows = Object.entries({ ada: statusOfAda, bob: 'Submitted for grading', cy: statusOfCy }).map(
      ([name, status], i) => `Participant ${i + 1},${name},${status},,20.00,-`,
    );
    const header = 'Identifier,Full name,Status,Grade,Maximum grade,Last modified (grade)';
    sample.write({ 'worksheet.csv': [header, ...rows].join('\n') });
  }

  test.each(['Submitted for grading -  - ', 'Reopened', 'Draft (not submitted)', 'Zur Bewertung abgegeben'])(
    '%s in Moodle is a conflict',
    async (status) => {
      worksheet(status);
      course(CONFIRMED);
      await expectNotListed(`has the status "${status.split(' - ')[0]}"`, 'a', 'worksheet.csv');
      expect(sample.text('grades/a/import-moodle.csv')).not.toContain('cy');
    },
  );

  test.each(['No submission - Assignment is overdue by: 9 days', 'Keine Abgabe -'])('%s is none', async (status) => {
    worksheet(status);
    expect((await run('a', 'worksheet.csv')).settings).toEqual(both(CONFIRMED));
  });

  test.each([
    ['Ungraded', undefined],
    ['Missing', CONFIRMED],
  ])("%s in Gradescope's scores gives the setting %s", async (status, setting) => {
    sample.write({
      'scores.csv': `Name,SID,Status,Submission ID\nada,ada,Graded,5\nbob,bob,Graded,6\ncy,cy,${status},`,
    });
    expect((await run('a', 'scores.csv')).settings).toEqual(both(setting?.replace('cy-3', 'cy')));
  });

  test.each(['Draft (not submitted)', 'Entwurf (nicht abgegeben) - Bewertet'])('%s is named', async (status) => {
    worksheet('No submission', status);
    const { outputs } = await run('a', 'worksheet.csv');
    expect(outputs).toEqual(both(expect.stringMatching(/only a draft that was not submitted: ada \(1\)( in a)?\. /)));
  });
});

describe("Canvas's test student", () => {
  beforeEach(() => {
    const work = zip(solution('kv'));
    sample.write({ 'b/ada_1_501_kv.zip': work, 'b/bob_2_502_kv.zip': work, 'b/studenttest_LATE_999_503_kv.zip': work });
  });

  test.each([
    ['on the roster', canvas('', TEST_STUDENT)],
    ['not on the roster', canvas()],
  ])('gets no grade, and delays no list, if it is %s', async (_, roster) => {
    sample.write(roster);
    const { term, settings } = await run('b');
    expect([sample.lastClass.exitCode, settings]).toEqual([0, both(CONFIRMED)]);
    expect(sample.lastClass.output).toContain('test student: studenttest (999)');
    expect(term.cells('a')).toEqual(['ada,20', 'bob,20', 'cy,']);
    expect(sample.text('grades/a/import-canvas.csv') + sample.text('term/import/a/import-canvas.csv')).not.toMatch(
      '999',
    );
  });

  test('keeps the name that the roster has, so that its stored row stays valid', async () => {
    sample.write(canvas('', TEST_STUDENT));
    const { submissions } = await sample.grade('a', 'b', 'roster.csv');
    expect(submissions.at(-1)).toMatchObject({ name: 'Student, Test', people: [] });
  });

  test('gets no grade without a roster, or from a folder that has it as an author', async () => {
    course('students: { studenttest-999: { submitted: 2027-03-09 10:00 } }');
    const results = await sample.grade('a', 'b');
    expect(sample.text('grades/a/import-canvas.csv')).not.toContain('999');
    const submissions = results.submissions.map(({ people: _people, ...row }) => row);
    sample.write({ 'grades/a/class.json': JSON.stringify({ ...results, submissions } satisfies ClassResults) });
    expect(sample.term().cells('a')).toEqual(['ada,20', 'bob,20']);
  });
});

test('term takes the seeds of the file for no trial, and asks for a new grade if they change', async () => {
  course('seeds: 2');
  expect((await run()).term.output).not.toContain('--seeds');
  course('seeds: 3');
  const { cells, output } = sample.term();
  expect([cells('a')[0], output]).toEqual([
    'ada,',
    expect.stringContaining("again. It was not graded with 'seeds: 3'"),
  ]);
});
