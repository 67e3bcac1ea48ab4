'use strict';
/** Prepares a test file that runs in jest's sandbox. */
const { relative } = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');

const { AFTER_EVERY_TEST } = require('#harness/testing/after-every-test');
const { refuseFocus, refuseTimeoutArguments } = require('./refuse.js');
const { startTiming } = require('./times.js');
const { endWatchdog, watchStep } = require('./watchdog.js');

const TIMEOUT_MS = 300_000;

refuseFocus();
refuseTimeoutArguments();

const file = expect.getState().testPath ?? '';
const endTiming = startTiming(file);

// jest's timeout counts wall time, and cannot interrupt a loop. So the watchdog replaces it.
const NEVER_MS = 2 ** 31 - 1;
jest.setTimeout(NEVER_MS);
afterAll(() => {
  if (Reflect.get(globalThis, Symbol.for('TEST_TIMEOUT_SYMBOL')) !== NEVER_MS)
    throw new Error("jest.setTimeout does not reach the watchdog in jest's sandbox. Split the test.");
});
watchStep(relative('.', file), TIMEOUT_MS);
beforeEach(() => watchStep(`${relative('.', file)} › ${expect.getState().currentTestName}`, TIMEOUT_MS));

afterEach(async () => {
  for (const cleanUp of AFTER_EVERY_TEST) await cleanUp();
});

// An error in an explanation must fail our tests. See grader/run/explain/omissions.ts.
process.env.TYPEKV_STRICT = '1';

// jest may run the file in its own process, and would then exit with this code.
process.exit = (code) => {
  throw new Error(`A test called process.exit(${code ?? ''}).`);
};

// jest ignores errors after the last hook, so let the pending rejections and the timers that are due come first.
afterAll(async () => {
  await sleep(1);
  endTiming('ran');
  await endWatchdog();
});
