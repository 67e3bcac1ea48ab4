/** Goal: no deadline that Moodle has changed for a student is ignored. Method: small classes with a worksheet. */
import { stringify } from 'csv-stringify/sync';

import { SampleTerm, solution } from '#teach/term/testing/sample-term';

let sample: SampleTerm;
beforeEach(() => (sample = new SampleTerm()));
afterEach(() => sample.remove());

const DAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'];
const march = (day: number): string => `${DAYS[day % 7]}, ${day} March 2027, 11:59 PM`;
const extended = (text: string): string => `Submitted for grading - Extension granted until: ${text} -  - `;
const ENGLISH =
  'Identifier,Full name,Status,Due date,Grade,Maximum grade,Last modified (submission),Last modified (grade)';

type Row = { status?: string; due?: string };

/** The deadline of the course file is March 10, and all students hand in on March 12. So late work scores 16. */
async function grade(rows: Row[], { headers = ENGLISH, settings = '' } = {}) {
  const dates = 'deadline: 2027-03-10 23:59, late: { penalty: 10%, last-day: 5 }';
  const lines = rows.map(({ status = 'Submitted for grading', due = march(10) }, i) => {
    sample.write(solution(`a/s${i}_${100 + i}_assignsubmission_file`));
    // Moodle states the delay after the extension, or else after the student's due date.
    const dueDay = Number(/(\d+) March/.exec(status + due)?.[1] ?? 12);
    const stated = status.replace(/^Submitted for grading/, dueDay < 12 ? `$& - ${12 - dueDay} days late` : '$&');
    return [`Participant ${100 + i}`, `s${i}`, stated, due, '', '20.00', march(12), '-'];
  });
  sample.write({
    'course.yml': `timezone: UTC\nassignments:\n  a: { parts: { lab1: 20 }, ${dates}, ${settings} }`,
    'sheet.csv': `${headers}\n${stringify(lines)}`,
  });
  const { submissions } = await sample.grade('a', 'a', 'sheet.csv');
  return submissions.map(({ score, toCheck }) => (toCheck === undefined ? score : 'listed'));
}

test.each<[string, Row[], unknown[]]>([
  ['an extension', [{ status: extended(march(12)) }, {}, {}], [20, 16, 16]],
  ['an extension that is too short', [{ status: extended(march(11)) }, {}, {}], [18, 16, 16]],
  ['a due date of one student', [{ due: march(12) }, {}, {}], [20, 16, 16]],
  ['an earlier due date', [{ due: march(8) }, {}, {}], ['listed', 16, 16]],
  ['a due date after the extension', [{ status: extended(march(11)), due: march(12) }, {}, {}], ['listed', 16, 16]],
  [
    'a later date for the whole class',
    [{ due: march(15) }, { due: march(15) }, { due: march(16) }],
    ['listed', 'listed', 20],
  ],
  ['one later date in all rows', [{ due: march(15) }, { due: march(15) }], ['listed', 'listed']],
  ['a later date for most students', [{ due: march(12) }, { due: march(12) }, {}], ['listed', 'listed', 16]],
  ['an empty due date', [{ due: '' }, {}, {}], ['listed', 16, 16]],
  ['a due date that a spreadsheet has changed', [{ due: '3/12/2027 23:59' }, {}, {}], ['listed', 16, 16]],
  ['an extension that cannot be read', [{ status: extended('12.03.2027, 23:59') }, {}], ['listed', 16]],
])('a worksheet with %s gives the right scores, or lists the row', async (_, rows, expected) => {
  expect(await grade(rows)).toEqual(expected);
});

test("of an extension in Moodle and one in the course file, the later counts, also in the term's table", async () => {
  const rows = [{ status: extended(march(11)) }, { status: extended(march(12)) }, {}];
  const settings = 'students: { s0: { extension: 2 days }, s1: { extension: 1 day } }';
  expect(await grade(rows, { settings })).toEqual([20, 20, 16]);
  expect(sample.term().cells('a')).toEqual(['s0,20', 's1,20', 's2,16']);
});

test.each([
  'ID,Name,Status,Fällig,Bewertung,Bestwertung,Zuletzt geändert (Abgabe),Zuletzt geändert (Bewertung)',
  'ID,Naam,Status,Deadline,Cijfer,Maximum cijfer,Laatst gewijzigd (inzending),Laatst gewijzigd (cijfer)',
])('in the worksheet %s, late work with a date of its own is listed', async (headers) => {
  const [common, own] = ['Mittwoch, 10. März 2027, 23:59', 'Freitag, 12. März 2027, 23:59'];
  const rows = [{ status: `Abgegeben - Verlängert bis: ${own}` }, { due: own }, {}, {}];
  const settings = `students: { ${rows.map((_, i) => `s${i}: { submitted: 2027-03-12 10:00 }`).join()} }`;
  const german = rows.map((row) => ({ due: common, ...row }));
  expect(await grade(german, { headers, settings })).toEqual(['listed', 'listed', 16, 16]);
});
