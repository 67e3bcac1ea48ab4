/**
 * The tests that a student runs in a checkout: the graded tests (`npx jest -t lab2b`), and own tests beside the files
 * in `labs/` (`npx jest labs/lab2a`). TypeKV's own tests have another configuration, which `npm test` names.
 */
const { COMMON_SETTINGS, endingWith } = require('./tools/jest/common-settings.js');

module.exports = {
  // Far longer than any test takes, so that a busy machine does not fail it.
  testTimeout: 300_000,
  // On a busy machine, a worker needs more than the default of 500 ms to exit, and jest would report a leak.
  workerGracefulExitTimeout: 5_000,
  projects: [
    { ...COMMON_SETTINGS, displayName: 'graded', testMatch: endingWith('.graded.test.ts') },
    { ...COMMON_SETTINGS, ...require('./harness/typescript/jest-preset.js'), displayName: 'own' },
  ],
};
