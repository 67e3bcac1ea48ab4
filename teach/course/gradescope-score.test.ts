/** Goal: the course file takes effect in results.json. Method: one grade, with Gradescope's documented metadata. */
import { gradescopePolicy } from './gradescope-policy';
import { scoredGrade } from './gradescope-score';
import { DUE, LATE, assignmentWith } from './testing/sample-assignment';

const extension = 'students: { Ada@example.edu: { extension: 2 days } }';
const policy = gradescopePolicy(assignmentWith('parts: { lab1: 20, lab2b: 5 }', DUE[1]!, LATE, extension));
const tests = [
  { number: 'lab1.1', score: 75, max_score: 75 },
  { number: 'lab1.2', score: 0, max_score: 25 },
  { number: 'lab2b.1', score: 30, max_score: 30 },
];
const of = (...emails: string[]) => ({
  created_at: '2027-03-30T03:00:00.365935-07:00',
  users: emails.map((email) => ({ email })),
});

test('tests have weighted points, and the total has the penalty and its explanation', () => {
  const grade = scoredGrade({ tests }, policy, of('bob@example.edu'));
  expect(grade).toMatchObject({ score: 16, tests: [{ score: 15 }, { score: 0, max_score: 5 }, { score: 5 }] });
  expect(grade.output).toMatch(/Score: 16 of 25\.\n.*3 started days after the deadline.*Penalty: 20%/);
});

test('an extension applies to the group of its student, and the archive does not name the student', () => {
  expect(scoredGrade({ tests }, policy, of('bob@example.edu', 'ada@example.edu')).score).toBe(20);
  expect(JSON.stringify(policy)).not.toMatch(/example/i);
});

describe("Gradescope's own dates", () => {
  const due = (day: number) => ({ due_date: `2027-03-${day}T03:00:00.000000-07:00` });
  /** The hand-in is 0.4 s after the due date of March 30. */
  const gradeWith = (common: number, ...own: number[]) =>
    scoredGrade({ tests }, policy, {
      ...of(),
      assignment: due(common),
      users: own.map((day) => ({ assignment: due(day) })),
    });

  test("a student's later due date is an extension for their group, and includes its whole minute", () => {
    expect(gradeWith(27, 27, 30).score).toBe(20);
  });

  test('the due date of the class does not replace that of the course file, and the result names both', () => {
    expect(gradeWith(31, 31)).toMatchObject({
      score: 16,
      output: expect.stringContaining('another due date, 2027-03-31'),
    });
  });

  test('an upload that is on time for Gradescope, but would score 0, fails the autograder', () => {
    const assignment = { due_date: '2027-04-10T03:00:00.000000-07:00' };
    const onTime = '2027-04-09T03:00:00.000000-07:00';
    const accepted = { submission_time: '2027-03-20T03:00:00.000000-07:00', score: 3 };
    const message = 'Gradescope shows it as on time for the due date 2027-04-10';
    for (const metadata of [
      { created_at: onTime },
      { created_at: onTime, previous_submissions: [accepted] },
      { created_at: '2027-04-11T03:00:00.000000-07:00', previous_submissions: [{ submission_time: onTime, score: 0 }] },
    ])
      expect(() => scoredGrade({ tests }, policy, { ...metadata, assignment })).toThrow(message);
  });

  test('a due date before the deadline of the course file takes no time away', () => {
    expect(gradeWith(10, 11).score).toBe(16);
  });
});

describe('an upload after the last late day', () => {
  const upload = (day: string, score: number | string | null, hasFailed = false) => ({
    submission_time: `2027-${day}T03:00:00.087023-07:00`,
    score,
    autograder_error: hasFailed,
  });
  const after = (...previous: ReturnType<typeof upload>[]) => ({
    created_at: '2027-04-09T03:00:00.365935-07:00',
    previous_submissions: previous,
  });

  test.each([
    ['that of the upload on time', 18.5, [upload('03-20', 18.5)]],
    ['a score that is given as a text', 18, [upload('03-20', '18.0')]],
    ['that of the last accepted upload, in any order', 16, [upload('03-30', 16), upload('03-20', 5)]],
    ['the score after a 0 for another upload that was too late', 18, [upload('03-20', 18), upload('04-08', 0)]],
    ['the score after a failure that did not matter', 18, [upload('03-19', null, true), upload('03-20', 18)]],
    ['0 if no upload was accepted', 0, [upload('04-08', 0)]],
    ['0 if it is the first', 0, []],
  ])('keeps %s', (_, score, previous) => {
    expect(scoredGrade({ tests }, policy, after(...previous)).score).toBe(score);
  });

  test('keeps the score even if it cannot be read, and tells the student which upload counts', () => {
    const grade = scoredGrade({ score: 0, output: 'Not graded.' }, policy, after(upload('03-20', 18)));
    expect(grade).toMatchObject({ score: 18, output: expect.stringMatching(/upload of 2027-03-20[^]*Not graded/) });
  });

  test('does not reveal the score of hidden tests', () => {
    const grade = scoredGrade({ score: 0 }, { ...policy, hasHiddenTests: true }, after(upload('03-20', 18.25)));
    expect(grade.tests).toMatchObject([{ visibility: 'after_published', max_score: 0 }]);
    expect(grade.output).not.toContain('18.25');
  });

  test('gets no score if the autograder has failed on the upload that counts', () => {
    const metadata = after(upload('03-19', 5), upload('03-20', 0, true));
    expect(() => scoredGrade({ tests }, policy, metadata)).toThrow('2027-03-20');
  });

  test('counts itself if an extension accepts it', () => {
    const users = [{ assignment: { due_date: '2027-04-10T03:00:00.000000-07:00' } }];
    expect(scoredGrade({ tests }, policy, { ...after(upload('03-20', 25)), users }).score).toBe(20);
  });
});

test('the output does not reveal the results of tests that are not visible', () => {
  const hidden = tests.map((each) => ({ ...each, visibility: 'after_published' }));
  expect(scoredGrade({ tests: hidden }, policy, of('bob@example.edu')).output).not.toMatch(/score/i);
});

test('the grace period and the limit of the penalty apply on Gradescope', () => {
  const scoreWith = (late: string): unknown =>
    scoredGrade({ tests }, gradescopePolicy(assignmentWith(...DUE, `late: { ${late} }`)), of()).score;
  expect(['grace: 72 hours', 'penalty: 50%, max-penalty: 60%, last-day: 5'].map(scoreWith)).toEqual([15, 6]);
});

test('without the time of the submission there is no grade', () => {
  expect(() => scoredGrade({ tests }, policy, {})).toThrow('created_at');
});

test('settings that cannot take effect on Gradescope are refused', () => {
  expect(() => gradescopePolicy(assignmentWith(...DUE, 'attempt: first'))).toThrow('the key attempt cannot');
  for (const [key, line] of Object.entries({ drop: 'drop: lab1/a', add: 'students: { a: { add: 1, reason: x } }' }))
    expect(() => gradescopePolicy(assignmentWith(...DUE, line))).toThrow(`the key ${key} cannot`);
  const withBudget = assignmentWith(...DUE, LATE);
  const late = { ...withBudget.late, budget: { unit: 'day' as const } };
  expect(() => gradescopePolicy({ ...withBudget, late })).toThrow('the key late-budget cannot');
  expect(() => gradescopePolicy(assignmentWith(...DUE, 'students: { ada: { extension: 1 day } }'))).toThrow(':6: ada:');
});
