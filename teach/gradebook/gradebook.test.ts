import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import type { Platform } from '#teach/class/downloads/student';

import { Gradebook } from './gradebook';
import {
  BLACKBOARD,
  BRIGHTSPACE,
  CANVAS,
  MOODLE_EXPORT,
  WORKSHEET,
  handedIn,
  inFolder,
  rosterFrom,
} from './testing/samples';

type Grade = [name: string, id: string, points: number | undefined];

/** Writes grades out of 100 points. */
function written(platform: Platform, grades: Grade[], roster?: string, column?: string) {
  const students = grades.map(([name, id]) => handedIn(name, { id, platform }));
  const options = { roster: roster === undefined ? undefined : rosterFrom(roster), column, title: 'TypeKV lab1' };
  const points = grades.map((grade) => grade[2]);
  return inFolder((out) => {
    const { lines, isComplete } = new Gradebook(students, options).write(out, points, 100);
    const rows = readdirSync(out).flatMap((file) => readFileSync(join(out, file), 'utf8').trimEnd().split('\r\n'));
    return { rows, text: lines.join('\n'), isComplete };
  });
}

const CANVAS_HEADER = 'Student,ID,SIS User ID,SIS Login ID,Section';

test('the file for Canvas has one column with its own points, and no row without a grade or for the excused', () => {
  const grades: Grade[] = [
    ['amesada', '101', 87.5],
    ['mullerbo', '102', undefined],
    ['chency', '103', 0],
  ];
  const { rows, text } = written('canvas', grades, CANVAS, 'lab 1');
  expect(rows).toEqual([
    `${CANVAS_HEADER},Lab 1 (71)`,
    'Points Possible,,,,,10',
    '"Ames, Ada",101,00123,ada@uni.example,A,8.75',
  ]);
  expect(text).toMatch(/import-canvas\.csv.*out of 10 points, scaled from 100.*excused or not assigned: Chen, Cy/s);
});

test('a grade of 0 is written, and a replaced grade is reported', () => {
  const { rows, text } = written('canvas', [['mullerbo', '102', 0]], CANVAS, '71');
  expect(rows[2]).toMatch(/,0$/);
  expect(text).toContain('replaces another grade of: Müller, Bo');
});

test('without --column the column is new, and the existing ones are listed', () => {
  const { rows, text } = written('canvas', [['amesada', '101', 50]], CANVAS);
  expect(rows.slice(0, 2)).toEqual([`${CANVAS_HEADER},TypeKV lab1`, 'Points Possible,,,,,100']);
  expect(text).toContain('--column: "Quiz (70)", "Lab 1 (71)".');
});

test("the worksheet keeps Moodle's language, and has no column that would replace the feedback", () => {
  expect(written('moodle', [['Rot', '3', 75]], WORKSHEET).rows).toEqual([
    '\ufeffID,Vollständiger Name,Bewertung,Zuletzt geändert (Bewertung)',
    'Teilnehmer/in11,Ada Ames,37.5,-',
    'Teilnehmer/in12,Bo Müller,37.5,-',
  ]);
});

test("the file for Moodle's grade import names a person by e-mail address", () => {
  expect(written('moodle', [['Ada Ames', '11', 75]], MOODLE_EXPORT, 'Lab 1').rows).toEqual([
    '\ufeffEmail address,Full name,Assignment: Lab 1 (Real)',
    'ada@uni.example,Ada Ames,75',
  ]);
});

test("the file for Blackboard keeps the column's id and the username", () => {
  expect(written('blackboard', [['-bo', '-bo', 12.25]], BLACKBOARD, 'Lab 1').rows).toEqual([
    '\ufeff"Last Name","First Name","Username","Lab 1 [Total Pts: 1,000 Score] |8"',
    '"Müller","Bo","-bo","122.5"',
  ]);
});

test.each<[Platform, string | undefined]>([
  ['canvas', "'=1+1,7,,,,50"],
  ['moodle', "Participant 7,'=1+1,50,-"],
  ['blackboard', `"'=1+1","","7","50"`],
  ['gradescope', undefined],
])('without a roster, the ids of a download from %s are used if it imports grades', (platform, row) => {
  expect(written(platform, [['=1+1', '7', 50]]).rows[1]).toBe(row);
});

test('a key that is a formula is reported instead of written', () => {
  expect(written('blackboard', [['Ada', '=A1()', 50]])).toMatchObject({ rows: [], isComplete: false });
});

test('an id that a spreadsheet has rounded is replaced by the id of the download', () => {
  const roster = 'Student,ID,Section\n"Ames, Ada",1.23E+11,A';
  expect(written('canvas', [['amesada', '123000000001', 5]], roster).rows[2]).toBe('"Ames, Ada",123000000001,,,A,5');
});

test.each<[Platform, string | undefined, string, string]>([
  ['blackboard', BLACKBOARD, 'Total', 'Blackboard calculates it'],
  ['canvas', CANVAS, 'Final Score', 'Canvas imports no column'],
  ['canvas', CANVAS.replace('Quiz', 'Lab 1'), 'Lab 1', 'several columns'],
  ['moodle', WORKSHEET, 'Lab 1', 'Remove --column'],
  ['gradescope', undefined, 'Lab 1', '--column needs'],
])('a column that cannot get the grades is refused: %s %#', (platform, roster, column, message) => {
  expect(() => written(platform, [['Ada', '1', 5]], roster, column)).toThrow(message);
});

