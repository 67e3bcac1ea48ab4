import { PARTS, type Part, TYPEKV_PARTS } from '#kit/parts';

import { runsUngradedTests } from './extra-tests';

/**
 * A named list of tests, with a folder in `grader/suites/`, a folder in `grader/zoo/`, and a page. Each part of the
 * course has a suite of the same name. Other suites, such as `production`, have no code in `labs/` and no score: they
 * only pass or fail.
 */
export interface Suite extends Part {
  /** The parts of a solution that the tests load. Set only for a suite that is not a part of the course. */
  readonly loads?: LoadedParts;
}

export interface LoadedParts {
  /** The parts that a solution must have. */
  readonly required: readonly Part[];
  /** Groups of folders. A group is loaded if the solution has all its folders without stubs. */
  readonly optional: readonly (readonly string[])[];
}

/** Simulates the whole system as `typekv cluster` runs it. */
const PRODUCTION: Suite = {
  name: 'production',
  lab: 'production',
  folder: 'production',
  title: 'The production suite',
  page: 'production-suite',
  optional: true,
  loads: {
    required: TYPEKV_PARTS.filter(({ optional }) => optional !== true),
    optional: [['lab5a'], ['lab5b'], ['lab5c'], ['lab6a', 'lab6b'], ['lab6c']],
  },
};

/** The suites that come with TypeKV: those of the parts, in the order of the course, and then the others. */
export const SUITES: readonly Suite[] = [...TYPEKV_PARTS, PRODUCTION];

/** Like `SUITES`, with the instructor's own labs. */
export function courseSuites(): readonly Suite[] {
  return [...PARTS, PRODUCTION];
}

/** @param testId for example `lab1/delete` */
export function suiteOfTest(testId: string): Suite | undefined {
  return courseSuites().find(({ name }) => testId.startsWith(`${name}/`));
}

/** Whether the tests of a suite have no score: it is not a part of the course, or a student's own tests run. */
export function isWithoutPoints(name: string): boolean {
  return runsUngradedTests() || SUITES.some((suite) => suite.name === name && suite.loads !== undefined);
}
