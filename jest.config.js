/**
 * Five projects:
 *
 * - `unit`: tests of TypeKV itself, fast enough for every change (`npm test`). They run without jest's sandbox.
 * - `acceptance`: slower checks of TypeKV itself, in files `*.acceptance.test.ts` (`npm run test:acceptance`).
 * - `nightly`: checks that take too long for every change, or load the machine on purpose (`npm run test:nightly`).
 * - `graded`: the graded tests of the labs (`npx jest -t lab2b`).
 * - `own`: students' tests beside their files in `labs/` (`npx jest labs/lab2a`).
 *
 * jest loads every test file before it filters by name. A command line that names neither a project nor a file means
 * the graded tests, so only their file is loaded.
 */
const { existsSync } = require('node:fs');
const { availableParallelism } = require('node:os');

const words = process.argv.slice(2);
const namesProject = words.some((word) => word.startsWith('--selectProjects'));
const namesFile = words.some(
  (word) => /^--(?:testPathPatterns|runTestsByPath|findRelatedTests)|\.ts$/.test(word) || existsSync(word),
);

// The nightly tests grade a rotating sample of the variations. A test that is selected by its name runs on any day.
if (words.some((word) => /^(?:-t|--testNamePattern|--test-name-pattern)(?:=|$)/.test(word)))
  process.env.NIGHT ||= 'all';

const shared = {
  rootDir: __dirname,
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      { jsc: { parser: { syntax: 'typescript' }, target: 'es2022' }, module: { type: 'commonjs' } },
    ],
  },
  moduleFileExtensions: ['ts', 'js', 'json', 'node'],
  modulePathIgnorePatterns: ['<rootDir>/.cache/', '<rootDir>/reports/', '<rootDir>/site/', '<rootDir>/dist/'],
};

/** Imports of lab code (`#labs/…`) resolve to the reference solution. */
const withReference = {
  ...shared,
  testEnvironment: '<rootDir>/tools/jest/environment.js',
  testEnvironmentOptions: { customExportConditions: ['node', 'require', 'default', 'reference'] },
};

const unit = {
  ...shared,
  displayName: 'unit',
  runner: 'jest-light-runner/child-process',
  setupFiles: ['<rootDir>/tools/jest/unit-setup.js'],
  // Only `--onlyChanged` and `--watch` read this, to find the tests of a file.
  moduleNameMapper: { '^#(?:labs/|(?=lab))(.*)$': '<rootDir>/reference/$1' },
  testMatch: ['<rootDir>/**/*.test.ts'],
  testPathIgnorePatterns: ['/node_modules/', '<rootDir>/labs/', '\\.(?:graded|acceptance|nightly)\\.test\\.ts$'],
};

const acceptance = { ...withReference, displayName: 'acceptance', testMatch: ['<rootDir>/**/*.acceptance.test.ts'] };
const nightly = { ...withReference, displayName: 'nightly', testMatch: ['<rootDir>/**/*.nightly.test.ts'] };

/** The project for students' own tests, as in a project of their own. Imports of lab code resolve to `labs/`. */
const own = {
  ...shared,
  ...require('./harness/typescript/jest-preset.js'),
  displayName: 'own',
};

const graded = {
  ...shared,
  displayName: 'graded',
  testEnvironment: 'node',
  testMatch: ['<rootDir>/grader/**/*.graded.test.ts'],
};

// jest treats all words after --selectProjects as project names, and silently ignores unknown ones. A file name in that
// position would be ignored and every test would run, so reject it.
const afterOption = words.slice(words.findIndex((word) => word.startsWith('--selectProjects')) + 1);
const named = namesProject
  ? afterOption.slice(0, (afterOption.findIndex((word) => word.startsWith('-')) + 1 || Infinity) - 1)
  : [];
const noProject = named.find(
  (word) => ![unit, acceptance, nightly, graded, own].some(({ displayName }) => displayName === word),
);
if (noProject !== undefined)
  throw new Error(
    `${noProject} is not a project of jest. For some files of a project: --testPathPatterns=${noProject}`,
  );

// The test timeout in milliseconds. It is far longer than any test takes, so that a busy machine does not fail a test.
// The unit tests have their own, in tools/jest/load-unit-test.js.
const testTimeout = 300_000;

// Acceptance tests get more workers than there are cores, because many of them mostly wait for other processes.
// Nightly test files run one after another, because one of them loads the machine and others need an idle one.
const selects = (project) => words.some((word) => word.endsWith(`=${project}`));
const maxWorkers = selects('nightly') ? 1 : Math.ceil(availableParallelism() * (selects('acceptance') ? 1.5 : 1));

module.exports = {
  testTimeout,
  maxWorkers,
  // On a busy machine, a worker needs more than the default of 500 ms to exit, and jest would report a leak.
  workerGracefulExitTimeout: 5_000,
  globalTeardown: './tools/jest/exit-after-run.js',
  testSequencer: './tools/jest/slow-first.js',
  projects: namesProject || namesFile ? [unit, acceptance, nightly, graded, own] : [graded],
};
