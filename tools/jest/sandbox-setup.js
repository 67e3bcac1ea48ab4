'use strict';
/** Prepares a test file that runs in jest's sandbox. */
const { setTimeout: sleep } = require('node:timers/promises');

require('./refuse.js').refuseFocus();

// An error in an explanation must fail our tests. See grader/run/explain/omissions.ts.
process.env.TYPEKV_STRICT = '1';

// jest may run the file in its own process, and would then exit with this code.
process.exit = (code) => {
  throw new Error(`A test called process.exit(${code ?? ''}).`);
};

// jest ignores errors after the last hook, so let the pending rejections and the timers that are due come first.
afterAll(() => sleep(1));
