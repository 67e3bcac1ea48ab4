'use strict';

const inspector = require('node:inspector');
const path = require('node:path');
const { Worker } = require('node:worker_threads');

/**
 * One thread watches all test files of a process.
 * @type {Worker | undefined}
 */
let thread;

/** The thread polls this memory. A message would wake it several times per test. */
const step = {
  /** The process whose descendants are watched. */
  root: new Int32Array(new SharedArrayBuffer(4)).fill(process.pid),
  /** Counts the steps. */
  number: new Int32Array(new SharedArrayBuffer(4)),
  /** 0 means that nothing is watched. */
  timeoutMs: new Float64Array(new SharedArrayBuffer(8)),
  /** UTF-8, up to the first zero. */
  name: new Uint8Array(new SharedArrayBuffer(4096)),
};

/** @typedef {typeof step} Step */

/** The project of the file that this process runs. */
exports.project = { name: '', timeoutMs: 0 };

/**
 * Tells `watchdog-thread.js` what this process runs from now on.
 * @param {string} name for the report
 * @param {number} timeoutMs
 */
exports.watchStep = function watchStep(name, timeoutMs) {
  thread ??= new Worker(path.join(__dirname, 'watchdog-thread.js'), { workerData: step });
  thread.unref();
  Buffer.from(step.name.buffer).write(`${name}\0`);
  // A debugger may pause the test for any length of time.
  step.timeoutMs[0] = inspector.url() === undefined ? timeoutMs : 0;
  Atomics.add(step.number, 0, 1);
};

/** Call it if the parent adopts the processes that lose theirs. A test may wait for these, too. */
exports.watchOrphans = () => step.root.fill(process.ppid);

exports.stopWatching = function stopWatching() {
  step.timeoutMs[0] = 0;
};

/** In jest's sandbox, each file has its own instance of this module, and so its own thread. */
exports.endWatchdog = async function endWatchdog() {
  await thread?.terminate();
};
