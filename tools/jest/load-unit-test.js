'use strict';

const path = require('node:path');

const { watchStep } = require('./watchdog.js');

/** The slowest unit test needs about 2 s, so a busy machine does not fail it. */
const TIMEOUT_MS = Number(process.env.UNIT_TIMEOUT_MS ?? 45_000);

/** Declares the tests of a file, and hooks for what jest-light-runner lacks: a timeout, and the removal of spies. */
module.exports = function loadUnitTest(file) {
  const name = path.relative(process.cwd(), file);
  const watch = () => watchStep(name, TIMEOUT_MS);
  const end = () => {
    jest.restoreAllMocks();
    expect.setState({ currentTestName: undefined });
    watchStep(name, 0);
  };
  watch();
  beforeEach(watch);
  try {
    require(file);
  } catch (error) {
    end();
    throw error;
  }
  afterAll(end);
};
