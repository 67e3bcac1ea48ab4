/** Goal: each state of a cell has its score and its notes. Method: small classes, graded by a fake queue. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';

import { SampleTerm, solution, stubs } from './testing/sample-term';

let sample: SampleTerm;
beforeEach(() => (sample = new SampleTerm()));
afterEach(() => [jest.restoreAllMocks(), sample.remove()]);

const march = (day: number): string => `2027-03-${String(day).padStart(2, '0')}T10:00:00Z`;
const todayIs = (day: number): unknown => jest.spyOn(Date, 'now').mockReturnValue(Date.parse(march(day)));
const WITH_ROSTER = '../grades --course ../course.yml --out ../term --roster ../roster.csv';
const HALF = 'lab2';

/** `a` is due on March 10, and accepts work until March 12. */
function course(students = '', { top = '', more = '', late = 'penalty: 10%' } = {}): void {
  const a = `parts: { lab1: 10, lab2aa: 10 }, deadline: 2027-03-10 23:59, late: { ${late}, last-day: 2 }`;
  sample.write({
    'course.yml': `timezone: UTC\n${top}\nassignments:\n  a: { ${a}, students: { ${students} } }\n${more}`,
  });
}

/** @param rows the name, the cell of `a`, and the group */
function roster(...rows: string[]): void {
  const lines = rows.map((row) => `${row.charCodeAt(0)},${row.split(',')[0]}@example.edu,A,${row}`);
  sample.write({ 'roster.csv': ['ID,SIS Login ID,Section,Student,TypeKV a (7),group', ...lines].join('\n') });
}

function commit(name: string, files: Parameters<SampleTerm['write']>[0], day: number): void {
  sample.write(files);
  for (const words of ['init -b main', 'add .', 'commit -m work']) sample.git(name, words, march(day));
}

describe('the time at which the work was read', () => {
  const uploads = [
    { by: 'ada', at: march(9), fails: HALF },
    { by: 'bob', at: march(9) },
  ];

  test('an extension beyond it asks for a new grade of a repository, which settles the cell', async () => {
    course();
    commit('a/ada', stubs('a/ada'), 1);
    todayIs(13);
    await sample.grade('a', 'a/ada');
    course('ada: { extension: 7 days }');
    commit('a/ada', solution('a/ada'), 15);
    const { exitCode, cells, output } = sample.term();
    expect([exitCode, ...cells('a'), output]).toEqual([1, 'ada,', expect.stringContaining('again after 2027-03-19')]);
    todayIs(20);
    await sample.grade('a', 'a/ada');
    expect(sample.term().cells('a', 'unsettled')).toEqual(['ada,20,']);
  });

  test('an extension asks for nothing if it ends before that time, or if the work has all points', async () => {
    course();
    todayIs(14);
    await sample.gradeUploads('a', uploads);
    course('ada: { extension: 1 day }, bob: { extension: 9 days }');
    expect(sample.term().cells('a', 'unsettled')).toEqual(['ada,10,', 'bob,20,']);
  });

  test('if a student with an extension has no hand-in, term asks for a download after its late days', async () => {
    course('cy: { extension: 9 days }');
    todayIs(25);
    roster('ada,,', 'bob,,', 'cy,,');
    await sample.gradeUploads('a', uploads);
    expect(sample.term(WITH_ROSTER).output).toMatch(/a: cy .* must have been made after 2027-03-21 23:59:59/);
  });

  test('before the last day, term says how long to wait, and imports the same scores as class', async () => {
    course();
    roster('ada,,', 'bob,,', 'cy,,');
    todayIs(11);
    await sample.gradeUploads('a', uploads);
    await sample.grade('a', 'a', 'roster.csv');
    const { exitCode, cells, output } = sample.term(WITH_ROSTER);
    expect([exitCode, ...cells('a')]).toEqual([1, 'ada,10', 'bob,20', 'cy,']);
    expect(output).toMatch(/a: ada \S+ Wait until 2027-03-12 23:59.* a: cy \S+ No hand-in was found. Wait until/);
    expect(output).not.toMatch(/confirm|score: 0/);
    expect(sample.text('term/import/a/import-canvas.csv')).toBe(sample.text('grades/a/import-canvas.csv'));
    expect(sample.text('term/students/ada-97.html')).toContain('can still change this score');
    todayIs(13);
    expect(sample.term().output).toMatch(/a: ada \S+ The work was read before 2027-03-12 .* Fetch it again/);
  });

  test('if a folder lacks it, the scores stay until a student gets more time', async () => {
    course();
    await sample.gradeUploads('a', uploads);
    rmSync(join(sample.path, 'grades/a/times.json'));
    expect(sample.term().cells('a', 'unsettled')).toEqual(['ada,10,', 'bob,20,']);
    course('ada: { extension: 1 day }');
    expect(sample.term().cells('a')).toEqual(['ada,', 'bob,20']);
  });
});

