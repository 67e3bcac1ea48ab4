import { matchSettings } from '#teach/course/match-settings';
import { parseCourse } from '#teach/course/read-course';

import { type RowRules, differentRules, rowRules } from './row-rules';

const COURSE = `timezone: Europe/Berlin
late-budget: 3 days
assignments:
  store:
    parts: { lab1: 20 }
    deadline: 2027-03-12 23:59
    undated: on-time
    attempt: first
    revision: final
    drop: [lab1/delete]
    late: { grace: 15 minutes, free-days: 1, penalty: 10%, max-penalty: 30%, last-day: 4, max-budget: 2 days }
    students:
      ada: { extension: 2 days, submitted: 2027-03-13 10:00, revision: mine, score: 5, add: 1, reason: Why }
`;

function read(text: string): RowRules {
  const assignment = parseCourse(text, 'course.yml')[0]!;
  const [row] = matchSettings(assignment, [{ key: 'ada', identities: [] }]).settings;
  return rowRules(assignment, row);
}

test.each([
  ['assignment', 'store:', 'other:'],
  ['parts', 'lab1: 20', 'lab1: 21'],
  ['undated', 'undated: on-time', ''],
  ['attempt', 'attempt: first', 'attempt: best'],
  ['revision', 'revision: final', 'revision: other'],
  ['drop', 'lab1/delete', 'lab1/scan-bounds'],
  ['late', 'penalty: 10%', 'penalty: 11%'],
  ['late', 'max-budget: 2', 'max-budget: 1'],
  ['students', 'extension: 2', 'extension: 3'],
  ['students', 'reason: Why', 'reason: Because'],
])('a change of %s from "%s" to "%s" is found', (key, from, to) => {
  expect(differentRules(read(COURSE), read(COURSE.replace(from, to)))).toEqual([key]);
});

test.each(['guesses: false', 'help: symptom-first', 'algorithm-hints: false'])('a new line "%s" is found', (line) => {
  const changed = read(`${line}\n${COURSE}`);
  expect(differentRules(read(COURSE), changed)).toEqual([line.split(':')[0]]);
});

test('a default that is written out, a key for projects and the budget of the term change no rule', () => {
  const text = `help: full\nguesses: true\nagents-file: true\n${COURSE.replace('3 days', '4 days')}`;
  expect(read(text)).toEqual(read(COURSE));
});
