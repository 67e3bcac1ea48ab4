'use strict';

const path = require('node:path');

const { refuseFocus, refuseUnsupported } = require('./refuse.js');
const { isSlowTest } = require('./slow-tests.js');
const { watchStep } = require('./watchdog.js');

/** The timeouts are far longer than any test takes, so that a busy machine does not fail it. */
const UNIT_TIMEOUT_MS = 45_000;
const SLOW_TIMEOUT_MS = 300_000;

refuseFocus();
refuseUnsupported();

/**
 * Declares the tests of a file, and hooks for what jest-light-runner lacks: a timeout, and a final cleanup.
 * @param {string} file
 */
module.exports = function loadTestFile(file) {
  const name = path.relative(process.cwd(), file);
  const isSlow = isSlowTest(file);
  // Unit tests share their modules, which saves more time than they need themselves.
  if (isSlow) forgetOurModules();

  let timeoutMs = Number(process.env.JEST_TEST_TIMEOUT ?? (isSlow ? SLOW_TIMEOUT_MS : UNIT_TIMEOUT_MS));
  const watch = () => watchStep(name, timeoutMs);
  jest.setTimeout = (ms) => {
    timeoutMs = ms;
    watch();
    return jest;
  };
  const { env } = process;
  const end = () => {
    process.env = env;
    jest.restoreAllMocks();
    jest.useRealTimers();
  };

  watch();
  beforeEach(watch);
  try {
    require(file);
  } catch (error) {
    end();
    throw error;
  }
  afterEach(() => {
    // A hook that hangs from here on does not belong to this test.
    expect.setState({ currentTestName: undefined });
    watch();
  });
  afterAll(end);
};

function forgetOurModules() {
  for (const file of Object.keys(require.cache)) if (file.endsWith('.ts')) delete require.cache[file];
}
