/**
 * Goal: a student can earn every point of the course in an installed edition. Method: grade the second solution there,
 * with one seed. `edition.acceptance.test.ts` checks the rest of the edition.
 */
import type { GradeResults } from '#grader/run/results';
import { LABS } from '#kit/parts';

import { STUDENT, copySolution, installEdition, removeEdition } from './testing/installed-edition';

jest.setTimeout(1_800_000);

const { project } = STUDENT;

beforeAll(installEdition);
beforeAll(copySolution);
afterAll(removeEdition);

test('all parts in one command earn all points, without a type error', async () => {
  expect(await project.output(`npx typekv grade ${LABS.join(' ')} --seed 1 --json all.json`)).not.toContain(
    'type error',
  );
  const { earned, possible, version } = JSON.parse(project.read('all.json')) as GradeResults;
  expect([earned, possible, `${version}\n`]).toEqual([1_405, 1_405, await project.output('npx typekv --version')]);
});
