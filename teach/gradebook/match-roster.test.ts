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
  expect(outcome(WORKSHEET, moodle('A. Ames', '11'), moodle('Gelb', '13'))).toEqual(['3 4', 'ambiguous', 'missing']);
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

describe('partners', () => {
  const roster = (handIn = ''): string =>
    `name,id,group,hand-in\nAda Ames,1,Team 1,${handIn}\nBo Li,2,team-1,${handIn}\nCy,3,,\nDi,4,,\nEd,5,-,\nFi,6,-,`;
  const PLATFORMS = [undefined, 'canvas', 'moodle', 'blackboard', 'brightspace', 'gradescope'] as const;

  test.each(PLATFORMS)('get the grade on %s, and people without a group get only their own', (platform) => {
    const students = ['Ada Ames', 'Cy', 'Ed'].map((name) => handedIn(name, { platform }));
    expect(outcome(roster(), ...students)).toEqual(['2 3', '4', '6', 'missing 5 7']);
  });

  test.each(PLATFORMS)('who both hand in on %s are ambiguous, until the roster chooses', (platform) => {
    const students = ['Ada Ames', 'Bo Li'].map((name) => handedIn(name, { platform }));
    expect(outcome(roster(), ...students).slice(0, 2)).toEqual(['ambiguous', 'ambiguous']);
    expect(outcome(roster('Bo Li.zip'), ...students).slice(0, 2)).toEqual(['', '2 3']);
  });

  test('are not confused with a student who has the number of their group in Moodle', () => {
    expect(outcome(WORKSHEET.replace('Blau', ''), moodle('Gelb', '13'))[0]).toBe('ambiguous');
    // A name in GBK that was read as CP437 can be without any letter.
    expect(outcome(WORKSHEET.replace('Blau', ''), moodle('╒┼╬░', '13'))[0]).toBe('ambiguous');
  });

  test("keep their own copies in Moodle's download", () => {
    const copies = [moodle('Rot-Ada Ames', '11'), moodle('Rot-Bo Müller', '12')];
    expect(outcome(WORKSHEET, ...copies)).toEqual(['3', '4', 'missing 5']);
  });
});

describe.each([
  ['a clone', (name: string) => handedIn(name)],
  ['an address', (name: string) => handedIn(`org/${name}`, { login: 'org' }, `https://git.example/org/${name}`)],
])('the name of %s', (_, repository) => {
  const owners = (roster: string, ...names: string[]): string[] => outcome(roster, ...names.map(repository));

  test('can end with a group', () => {
    const roster = 'name,group\nAda,Team 1\nBo,Team 1\nCy,Team 11\nDi,Team 1-1';
    expect(owners(roster, 'cs440-store-team-1', 'cs440-store-team-11')).toEqual(['2 3', '4', 'missing 5']);
    expect(owners('name,group\nAda,1\nBo,2', 'kv-group-1', 'eva-lab-2')).toEqual(['2', 'unmatched', 'missing 3']);
  });

  test('is not given to a login that is only the end of its owner', () => {
    const roster = 'name,login\nA,ann\nB,mary-ann\nC,bo';
    expect(owners(roster, 'lab1-mary-ann', 'lab1-bo')).toEqual(['3', '4', 'missing 2']);
    expect(owners(roster, 'lab1-mary-ann')[0]).toBe('ambiguous');
    expect(owners(roster, 'lab1-ann', 'lab1-jim-bo')).toEqual(['2', 'ambiguous', 'missing 3']);
    expect(owners(roster, 'cs-mary-ann', 'cs-mary-bo')[0]).toBe('ambiguous');
    expect(owners('name,login\nA,kv-bo\nB,cy', 'cs-kv-bo', 'cs-kv-cy')[0]).toBe('ambiguous');
  });

  test('is matched with the roster of Classroom 50, whose staff is not missing', () => {
    const roster = 'username,first_name,last_name,email,section,github_id,role\nAnn,A,B,,1,11,student\nbo,,,,,12,hta';
    expect(owners(roster, 'cs440-store-ann')).toEqual(['2', 'missing']);
  });
});

test('groups whose names differ in a symbol stay apart, and on Canvas the id of a member tells which one it is', () => {
  const roster = 'name,id,group\nAl,101,C++\nBo,102,C++\nCy,103,C\nDi,104,C\nEd,105,C#\nFa,106,C#';
  expect(outcome(roster, handedIn('C#'))).toEqual(['6 7', 'missing 2 3 4 5']);
  const exported = roster.replace('name,id', 'Student,SIS User ID,SIS Login ID,Section,ID').replace(/,(?=1)/g, ',,,A,');
  expect(outcome(exported, canvas('c', '101'))).toEqual(['2 3', 'missing 4 5 6 7']);
});

test("the words of a group's name can be in another order, if only one group fits", () => {
  const roster = 'name,group\nAl,Red Hot Team\nBo,Hot Red Team\nCy,Team Blue';
  expect(outcome(roster, handedIn('Blue Team'), handedIn('Team Red Hot'), handedIn('hot-red-team'))).toEqual([
    '4',
    'unmatched',
    '3',
    'missing 2',
  ]);
});
