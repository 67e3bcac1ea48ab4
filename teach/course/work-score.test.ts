/** Goal: the rules of real courses give the scores that their authors mean. Method: times at the edges of each rule. */
import { parseCourse } from './read-course';
import { latenessAt } from './score';
import { DUE, assignmentWith } from './testing/sample-assignment';
import { checkedMaximum, timingOf, workScore } from './work-score';

function lateness(budget: string, late: string, minutes: number, budgetLeft: number): unknown[] {
  const assignment = `{ parts: lab1, deadline: 2027-03-01 23:59, late: { ${late} } }`;
  const text = `timezone: UTC\n${budget}\nassignments: { a: ${assignment} }`;
  const time = Date.parse('2027-03-01T23:59:59.999Z') + minutes * 60_000;
  const { penaltyPercent, spent = 0 } = latenessAt(parseCourse(text, 'c')[0]!, { time, event: '', budgetLeft });
  return [penaltyPercent, spent];
}

const [HOUR, DAY] = [60, 1_440];
const TEN = 'penalty: 10%, last-day: 9';

test.each([
  ['', 'grace: 15 minutes', 15, 0, [0, 0]],
  ['', 'grace: 15 minutes', 16, 0, [100, 0]],
  ['', `grace: 1 hour, ${TEN}`, DAY + HOUR, 0, [10, 0]],
  ['', `max-penalty: 50%, ${TEN}`, 9 * DAY, 0, [50, 0]],
  ['', `max-penalty: 50%, ${TEN}`, 9 * DAY + 1, 0, [100, 0]],
  ['late-budget: 72 hours', TEN, HOUR + 1, 72, [0, 2]],
  ['late-budget: 72 hours', TEN, 29 * HOUR, 5, [10, 5]],
  ['late-budget: 72 hours', TEN, 29 * HOUR + 1, 5, [20, 5]],
  ['late-budget: 72 hours', `max-budget: 1 day, ${TEN}`, 25 * HOUR, 72, [10, 24]],
  ['late-budget: 5 days', `max-budget: 2 days, ${TEN}`, 3 * DAY, 5, [10, 2]],
  ['late-budget: 5 days', `free-days: 1, ${TEN}`, 3 * DAY, 1, [10, 1]],
  ['late-budget: 5 days', 'penalty: 100%, last-day: 9', 3 * DAY, 2, [100, 0]],
])("'%s' with '%s': %i minutes late with %i left give [penalty, spent] = %j", (budget, late, minutes, left, result) => {
  expect(lateness(budget, late, minutes, left)).toEqual(result);
});

const tests = [
  { id: 'lab1/gate', points: 10, gate: true as const },
  { id: 'lab1/a', points: 10 },
  { id: 'lab1/b', points: 30 },
].map((test) => ({ ...test, part: 'lab1', name: '', references: '' }));

test('a dropped test leaves its weight to the others, or lowers the maximum; a dropped gate withholds nothing', () => {
  const scoreWith = (...lines: string[]): unknown[] => {
    const assignment = assignmentWith(...lines);
    const timing = timingOf(assignment, { attempt: { items: [], source: '' } }, {});
    return [workScore(assignment, tests, ['lab1/a'], timing).score, checkedMaximum(assignment, tests)];
  };
  expect(scoreWith(DUE[0]!)).toEqual([0, 20]);
  expect(scoreWith(DUE[0]!, 'drop: lab1/gate')).toEqual([5, 20]);
  expect(scoreWith('parts: lab1', 'drop: lab1/gate')).toEqual([10, 40]);
});

test.each([
  ['drop: lab1/gat', "course.yml:5: drop: store has no test 'lab1/gat'. Did you mean lab1/gate?"],
  ['drop: [lab1/gate, lab1/a, lab1/b]', 'no points of lab1 are left'],
  ['students: { ada: { score: 180, reason: x } }', 'course.yml:5: ada: 180 is more than the highest score, 20'],
])('%s is refused', (line, message) => {
  expect(() => checkedMaximum(assignmentWith(DUE[0]!, line), tests)).toThrow(message);
});
