/** A student's own tests. They have no points, and their file may use `describe`, because jest loads it too. */
import { posix } from 'node:path';

import type { GradedTest } from '#grader/catalogue/graded-test';
import { UsageError } from '#grader/usage-error';

import { misuse } from './arguments';
import { declaredSoFar } from './declare-test';

/** As in jest, the full title of a test begins with the names of the blocks around it. */
function describe(name: string, declare: () => void): void {
  const before = declaredSoFar().length;
  declare();
  for (const { test } of declaredSoFar().slice(before)) Object.assign(test, { title: `${name} ${test.title}` });
}

function unavailable(name: string, advice: string): () => never {
  return () => {
    throw misuse(`a file with tests of typekv/lab cannot use ${name} of jest. ${advice}`);
  };
}

const INSTEAD_OF_TEST = "Import test from 'typekv/lab', and move tests without a simulation to another file";
const INSTEAD_OF_HOOK = 'Each run has a new world, so call a function of your own in the test';

/** Defines the global names of jest in this process. */
export function defineJestGlobals(): void {
  const hooks = ['beforeAll', 'beforeEach', 'afterEach', 'afterAll'];
  Object.assign(globalThis, Object.fromEntries(hooks.map((name) => [name, unavailable(name, INSTEAD_OF_HOOK)])), {
    describe: Object.assign(describe, {
      skip: () => undefined,
      only: unavailable('describe.only', 'Select tests with the option -t of jest'),
      each: unavailable('describe.each', 'Write a loop'),
    }),
    it: unavailable('it', INSTEAD_OF_TEST),
    test: unavailable('the global test', INSTEAD_OF_TEST),
    expect: unavailable('expect', "Import check from 'typekv/lab'"),
  });
}

/**
 * Sets the points of a file's tests to 0. It also puts the file's name and a dot before each name, as in
 * `lab2b/partition.lost-write`. No graded test has a dot in its id, so reports and remembered results never mix.
 */
export function makeUngraded(path: string, tests: readonly GradedTest[]): void {
  const file = posix.basename(path).replace(/(?:\.test|\.spec)?\.ts$/, '');
  const ids = tests.map(({ id }) => id);
  tests.forEach((test, i) => {
    if (test.points > 1 || test.gate === true)
      throw new UsageError(`${path}: your own tests are not graded, so leave out the options points and gate.`);
    // Titles in different blocks, and long titles, can give the same id.
    const earlier = ids.slice(0, i).filter((id) => id === ids[i]).length;
    const words = [file, ids[i]!.slice(test.part.length + 1), ...(earlier === 0 ? [] : [String(earlier + 1)])];
    Object.assign(test, { id: `${test.part}/${words.map((word) => word.replace(/\W/g, '-')).join('.')}`, points: 0 });
  });
}
