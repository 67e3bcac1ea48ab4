import type { Student } from '#teach/class/downloads/student';

import { matchRoster } from './match-roster';
import { CANVAS, MOODLE_EXPORT, WORKSHEET, handedIn, rosterFrom } from './testing/samples';

/** Per hand-in, the lines of its people and its problem. Then the lines of the missing people. */
function outcome(roster: string, ...students: Student[]): string[] {
  const match = matchRoster(rosterFrom(roster), students);
  return [
    ...match.students.map(({ people, problem }) =>
      [...people.map(({ line }) => line), problem?.state].join(' ').trim(),
    ),
    ['missing', ...match.missing.map(({ line }) => line)].join(' '),
  ];
}

const canvas = (name: string, id: string): Student => handedIn(name, { id, platform: 'canvas' });
const moodle = (name: string, id: string): Student => handedIn(name, { id, platform: 'moodle' });
const NAMESAKES = 'name,id,email\nAda Ames,007,a1@uni.example\nAda Ames,008,a2@uni.example\nBo Li,009,bo@uni.example';

test("the platform's id decides, and a namesake with another id is not on the roster", () => {
  expect(outcome(CANVAS, canvas('newname', '101'), canvas('mullerbo', '555'))).toEqual([
    '4',
    'unmatched',
    'missing 5 6',
  ]);
});

test("Moodle's participant number is an id of the worksheet, but not of the grade export", () => {
  expect(outcome(WORKSHEET, moodle('A. Ames', '11'), moodle('Gelb', '12'))).toEqual(['3', 'ambiguous', 'missing 5']);
  const [match] = matchRoster(rosterFrom(MOODLE_EXPORT), [moodle('Ada Ames', '11')]).students;
  expect(match).toMatchObject({ people: [{ name: 'Ada Ames' }], notes: [expect.stringContaining('by name only')] });
});

test("an id of a plain table that equals a platform's id by chance matches nobody", () => {
  expect(outcome('name,id\nAda Ames,1\nBo Li,2', canvas('libo', '1'), canvas('doedi', '2'))).toEqual([
    '3',
    'unmatched',
    'missing 2',
  ]);
});

test('namesakes are told apart by id or e-mail address, also without leading zeros, and never guessed', () => {
  const gradescope = (fields: Partial<Student>): Student => handedIn('Ada Ames', { platform: 'gradescope', ...fields });
  const both = [gradescope({ id: '8' }), gradescope({ email: 'A1@uni.example' })];
  expect(outcome(NAMESAKES, ...both)).toEqual(['3', '2', 'missing 4']);
  expect(outcome(NAMESAKES, handedIn('ada_ames'))).toEqual(['ambiguous', 'missing 4']);
  expect(outcome(NAMESAKES, gradescope({ id: '008', email: 'a1@uni.example' }))[0]).toBe('ambiguous');
  expect(outcome(MOODLE_EXPORT, moodle('Ada Ames', '1'), moodle('Ada Ames', '2'))).toEqual([
    'ambiguous',
    'ambiguous',
    'missing 3',
  ]);
});

test('a folder can be named by id, e-mail address or name', () => {
  const folders = ['007', 'a2@uni.example', 'Li, Bo'].map((name) => handedIn(name));
  expect(outcome(NAMESAKES, ...folders)).toEqual(['2', '3', '4', 'missing']);
});

test("a repository is matched by its address, its owner, or GitHub Classroom's name", () => {
  const roster = 'name,github,repo\nAda,,git@git.example:t/kv.git\nBo,,https://git.example/t/kv\nCy,Cy1,\nDi,di-d,';
  expect(
    outcome(
      roster,
      handedIn('kv', { login: 't' }, 'https://git.example/t/kv.git'),
      handedIn('kv', { login: 'cy1' }, 'https://git.example/cy1/kv'),
      handedIn('lab-di-d', { login: 'course' }, 'https://git.example/course/lab-di-d'),
    ),
  ).toEqual(['2 3', '4', '5', 'missing']);
});

test('each member of a group is matched, and a member who also hands in alone is ambiguous', () => {
  expect(outcome(WORKSHEET, moodle('Rot', '13'))).toEqual(['3 4', 'missing 5']);
  expect(outcome(WORKSHEET, moodle('Rot', '11'), moodle('Rot', '12'))).toEqual(['3', '4', 'missing 5']);
  expect(outcome(WORKSHEET, moodle('Rot', '5'), moodle('Bo Müller', '12')).slice(0, 2)).toEqual([
    'ambiguous',
    'ambiguous',
  ]);
  const group = handedIn('team', { platform: 'gradescope', members: [{ name: 'Bo Li' }, { name: 'Di Doe' }] });
  expect(outcome(NAMESAKES, group)[0]).toBe('4 unmatched');
});

test('the column "hand-in" settles a doubt, and must name a hand-in', () => {
  const roster = 'name,team,hand-in\nAda Ames,,Ada Ames.zip\nAda Ames,red,\nBo Li,red,download/Bo Li.zip';
  const students = ['Ada Ames', 'red', 'Bo Li'].map((name) => handedIn(name));
  expect(outcome(roster, ...students)).toEqual(['2', '3', '4', 'missing']);
  expect(() => outcome(roster, ...students.slice(1))).toThrow('line 2: no hand-in is called "Ada Ames.zip"');
});
