/**
 * The end of a test file's name decides its project, and so the job of `.ci/run` that runs it:
 *
 * - `unit`: tests of TypeKV itself, fast enough for every change (`npm test`). The default job runs them.
 * - `acceptance`: slower checks, in files `*.acceptance.test.ts`. The default job runs them.
 * - `sandboxed`: those that mock modules, in files `*.sandboxed.test.ts`. The default job runs them.
 * - `product`, `grader`: the slower checks of these two jobs, in files `*.product.test.ts` and `*.grader.test.ts`.
 * - `nightly`: checks that take too long for every change, or load the machine on purpose (`npm run test:nightly`).
 * - `graded`: the graded tests of the labs (`npx jest -t lab2b`).
 * - `own`: students' tests beside their files in `labs/` (`npx jest labs/lab2a`).
 *
 * jest loads every test file before it filters by name. A command line that names neither a project nor a file means
 * the graded tests, so only their file is loaded.
 */
const { existsSync } = require('node:fs');
const { availableParallelism } = require('node:os');
const { sep } = require('node:path');

const { SLOW_PROJECTS } = require('./tools/jest/slow-tests.js');

const words = process.argv.slice(2);
const namesProject = words.some((word) => word.startsWith('--selectProjects'));
const namesFile = words.some(
  (word) => /^--(?:testPathPatterns|runTestsByPath|findRelatedTests)|\.ts$/.test(word) || existsSync(word),
);

// The nightly tests grade a rotating sample of the variations. A test that is selected by its name runs on any day.
if (words.some((word) => /^(?:-t|--testNamePattern|--test-name-pattern)(?:=|$)/.test(word)))
  process.env.NIGHT ||= 'all';

// jest-light-runner ignores this option, so pass it on to tools/jest/load-test-file.js.
const timeout = /--(?:testTimeout|test-timeout)[= ](\d+)/.exec(words.join(' '))?.[1];
if (timeout !== undefined) process.env.JEST_TEST_TIMEOUT = timeout;

// jest does not reliably escape `<rootDir>` in globs and regular expressions, and it may be `[CS 451] kv`.
/** @param {string} path */
const inRoot = (path) => `${__dirname.replaceAll(sep, '/')}/${path}`.replaceAll(/[$()*+.?[\]^{|}]/g, '\\$&');
// macOS writes the binary files `._*`.
/** @param {string} ending */
const endingWith = (ending) => [`**/*${ending}`, '!**/._*'];

/** The sandbox cannot require an ES module, so jest compiles these packages to CommonJS. */
const ES_MODULES = '@exodus/bytes|@noble/hashes|commander|fast-check';

const shared = {
  rootDir: __dirname,
  transform: {
    [`\\.ts$|/node_modules/(?:${ES_MODULES})/.*\\.js$`]: [
      '@swc/jest',
      { jsc: { parser: { syntax: 'typescript' }, target: 'esnext' }, module: { type: 'commonjs' } },
    ],
  },
  transformIgnorePatterns: [`/node_modules/(?!\\.pnpm/|(?:${ES_MODULES})/)`],
  moduleFileExtensions: ['ts', 'js', 'json', 'node'],
  modulePathIgnorePatterns: ['.cache/', 'reports/', 'site/', 'dist/'].map(inRoot),
};

const inSandbox = {
  ...shared,
  setupFilesAfterEnv: ['<rootDir>/tools/jest/sandbox-setup.js'],
  coveragePathIgnorePatterns: ['/node_modules/', inRoot('tools/jest/')],
  // The condition `reference` makes imports of lab code (`#labs/…`) resolve to the reference solution.
  testEnvironmentOptions: { customExportConditions: ['node', 'require', 'default', 'reference'] },
};

/** Runs tests in Node itself. In jest's sandbox, our simulations take twice as long. */
const inNode = {
  ...shared,
  runner: '<rootDir>/tools/jest/runner.js',
  // Only `--onlyChanged` and `--watch` read this, to find the tests of a file.
  moduleNameMapper: { '^#labs/(.*)$': '<rootDir>/reference/$1' },
};

// Only jest's own runner implements these options.
const needsSandbox = words.some((word) => /^--(?:coverage|collectCoverage|detectOpenHandles)(?:=true)?$/.test(word));
const usual = needsSandbox ? inSandbox : inNode;

/**
 * The project of the files `*.NAME.test.ts`.
 * @param {string} name
 * @param {object} settings
 */
const namedProject = (name, settings) => ({
  ...settings,
  displayName: name,
  testMatch: endingWith(`.${name}.test.ts`),
});

const slow = [...SLOW_PROJECTS.map((name) => namedProject(name, usual)), namedProject('sandboxed', inSandbox)];

const graded = namedProject('graded', { ...shared, testEnvironment: 'node' });

const unit = {
  ...usual,
  displayName: 'unit',
  testMatch: endingWith('.test.ts'),
  testPathIgnorePatterns: [
    '/node_modules/',
    inRoot('labs/'),
    // It imports typekv/lab, so it needs the project of a student. See tests/cli/test-file.acceptance.test.ts.
    '/examples/partition\\.test\\.ts$',
    ...[...slow, graded].map(({ displayName }) => `\\.${displayName}\\.test\\.ts$`),
  ],
};

/** The project for students' own tests, as in a project of their own. Imports of lab code resolve to `labs/`. */
const own = {
  ...shared,
  ...require('./harness/typescript/jest-preset.js'),
  displayName: 'own',
};

const projects = [unit, ...slow, graded, own];

// jest treats all words after --selectProjects as project names, and silently ignores unknown ones. A file name in that
// position would be ignored and every test would run, so reject it.
const afterOption = words.slice(words.findIndex((word) => word.startsWith('--selectProjects')) + 1);
const named = namesProject
  ? afterOption.slice(0, (afterOption.findIndex((word) => word.startsWith('-')) + 1 || Infinity) - 1)
  : [];
const noProject = named.find((word) => !projects.some(({ displayName }) => displayName === word));
if (noProject !== undefined)
  throw new Error(
    `${noProject} is not a project of jest. For some files of a project: --testPathPatterns=${noProject}`,
  );

/** @param {string} project */
const selects = (project) => words.some((word) => word.endsWith(`=${project}`));

function countWorkers() {
  // One nightly test loads the machine, and others need an idle one.
  if (selects('nightly')) return 1;
  // Many of these tests mostly wait for other processes, so they get more workers than there are cores.
  if (['acceptance', 'product', 'grader'].some(selects)) return Math.ceil(availableParallelism() * 1.5);
  return availableParallelism();
}

module.exports = {
  // Far longer than any test takes, so that a busy machine does not fail it.
  testTimeout: 300_000,
  maxWorkers: countWorkers(),
  // On a busy machine, a worker needs more than the default of 500 ms to exit, and jest would report a leak.
  workerGracefulExitTimeout: 5_000,
  testSequencer: './tools/jest/slow-first.js',
  projects: namesProject || namesFile ? projects : [graded],
};
