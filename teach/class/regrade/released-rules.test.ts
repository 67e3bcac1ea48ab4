/**
 * Goal: the rules of a row are compared by their meaning, also with the hashes of earlier versions. Method: the hashes
 * below are those that versions 0.3.0 to 0.5.0 have stored for the student `ada` of this course file.
 */
import { matchSettings } from '#teach/course/match-settings';
import { parseCourse } from '#teach/course/read-course';

import { releasedHashes } from './released-rules';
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
const WITH_HELP = `help: symptom-first\nalgorithm-hints: false\nguesses: true\nagents-file: true\n${COURSE}`;
const EXCUSED = COURSE.replace('score: 5, add: 1', 'excused: true');

const STORED = [
  ['0.3.0', COURSE, '354b4ddcb84a576e042bcbf8c1182e89a9f27d3a41fafc46b22538b7c30bae2a'],
  ['0.4.0', EXCUSED, 'cebd744d317319b14348287cc0eeec390c7201be1e4fae73600a42f87d2516db'],
  ['0.5.0', WITH_HELP, '0de438aa92754c8a10abad048e53308dfcccfe33a2a9db74372e7ccbde2e4e06'],
] as const;

function read(text: string): { rules: RowRules; hashes: string[] } {
  const assignment = parseCourse(text, 'course.yml')[0]!;
  const [row] = matchSettings(assignment, [{ key: 'ada', identities: [] }]).settings;
  return { rules: rowRules(assignment, row), hashes: releasedHashes(assignment, row, [undefined]) };
}

test.each(STORED)('the hash of version %s fits the unchanged file', (_, text, hash) => {
  expect(read(text).hashes).toContain(hash);
});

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
])('a change of %s from "%s" to "%s" is found, also in the rows of each version', (key, from, to) => {
  expect(differentRules(read(COURSE).rules, read(COURSE.replace(from, to)).rules)).toEqual([key]);
  for (const [, text, hash] of STORED) expect(read(text.replace(from, to)).hashes).not.toContain(hash);
});

test.each(['guesses: false', 'help: symptom-first', 'algorithm-hints: false'])('a new line "%s" is found', (line) => {
  const changed = read(`${line}\n${COURSE}`);
  expect(differentRules(read(COURSE).rules, changed.rules)).toEqual([line.split(':')[0]]);
  expect(changed.hashes).not.toContain(STORED[0][2]);
});

test('a default that is written out, a key for projects and the budget of the term change no rule', () => {
  const text = `help: full\nguesses: true\nagents-file: true\n${COURSE.replace('3 days', '4 days')}`;
  expect(read(text).rules).toEqual(read(COURSE).rules);
  expect(read(text).hashes).toContain(STORED[0][2]);
});
