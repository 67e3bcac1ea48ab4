/** Goal: the right work counts, with the right penalty. Method: times at the edges of days, while the clocks change. */
import type { Attempt } from '#teach/class/downloads/student';

import { countingWork, latenessOf } from './counting-work';
import { matchSettings } from './match-settings';
import { DUE, LATE, assignmentWith } from './testing/sample-assignment';

const assignment = assignmentWith(...DUE, LATE);
const attemptAt = (time?: string, isLate?: boolean): Attempt => ({ items: [], source: 'ada', time, isLate });
const commitAt = (time: string) => ({ address: 'ada.git', commit: 'abc', time });

test.each([
  ['2027-03-27T23:59:59.999', 0, 0],
  ['2027-03-27T23:00:00Z', 1, 0],
  ['2027-03-28T23:59:59', 1, 0],
  ['2027-03-29T00:00:00', 2, 10],
  ['2027-03-30T14:59:59.365935-07:00', 3, 20],
  ['2027-03-31T00:00:00', 4, 100],
])('work of %s is %i days late and loses %i percent', (time, daysLate, penaltyPercent) => {
  expect(latenessOf(assignment, { attempt: attemptAt(time) }, {})).toMatchObject({ daysLate, penaltyPercent });
});

test('an unknown time is never guessed, and the course file can state it', () => {
  const undated = assignmentWith(...DUE, LATE, 'undated: on-time');
  const attempts = [attemptAt(), attemptAt(undefined, true), attemptAt(undefined, false), attemptAt('yesterday')];
  const days = (...[each, row]: [typeof assignment, object]): unknown[] =>
    attempts.map((attempt) => latenessOf(each, { attempt }, row).daysLate);
  expect(days(assignment, {})).toEqual([null, null, 0, null]);
  expect(days(undated, {})).toEqual([0, null, 0, null]);
  expect(days(assignment, { submitted: Date.parse('2027-03-29T10:00Z') })).toEqual([2, 2, 2, 2]);
});

test('of the times of an attempt and of its commit, the later one decides', () => {
  const [early, late] = ['2027-03-01T10:00:00Z', '2027-03-29T10:00:00Z'];
  const days = (attempt: Attempt, time: string): unknown =>
    latenessOf(assignment, { attempt, repository: commitAt(time) }, {}).daysLate;
  expect([days(attemptAt(early), late), days(attemptAt(late), early), days(attemptAt(), late)]).toEqual([2, 2, 2]);
  expect(days(attemptAt(undefined, true), early)).toBeNull();
});

test('the attempt and the commit that count follow the rule and the extension', () => {
  const attempts = ['03-01', '03-27', '03-29', '04-02'].map((day) => attemptAt(`2027-${day}T10:00:00`));
  const chosen = (rule: string, extension?: number): unknown[] => {
    const { attempt, options } = countingWork(assignmentWith(...DUE, LATE, rule), attempts, { extension });
    return [attempts.indexOf(attempt), options.commit];
  };
  const closing = { before: new Date('2027-03-30T21:59:59.999Z') };
  expect(chosen('attempt: first')).toEqual([0, closing]);
  expect(chosen('attempt: last-on-time')).toEqual([1, closing]);
  expect(chosen('commit: last-on-time')).toEqual([2, { before: new Date('2027-03-27T22:59:59.999Z') }]);
  expect(chosen('revision: v1', Date.parse('2027-04-01T10:00Z'))).toEqual([
    3,
    { revision: 'v1', until: new Date('2027-04-04T10:00Z') },
  ]);
});

test('an attempt that Canvas marks as late is not the last one on time, unless the student has an extension', () => {
  const attempts = [attemptAt(undefined, false), attemptAt(undefined, true)];
  const onTime = assignmentWith(...DUE, 'attempt: last-on-time');
  expect(countingWork(onTime, attempts, {}).attempt).toBe(attempts[0]);
  expect(countingWork(onTime, attempts, { extension: Date.parse('2027-04-01T10:00Z') }).attempt).toBe(attempts[1]);
});

test('the stated time of a resubmission after the last day leaves the timely attempt in place, and on time', () => {
  const attempts = [attemptAt(undefined, false), attemptAt(undefined, true)];
  const outcome = (time: string): unknown[] => {
    const { attempt, settings } = countingWork(assignment, attempts, { submitted: Date.parse(time) });
    return [attempts.indexOf(attempt), latenessOf(assignment, { attempt }, settings).daysLate];
  };
  expect(outcome('2027-04-20T10:00Z')).toEqual([0, 0]);
  expect(outcome('2027-03-29T10:00Z')).toEqual([1, 2]);
});

test('a replacement for a student who has handed in nothing is reported', () => {
  const rows = [{ key: 'ada', identities: [], isMissing: true }];
  expect(matchSettings(assignmentWith(...DUE, 'students: { ada: { use: a } }'), rows).problems).toHaveLength(1);
});

test('an entry of students names one row, or is reported', () => {
  const rows = [
    {
      key: 'team',
      identities: [
        { name: 'Ada', email: 'ada@example.edu' },
        { name: 'Bob', id: '007' },
      ],
    },
    { key: 'ada-2', identities: [{ name: 'Ada' }] },
  ];
  const match = (...entries: string[]) =>
    matchSettings(assignmentWith(...DUE, 'students:', ...entries.map((entry) => `  ${entry}`)), rows);
  expect(match('ADA@example.edu: { extension: 1 day }', '007: { extension: 2 days }', 'eve: { use: a }')).toEqual({
    settings: [{ extension: Date.parse('2027-03-29T21:59:59.999Z') }, {}],
    problems: [{ subject: 'course.yml:9: eve', reason: expect.stringContaining('No student') as string }],
  });
  expect(() => match('Ada: { use: a }')).toThrow('course.yml:7: Ada: this names several rows: team, ada-2');
  expect(() => match('team: { use: a }', 'Bob: { use: b }')).toThrow('course.yml:8: use: course.yml:7 has another');
});

test("a student's settings choose an earlier attempt by one of its files, or a branch", () => {
  const attempts = ['kv.zip', 'report.pdf'].map((name) => ({
    ...attemptAt(),
    items: [{ kind: 'path' as const, path: name, name, source: `download/ada_${name}` }],
  }));
  for (const use of ['kv.zip', 'download/ada_kv.zip/labs'])
    expect(countingWork(assignment, attempts, { use }).attempt).toBe(attempts[0]);
  expect(countingWork(assignment, attempts, { revision: 'final' }).options.commit).toMatchObject({ revision: 'final' });
});
