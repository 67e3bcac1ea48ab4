'use strict';

const path = require('node:path');

const { AFTER_EVERY_TEST } = require('#harness/testing/after-every-test');
const { processorSeconds } = require('./process-times.js');
const { refuseFocus, refuseTimeoutArguments, refuseUnsupported } = require('./refuse.js');
const { project, watchStep } = require('./watchdog.js');

/**
 * The share of the timeout that all tests of a unit file may need as processor time: 10 s. A file needs about a
 * second, and up to five if it is the first to compile the graded tests.
 */
const UNIT_BUDGET = 1 / 4;

const watched = { file: '', title: '', timeoutMs: 0 };

/** @param {Partial<typeof watched>} changes */
function watch(changes) {
  const { file, title, timeoutMs } = Object.assign(watched, changes);
  watchStep(title === '' ? file : `${file} › ${title}`, timeoutMs);
}

refuseFocus();
refuseUnsupported();
refuseTimeoutArguments();

// jest-light-runner tells no hook the title of a test. It tells `expect`, just before the test starts.
const { setState } = expect;
expect.setState = (state) => {
  setState(state);
  if ('currentTestName' in state) watch({ title: String(state.currentTestName) });
};

jest.setTimeout = (timeoutMs) => {
  watch({ timeoutMs });
  return jest;
};

/**
 * Declares the tests of a file, and hooks for what jest-light-runner lacks: a timeout, and a final cleanup. The
 * files of a worker share their modules, because loading and optimizing them takes longer than most tests.
 * @param {string} file
 */
module.exports = function loadTestFile(file) {
  const { env } = process;
  const end = () => {
    process.env = env;
    jest.restoreAllMocks();
    jest.useRealTimers();
  };

  watch({ file: path.relative(process.cwd(), file), title: '', timeoutMs: project.timeoutMs });
  afterEach(async () => {
    for (const cleanUp of AFTER_EVERY_TEST) await cleanUp();
  });
  try {
    require(file);
  } catch (error) {
    end();
    throw error;
  }
  // A hook that hangs from here on does not belong to this test.
  afterEach(() => watch({ title: '' }));
  afterAll(end);
  // Loading does not count, because the first file of a worker loads the modules of the others.
  const startSeconds = processorSeconds();
  if (project.name === 'unit') afterAll(() => checkBudget(processorSeconds() - startSeconds));
};

/** @param {number} seconds */
function checkBudget(seconds) {
  const budget = (UNIT_BUDGET * project.timeoutMs) / 1000;
  if (seconds > budget)
    throw new Error(
      `This file needs ${seconds.toFixed(1)} s of processor time, and the budget of a unit file is ${budget} s. ` +
        'Make it cheaper, or name it x.acceptance.test.ts.',
    );
}
