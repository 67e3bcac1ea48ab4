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

  test('a due date before the deadline of the course file takes no time away', () => {
    expect(gradeWith(10, 11).score).toBe(16);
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
