/** Goal: a remembered result is the result that the test would have now. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { assert, constantFrom, property, array, record } from 'fast-check';

import { EDITION } from '#grader/catalogue/course';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import { PARTS } from '#kit/parts';

import { RememberedResults } from './remembered-results';
import {
  GIVEN_FILES,
  type InventedCourse,
  OTHER_FILES,
  SOLUTION_FILES,
  inventCourse,
  planOf,
  resultOf,
} from './testing/invented-course';

let course: InventedCourse;
beforeEach(() => {
  course = inventCourse();
  delete process.env['CI'];
});
afterEach(() => course.discard());

const remembered = (): RememberedResults =>
  new RememberedResults(course.solution, course.folders, EDITION, course.root);
const plan = planOf('lab1');

function saveAll(...results: readonly TestResult[]): void {
  remembered().save([plan], results);
}

test('a result is remembered until a file is edited, and again when the edit is undone', () => {
  saveAll(resultOf(plan, 'pass'));
  expect(remembered().passed(plan)).toMatchObject({ verdict: 'pass', cpuSeconds: 0 });
  course.write('labs/lab1/raw-api.ts', 'edited');
  expect(remembered().of(plan)).toBeUndefined();
  saveAll(resultOf(plan, 'violation'));
  course.write('labs/lab1/raw-api.ts', '// labs/lab1/raw-api.ts\n');
  expect(remembered().of(plan)?.verdict).toBe('pass');
});

test('a pass is remembered through ten other edits, whether the test passed with them or not', () => {
  saveAll(resultOf(plan, 'pass'));
  for (let edit = 1; edit <= 10; edit++) {
    course.write('labs/lab1/raw-api.ts', `edit ${edit}`);
    saveAll(resultOf(plan, edit % 2 === 0 ? 'pass' : 'violation'));
  }
  course.write('labs/lab1/raw-api.ts', '// labs/lab1/raw-api.ts\n');
  expect(remembered().passed(plan)?.verdict).toBe('pass');
});

test('after an edit of TypeKV, a pass does not count', () => {
  saveAll(resultOf(plan, 'pass'));
  course.write('cluster/store/store.ts', 'edited');
  expect(remembered().of(plan)).toBeUndefined();
});

test('a failure is remembered, but not for a grade', () => {
  saveAll(resultOf(plan, 'violation'));
  expect([remembered().of(plan)?.verdict, remembered().passed(plan)]).toEqual(['violation', undefined]);
});

test('a result that depends on more than the code is not remembered', () => {
  saveAll(resultOf(plan, 'unknown'));
  saveAll(resultOf(plan, 'crash', 'cpu time'));
  expect(remembered().of(plan)).toBeUndefined();
});

test('if a file is saved during a grade, nothing is remembered, also if the text is the same again', () => {
  const during = remembered();
  course.write('labs/lab1/raw-api.ts', 'edited');
  course.write('labs/lab1/raw-api.ts', '// labs/lab1/raw-api.ts\n');
  during.save([plan], [resultOf(plan, 'pass')]);
  expect(remembered().of(plan)).toBeUndefined();
});

test('a type check without errors is remembered until a file changes that it may read', () => {
  const parts = PARTS.slice(0, 1);
  remembered().save([], [], parts);
  expect([remembered().hasNoTypeErrors(parts), remembered().hasNoTypeErrors(PARTS.slice(1, 2))]).toEqual([true, false]);
  course.write('labs/lab2b/apply.ts', 'edited');
  expect(remembered().hasNoTypeErrors(parts)).toBe(false);
});

test('continuous integration remembers nothing', () => {
  saveAll(resultOf(plan, 'pass'));
  process.env['CI'] = 'true';
  expect(remembered().of(plan)).toBeUndefined();
});

/** A fake test run, whose verdict is a function of all files that a test of the part can load. */
function run({ test }: PlannedTest): TestResult {
  const loaded = SOLUTION_FILES.filter((file) => !file.includes('.test.') && file.slice(0, 5) <= test.part.slice(0, 5));
  const texts = [...GIVEN_FILES, ...loaded.map((file) => `labs/${file}`)].map((file) =>
    readFileSync(join(course.root, file), 'utf8'),
  );
  const hash = createHash('sha256').update(texts.join('\0')).digest();
  return { ...resultOf(planOf(test.part), hash[0]! % 4 > 0 ? 'pass' : 'violation'), traceHash: hash.toString('hex') };
}

test('after any edits, a grade with remembered results equals a fresh one', async () => {
  const plans = ['lab1', 'lab2aa', 'lab2b'].map((part) => planOf(part));
  const file = constantFrom(...GIVEN_FILES, ...OTHER_FILES, ...SOLUTION_FILES.map((name) => `labs/${name}`));
  const edits = array(record({ file, text: constantFrom('one', 'two') }), { minLength: 1, maxLength: 12 });
  const { imports } = JSON.parse(readFileSync(join(course.root, 'package.json'), 'utf8')) as { imports: object };
  let used = 0;
  const check = property(edits, (list) => {
    for (const edit of list) {
      // The text is valid as package.json, too.
      course.write(edit.file, JSON.stringify({ imports, text: edit.text }));
      const memory = remembered();
      const fresh = plans.map(run);
      const known = plans.map((planned) => memory.passed(planned));
      used += known.filter((result) => result !== undefined).length;
      expect(known.map((result, i) => result?.traceHash ?? fresh[i]!.traceHash)).toEqual(
        fresh.map(({ traceHash }) => traceHash),
      );
      memory.save(plans, fresh);
    }
  });
  await assert(check, { numRuns: 40, seed: 1 });
  expect(used).toBeGreaterThan(50);
});

test('an edit of a helper outdates the results of the parts that import it, and no others', () => {
  const later = planOf('lab2b');
  course.write('labs/lab2b/apply.ts', "import '#labs/util';");
  course.write('labs/util.ts', "import './shared/keys';");
  course.write('labs/shared/keys.ts', '');
  remembered().save([plan, later], [resultOf(plan, 'pass'), resultOf(later, 'pass')]);
  expect(remembered().of(later)).toBeDefined();
  course.write('labs/shared/keys.ts', 'edited');
  expect([remembered().of(plan)?.verdict, remembered().of(later)]).toEqual(['pass', undefined]);
});