test('hand-ins from several platforms give no file without a roster, and a remark says so', () => {
  const students = ['canvas', 'moodle'].map((platform) => ({
    name: 'Ada',
    id: '7',
    platform,
    attempts: [],
    notes: [],
  }));
  expect(new Gradebook(students as never, { title: 'lab1' }).describe(100).join()).toContain('several platforms');
});

test('the file for Brightspace has the ids and the column as its export writes them', () => {
  const grades: Grade[] = [
    ['Ada Ames', '8', 87.5],
    ['bo Bo Müller', '7', 50],
  ];
  expect(written('brightspace', grades, BRIGHTSPACE, 'Lab 1').rows).toEqual([
    'OrgDefinedId,Lab 1 Points Grade <Numeric MaxPoints:20 Weight:5>,End-of-Line Indicator',
    '#007,17.5,#',
    '#008,10,#',
  ]);
  expect(written('brightspace', grades, BRIGHTSPACE).rows[0]).toContain(',TypeKV lab1 Points Grade,');
  expect(() => written('brightspace', grades, BRIGHTSPACE, 'Quiz')).toThrow('it has no points');
});

test("a partner is in the file if the roster has the platform's ids, and is otherwise named", () => {
  const grades: Grade[] = [['amesada', '101', 50]];
  expect(written('canvas', grades, 'name,id,group\nAda Ames,101,A\nBo Li,102,A').rows.slice(1)).toEqual([
    'amesada,101,,,,50',
    'Bo Li,102,,,,50',
  ]);
  const { rows, text, isComplete } = written('canvas', grades, 'name,id,group\nAda Ames,1,A\nBo Li,2,A');
  expect([rows.slice(1), isComplete]).toEqual([['amesada,101,,,,50'], false]);
  expect(text).toMatch(/by hand.*: Bo Li\./);
});

test.each([
  ['worksheet', WORKSHEET.replace('Rot', 'Gelb'), 50],
  ['export', MOODLE_EXPORT, 100],
])("a grade above the maximum of Moodle's %s is named, and one at the maximum is not", (_, roster, max) => {
  const grades: Grade[] = [
    ['Ada Ames', '11', 107.5],
    ['Bo Müller', '12', 100],
  ];
  const named = /above the maximum of (\d+).*: (.*)\./.exec(written('moodle', grades, roster).text);
  expect(named?.slice(1)).toEqual([String(max), 'Ada Ames']);
});

const ENGLISH_WORKSHEET = `Identifier,Full name,Status,Grade,Maximum grade,Last modified (grade)
Participant 11,Ada Ames,,,50.00,-`;

describe.each([
  ['lower case', (text: string) => text.toLowerCase()],
  ['upper case', (text: string) => text.toUpperCase()],
])('with headers in %s', (_, change) => {
  test.each<[Platform, string, string, string | undefined, string]>([
    ['canvas', '101', CANVAS, 'Lab 1', `${CANVAS_HEADER},${change('Lab 1 (71)')}`],
    ['moodle', '11', ENGLISH_WORKSHEET, undefined, 'Identifier,Full name,Grade,Last modified (grade)'],
    ['moodle', '11', WORKSHEET, undefined, `ID,${change('Vollständiger Name')},Bewertung,Zuletzt geändert (Bewertung)`],
    ['moodle', '11', MOODLE_EXPORT, 'Lab 1', change(',Assignment: Lab 1 (Real)')],
    ['blackboard', 'aames', BLACKBOARD, 'Lab 1', `"Username","${change('Lab 1 [Total Pts: 1,000 Score] |8')}"`],
    ['brightspace', '8', BRIGHTSPACE, 'Lab 1', `OrgDefinedId,${change('Lab 1')} Points Grade <Numeric MaxPoints:20`],
  ])('the file for %s has the same grades, and the headers that the platform needs: %#', (...row) => {
    const [platform, id, roster, column, header] = row;
    const [usual, changed] = [roster, roster.replace(/.*/, change)].map(
      (each) => written(platform, [['Ada Ames', id, 50]], each, column).rows,
    );
    expect(changed![0]).toContain(header);
    expect(changed!.slice(1)).toEqual(usual!.slice(1));
  });

  test('a column that the platform calculates is still refused', () => {
    expect(() => written('blackboard', [], BLACKBOARD.replace(/.*/, change), 'Total')).toThrow('calculates it');
  });
});

test('a maximum grade that is no number is named with its line', () => {
  const worksheet = ENGLISH_WORKSHEET.replace('50.00', '50 %');
  expect(() => written('moodle', [], worksheet)).toThrow('line 2: "Maximum grade" is "50 %", which is not a number');
});

test.each([
  [
    'name,canvas_user_id,user_id,login_id,group_name',
    '"Ames, Ada",101,7001,ada,Team One',
    '"Li, Bo",102,7002,bo,Team One',
  ],
  ['user_id,name,Canvas user ID,group_name', '7001,"Ames, Ada",101,Team One', '7002,"Li, Bo",102,Team One'],
  ['name,id,group', '"Ames, Ada",101,Team One', '"Li, Bo",102,Team One'],
])("all members of a group are in the file if the roster has Canvas's ids: %s", (...lines) => {
  const { rows } = written('canvas', [['teamone', '101', 50]], lines.join('\n'));
  expect(rows.slice(1)).toEqual(['"Ames, Ada",101,,,,50', '"Li, Bo",102,,,,50']);
});

test("student numbers are not taken for Canvas's ids, even if one of them is equal", () => {
  const roster = 'name,id,group\nAda Ames,1,Team One\nBo Li,2,Team One\nCy Chen,101,Team Two';
  expect(written('canvas', [['teamone', '101', 50]], roster).rows).toEqual([]);
});
