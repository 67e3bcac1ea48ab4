/**
 * Goal: every graded test fails on the stubs and passes on the reference, and a grade is a function of the code and the
 * seeds. Method: grade the stubs and the reference; then grade one seed of each simulation again, alone in a new
 * worker. `optional-labs.grader.test.ts` grades the reference of the optional labs.
 */
import { join } from 'node:path';

import { CATALOGUE } from '#grader/catalogue/catalogue';
import { EDITION } from '#grader/catalogue/course';
import { temporarySecondSolution } from '#grader/mutants/testing/second-solution';
import { PROJECT_ROOT } from '#grader/root';
import { makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { runTests } from '#grader/run/run-tests';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { COURSE_PARTS, PARTS, PART_FOLDERS, countedAs } from '#kit/parts';

import { productionFailure } from './production-oracle';
import { describeReference } from './reference-checks';

// A second worker would only repeat the warm-up, because other test files keep the other cores busy.
const pool = makePool(1);
afterAll(() => pool.close());

test.each(PART_FOLDERS)(
  'every graded test of %s fails on the stubs, and names the stub that it called',
  async (folder) => {
    const assumed = PARTS.slice(
      0,
      PARTS.findIndex((part) => part.folder === folder),
    ).map(({ name }) => name);
    const folders = foldersFor(findSolution(join(PROJECT_ROOT, 'labs'), EDITION), EDITION.parts, new Set(assumed));
    const runs = await runTests(pool, folders, select({ parts: [folder] }, EDITION).tests, {
      course: EDITION,
      confirm: false,
    });
    const failures = runs.map(({ test: { id }, smallestFailure }) => ({
      id,
      property: smallestFailure?.failure.property,
      namesStub: smallestFailure?.failure.message.includes(`${folder}: `),
    }));
    expect(failures).toEqual(runs.map(({ test: { id } }) => ({ id, property: 'not implemented', namesStub: true })));
    expect(runs.length).toBeGreaterThan(0);
  },
);

describeReference(COURSE_PARTS, pool, {
  'lab2aa/explored-elections': [130_432, 180_136],
  'lab2ab/explored-replication': [148_209, 113_815, 181_990],
  // The first four numbers are for runs without disturbances, the last four for runs with all of them. Each group has
  // four scenarios: transfers, write skew, reads during writes, and scans during deletes.
  'lab4c/explored': [307, 122, 127, 99, 17_459, 2_941, 3_849, 2_910],
});

test('the points of a lab, and of each part of an optional lab, add up to 100', () => {
  for (const total of new Set(PARTS.map(countedAs))) {
    const parts = PARTS.filter((part) => countedAs(part) === total).map((part) => part.name);
    const points = CATALOGUE.filter((graded) => parts.includes(graded.part)).reduce(
      (sum, graded) => sum + graded.points,
      0,
    );
    expect([total, points]).toEqual([total, 100]);
  }
});

const SECOND_SOLUTION = temporarySecondSolution();

test('the second solution passes a seed of production/everything', async () => {
  expect(await productionFailure(pool, SECOND_SOLUTION, { firstSeed: 1, seeds: 1 })).toBeUndefined();
});
