'use strict';

const { join, relative } = require('node:path');

const { default: Sequencer } = require('@jest/test-sequencer');

const { ROOT } = require('./common-settings.js');
const { THIS_RUN, readTimes } = require('./times.js');

/** @import { Test } from 'jest-runner' */

/**
 * Starts the longest files first, so that no worker is left alone with one of them at the end. Leaves out the files
 * that have passed before this run of `.ci/run` was interrupted.
 */
module.exports = class LongestFirst extends Sequencer {
  /**
   * @override
   * @param {Test[]} tests
   */
  async sort(tests) {
    const [earlier, current] = [readTimes(join(__dirname, 'times.tsv')), readTimes(THIS_RUN)];
    /** @param {Test} test */
    const secondsOf = ({ path }) => {
      const { processorSeconds = 0, wallSeconds = 0 } = earlier.get(relative(ROOT, path)) ?? {};
      // Some files mostly wait.
      return Math.max(processorSeconds, wallSeconds);
    };
    return (await super.sort(tests))
      .filter(({ path }) => current.get(relative(ROOT, path))?.result !== 'passed')
      .sort((left, right) => secondsOf(right) - secondsOf(left));
  }
};
