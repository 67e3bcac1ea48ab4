'use strict';

const { default: Sequencer } = require('@jest/test-sequencer');

/** @import { Test } from 'jest-runner' */

/** The test files that take longest, the longest first. */
const SLOW = `
  mutants edition optional-labs two-sided screens pages package production next results variations contracts
  written-code playground figures equal-results runner course data own-tests cheats no-false-advice true-assertions sql
  cluster-changes class watch old-copies explain-failures scenes cluster kv lab docs elsewhere cluster-bench scripts
  language`
  .trim()
  .split(/\s+/);

/**
 * Starts the slowest files first, so that no worker is left alone with one of them at the end. On a fresh checkout,
 * jest knows only how large the files are.
 */
module.exports = class SlowFirst extends Sequencer {
  static SLOW = SLOW;

  /**
   * @override
   * @param {Test[]} tests
   */
  sort(tests) {
    return [.../** @type {Test[]} */ (super.sort(tests))].sort((left, right) => rank(left) - rank(right));
  }
};

/** @param {Test} test */
function rank({ path }) {
  const position = SLOW.findIndex((name) => path.includes(`/${name}.`));
  return position < 0 ? SLOW.length : position;
}
