/**
 * Goal: copies of the models of the graded tests are listed, and honest solutions are not.
 * Method: compare the real tests with such copies, and with all correct solutions that TypeKV has.
 */
import { resolve } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { temporarySecondSolution } from '#grader/mutants/testing/second-solution';
import { PROJECT_ROOT } from '#grader/root';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { PARTS } from '#kit/parts';

import { EDITION_TESTS, findSimilar } from './find-similar';
import { readCode, readGivenCode, readTestCode } from './read-code';

const parts = PARTS.map(({ name }) => name);
const tests = readTestCode(parts);

const HONEST = ['reference', temporarySecondSolution(), RELEASED_FILES.of('second').restoreForTests()];
const MODELS = [
  'grader/parts/lab3c/tests/move-checks.ts',
  'grader/parts/scenarios/transactions/request-rules.ts',
  'grader/parts/scenarios/transactions/write-rules.ts',
  'grader/parts/lab4b/contracts/prewrite.ts',
];

test('only the solutions that contain a model or a contract are listed', () => {
  const honest = HONEST.map((folder) => [folder, readCode(resolve(PROJECT_ROOT, folder), parts, EDITION)] as const);
  const copies = MODELS.map((file) => [file, new Map([['copy.ts', tests.get(file)!]])] as const);
  const pairs = findSimilar({ submissions: new Map([...honest, ...copies]), given: readGivenCode(), tests });
  const listed = pairs.filter(({ right }) => right === EDITION_TESTS).map(({ left }) => left);
  expect(listed.sort()).toEqual(MODELS.toSorted());
});
