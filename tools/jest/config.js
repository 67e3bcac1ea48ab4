'use strict';
/**
 * jest's configuration for TypeKV's own tests. The end of a file's name decides its project: `x.product.test.ts` is in
 * `product`, and `x.test.ts` in `unit`. tests/README.md says which script and which job runs a project.
 */
const { COMMON_SETTINGS, endingWith, inRoot } = require('./common-settings.js');

const SLOW_PROJECTS = ['acceptance', 'product', 'grader', 'nightly'];

const settings = {
  ...COMMON_SETTINGS,
  coveragePathIgnorePatterns: ['/node_modules/', inRoot('tools/jest/')],
  // Imports of lab code resolve to the reference solution: in the sandbox, and when `--onlyChanged` follows imports.
  testEnvironmentOptions: { customExportConditions: ['node', 'require', 'default', 'reference'] },
  moduleNameMapper: { '^#labs/(.*)$': '<rootDir>/reference/$1' },
};

/** Runs tests in Node itself. In jest's sandbox, our simulations take twice as long. */
const inNode = { ...settings, runner: '<rootDir>/tools/jest/runner.js', testTimeout: 300_000 };

/** @param {string} name */
const named = (name) => ({ displayName: name, testMatch: endingWith(`.${name}.test.ts`) });

const unit = {
  ...inNode,
  displayName: 'unit',
  testTimeout: 40_000,
  testMatch: endingWith('.test.ts'),
  testPathIgnorePatterns: [
    '/node_modules/',
    inRoot('labs/'),
    // It imports typekv/lab, so it needs the project of a student. See tests/cli/test-file.acceptance.test.ts.
    '/examples/partition\\.test\\.ts$',
    `\\.(?:${SLOW_PROJECTS.join('|')}|sandboxed|graded)\\.test\\.ts$`,
  ],
};

module.exports = {
  rootDir: COMMON_SETTINGS.rootDir,
  maxWorkers: '100%',
  // On a busy machine, a worker needs more than the default of 500 ms to exit, and jest would report a leak.
  workerGracefulExitTimeout: 5_000,
  testSequencer: '<rootDir>/tools/jest/sequencer.js',
  projects: [
    unit,
    ...SLOW_PROJECTS.map((name) => ({ ...inNode, ...named(name) })),
    { ...settings, ...named('sandboxed'), setupFilesAfterEnv: ['<rootDir>/tools/jest/sandbox-setup.js'] },
  ],
};