describe('after the last day', () => {
  beforeEach(() => todayIs(31));
  const imported = (folder: string): string[] | null =>
    sample.text(`${folder}/import-canvas.csv`).match(/^[a-z].*\d/gm);
  const grades = (folder: string): unknown => imported(folder)?.map((line) => line.replace(/,.*,/, ' '));

  test('excused work leaves the total and spends no late days, also for an exam or one member', async () => {
    const more = '  exam: { out-of: 30, reason: x, students: { ada: 25, bob: { excused: true }, cy: 20 } }';
    course('ada: { excused: true, reason: Illness }', { top: 'late-budget: 2 days', more });
    roster('ada,,', 'bob,,', 'cy,EX,');
    await sample.gradeUploads('a', [{ by: 'ada+bob', at: march(12) }]);
    const { exitCode, cells, output } = sample.term(WITH_ROSTER);
    expect([exitCode, ...cells('a', 'exam', 'total', 'total out of', 'late days left')]).toEqual([
      ...[0, 'ada,EX,25,25,30,2', 'bob,20,EX,20,20,0', 'cy,EX,20,20,30,2'],
    ]);
    expect(output).toMatch(/excused from a in your gradebook: ada \(97\)\./);
    expect(sample.text('term/students/ada-97.html')).toMatch(/Total: 25 of 30[^]*Illness/);
  });

  test("a mark in the roster of class counts, unless the term's roster has the column without it", async () => {
    course();
    roster('ada,EX,', 'bob,EX,');
    await sample.gradeUploads('a', [{ by: 'ada', at: march(9), fails: 'lab' }]);
    expect((await sample.grade('a', 'a', 'roster.csv')).submissions[0]!.toCheck).toBeUndefined();
    expect(sample.term().cells('a')).toEqual(['ada,EX', 'bob,EX']);
    roster('ada,,', 'bob,EX,');
    expect(sample.term(WITH_ROSTER).cells('a', 'unsettled')).toEqual([
      expect.stringMatching(/^ada,,a: The score is 0/),
      'bob,EX,',
    ]);
  });

  test('a student who has withdrawn or has left the roster is no gap, and is not imported', async () => {
    course('', {
      top: 'students: { ada: { withdrawn: true } }',
      more: '  exam: { out-of: 9, reason: x, students: { cy: 9 } }',
    });
    roster('ada,,', 'bob,,', 'cy,,');
    await sample.gradeUploads(
      'a',
      ['ada', 'bob', 'cy'].map((by) => ({ by, at: march(9) })),
    );
    await sample.grade('a', 'a', 'roster.csv');
    roster('ada,,', 'cy,,');
    const { exitCode, cells, output } = sample.term(WITH_ROSTER);
    expect([exitCode, ...cells('a', 'total', 'withdrawn')]).toEqual([0, 'ada,20,,yes', 'bob,20,,yes', 'cy,20,29,']);
    expect(output).toMatch(/no longer on the roster: bob.*Totals for 1 student\./);
    expect([grades('grades/a'), grades('term/import/a')]).toEqual([['bob 20', 'cy 20'], ['cy 20']]);
  });

  test('settings that would have no effect are refused or reported', async () => {
    course('', { top: 'students: { eve: { withdrawn: true } }' });
    await sample.gradeUploads('a', [{ by: 'ada', at: march(9) }]);
    expect(sample.term()).toMatchObject({ exitCode: 1, output: expect.stringContaining('eve No student has') });
    course('ada: { excused: true, add: 1, reason: x }');
    expect(() => sample.term()).toThrow('excused work has no score');
    course('ada: { add: 1, reason: x }');
    roster('ada,EX,');
    expect(sample.term(WITH_ROSTER).output).toContain('the points by hand in the course file do not count');
  });

  test.each([
    ['the download', 'ada+bob', ''],
    ['the roster', 'bob', 'red'],
  ])('in a group from %s, points by hand and their reason reach only the named member', async (_, by, group) => {
    course('bob@example.edu: { add: -5, reason: Hearing }');
    roster(`ada,,${group}`, `bob,,${group}`);
    await sample.gradeUploads('a', [{ by, at: march(9) }]);
    const results = await sample.grade('a', 'a', 'roster.csv');
    const { cells, output } = sample.term(WITH_ROSTER);
    expect(cells('a', 'notes')).toEqual(['ada,20,', 'bob,15,a: By hand: -5. Reason: Hearing.']);
    expect(JSON.stringify(results) + sample.text('term/students/ada-97.html')).not.toContain('Hearing');
    expect(grades('grades/a')).toEqual(expect.arrayContaining(['ada 20', 'bob 15']));
    expect(output).not.toContain('Older scores');
  });

  test("the key of a group names all members, and a member's own points follow", async () => {
    course();
    const { submissions } = await sample.gradeUploads('a', [{ by: 'ada+bob', at: march(9) }]);
    course(`${submissions[0]!.key}: { score: 10, reason: x }, bob: { add: 2, reason: y }`);
    expect(sample.term().cells('a')).toEqual(['ada,10', 'bob,12']);
  });

  test("term names a folder that gives a member points by hand that are only their partner's", async () => {
    course('ada: { add: 2, reason: x }, bob: { add: 2, reason: x }');
    const { submissions } = await sample.gradeUploads('a', [{ by: 'ada+bob', at: march(9) }]);
    expect(submissions[0]!.score).toBe(22);
    course('bob: { add: 2, reason: x }');
    expect(sample.term().output).toContain('Older scores are still in');
  });

  test('class and term list each zero, but not a score by hand', async () => {
    course('cy: { score: 0, reason: x }', { late: 'penalty: 100%' });
    for (const name of ['ada', 'cy']) commit(`a/${name}`, solution(`a/${name}`, 'lab'), 9);
    commit('a/bob', stubs('a/bob'), 9);
    commit('a/dan', solution('a/dan'), 11);
    const { submissions } = await sample.grade('a');
    expect(submissions.filter(({ toCheck }) => toCheck !== undefined).map(({ key }) => key)).toEqual([
      'ada',
      'bob',
      'dan',
    ]);
    expect(sample.term().output).toMatch(
      /\(3\) a: ada .* no points.* a: bob .* untouched.* a: dan .* full late penalty/,
    );
  });

  test('a late commit that costs nothing, and work for the next assignment, are not listed', async () => {
    course('', { late: 'free-days: 1, penalty: 10%' });
    for (const [name, day] of Object.entries({ 'a/ada': 11, 'a/bob': 20 })) {
      commit(name, solution(name, 'lab1/put'), 9);
      commit(name, solution(name), day);
    }
    await sample.grade('a');
    expect(sample.term().output).not.toContain('confirm');
  });

  test('cells of one assignment with other seeds, other tests or another TypeKV are reported', async () => {
    course();
    for (const name of ['one/ada', 'one/bob', 'two/cy']) commit(name, solution(name), 9);
    await sample.grade('a', 'one');
    await sample.grade('a', 'two/cy', undefined, { out: 'two', seedBase: 500 });
    expect(sample.term()).toMatchObject({ exitCode: 1, output: expect.stringMatching(/a: cy .* --seed-base 500/) });
    expect(sample.term().cells('a')).toEqual(['ada,20', 'bob,20', 'cy,']);
    const results = await sample.grade('a', 'two/cy', undefined, { out: 'two' });
    expect(sample.term().exitCode).toBe(0);
    sample.write({ 'grades/two/class.json': JSON.stringify({ ...results, tests: results.tests.slice(1) }) });
    expect(sample.term().output).toMatch(/a: cy .* Their tests or points differ/);
    sample.write({ 'grades/two/class.json': JSON.stringify({ ...results, version: '0.1.1' }) });
    expect(sample.term().output).toContain('a was graded with different tests, seeds or versions of TypeKV.');
  });
});
