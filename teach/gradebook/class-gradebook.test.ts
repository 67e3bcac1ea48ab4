import type { Student } from '#teach/class/downloads/student';
import { problemGroups } from '#teach/class/problems';

import { missingRow, withRoster } from './class-gradebook';
import { matchRoster } from './match-roster';
import { CANVAS, MOODLE_EXPORT, handedIn, rosterFrom } from './testing/samples';

function rows(content: string, ...students: Student[]): ReturnType<typeof withRoster> {
  const roster = rosterFrom(content);
  return withRoster(students, roster, matchRoster(roster, students));
}

test('a row gets the name and the ids of the roster, and a person without a hand-in is missing', () => {
  const { known, missing } = rows(CANVAS, handedIn('amesada', { id: '101', platform: 'canvas' }));
  expect(known).toMatchObject([{ name: 'Ames, Ada', id: '101', email: 'ada@uni.example' }]);
  expect(known[0]!.identities.map(({ id }) => id)).toContain('00123');
  expect(missing.map((person) => missingRow(person, 'key', {}))).toMatchObject([
    { id: '102', problem: { state: 'missing' } },
    { id: '103', problem: { state: 'missing' } },
  ]);
});

test('a hand-in that is not on the roster needs the instructor', () => {
  const [row] = rows(CANVAS, handedIn('doedi', { id: '7', platform: 'canvas' })).known;
  const groups = problemGroups([{ ...row!, key: 'doedi', source: '', state: 'graded' }]);
  expect(groups).toMatchObject([{ title: expect.stringContaining('Not on the roster') as string, exitCode: 1 }]);
});

test('a hand-in that fits two people is ambiguous', () => {
  expect(rows('name\nAda Ames\nAda Ames', handedIn('Ada Ames')).known[0]!.ambiguity).toContain('line 2 or');
});

test('a missing person gets no id of another kind than the ids of the hand-ins', () => {
  const { missing } = rows(MOODLE_EXPORT, handedIn('Ada Ames', { id: '500', platform: 'moodle' }));
  expect(missing).toMatchObject([{ id: undefined, email: 'bo@uni.example' }]);
});

test("a draft in Moodle's worksheet gets a note", () => {
  const worksheet = 'Identifier,Full name,Status,Grade\nParticipant 5,Ada Ames,Draft (not submitted),';
  const [row] = rows(worksheet, handedIn('Ada Ames', { id: '5', platform: 'moodle' })).known;
  expect(row!.notes).toContainEqual(expect.stringContaining('draft'));
});
