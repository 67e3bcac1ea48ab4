/** Goal: the course file alone decides how an assignment is graded. Method: small files, with and without options. */
import type { Assignment } from './course';
import { optionsToGrade, partsToGrade } from './course-options';
import { parseCourse } from './read-course';
import { assignmentWith } from './testing/sample-assignment';

function courseWith(top: string, ...assignments: string[]): readonly Assignment[] {
  const lines = assignments.map((keys, i) => `  a${i}: { ${keys} }`);
  return parseCourse(['timezone: UTC', top, 'assignments:', ...lines].join('\n'), 'course.yml');
}

const LAB2A = 'lab2aa,lab2ab,lab2ac';

test("an assignment's own keys replace those of the course", () => {
  const all = courseWith('seeds: 5\nseed-base: 500000', 'parts: lab1', 'parts: lab2b, seeds: 2, assume: [lab2a]');
  expect(all.map((each) => optionsToGrade(each, {}))).toEqual([
    { seeds: 5, seedBase: 500_000 },
    { seeds: 2, seedBase: 500_000, assume: LAB2A },
  ]);
});

test("the course's assume applies only to the assignments that build on these parts", () => {
  const all = courseWith('assume: [lab2a]', 'parts: lab1', 'parts: lab2ab', 'parts: lab2b', 'parts: lab2c, assume: []');
  expect(all.map((each) => optionsToGrade(each, {}).assume)).toEqual([undefined, undefined, LAB2A, undefined]);
});

test('the settings missing and fetched are accepted, and a warning names each', () => {
  const warnings: string[] = [];
  const text = 'timezone: UTC\nmissing: 0\nassignments:\n  a: { parts: lab1, missing: gap, fetched: 2027-03-05 09:00 }';
  parseCourse(text, 'course.yml', (warning) => warnings.push(warning));
  expect(warnings.map((warning) => warning.split('. ')[0])).toEqual(
    ['2: missing', '4: missing', '4: fetched'].map((place) => `course.yml:${place}: this setting has no effect`),
  );
});

test.each([
  ['seeds: 0', 'parts: lab1', "course.yml:2: seeds: expected a whole number above 0, found '0'"],
  ['seed-base: 500,000', 'parts: lab1', 'course.yml:2: seed-base: expected a whole number such as 500000'],
  ['assume: [lab2a]', 'parts: lab1', 'course.yml:2: assume: no assignment builds on these parts'],
  ['', 'parts: lab1, confirm-missing: {}', 'course.yml:4: confirm-missing: this has no effect without a deadline'],
  ['', 'parts: lab1, deadline: 2026-03-01 23:59, confirm-missing: { ada: 0 }', "'ada' is not a valid date and time"],
  ['', 'parts: lab2b, assume: lab2aa', 'assume: lab2aa shares its folder with other parts. Write lab2a.'],
  ['', 'parts: lab2ab, assume: lab2a', 'assume: the assignment grades code in lab2a'],
  ['', 'parts: lab2b, assume: lab9', "assume: unknown part 'lab9'"],
])("'%s' above '%s' is refused with its line", (top, keys, message) => {
  expect(() => courseWith(top, keys)).toThrow(message);
});

test('an option can repeat the file or add to it, but not contradict it', () => {
  const assignment = assignmentWith('parts: lab2b', 'assume: [lab2a]', 'seeds: 5');
  const given = { assume: 'lab2a', seeds: 5, seedBase: 7 };
  expect(optionsToGrade(assignment, given)).toEqual({ ...given, assume: LAB2A });
  expect(() => optionsToGrade(assignment, { seeds: 6 })).toThrow("--seeds 6 contradicts 'seeds: 5' at course.yml:6");
  expect(() => optionsToGrade(assignment, { assume: 'lab1' })).toThrow("--assume lab1 contradicts 'assume: [lab2aa,");
});

test('the refusal of --test names drop', () => {
  expect(() => partsToGrade(assignmentWith('parts: lab1'), { parts: [], test: 'put' })).toThrow("under 'drop'");
});
