'use strict';

const { channel } = require('node:diagnostics_channel');
const inspector = require('node:inspector');
const path = require('node:path');
const { Worker } = require('node:worker_threads');

/** One thread watches all test files of a process. */
let thread;

/** The thread polls this memory. A message would wake it several times per test. */
const step = {
  /** Counts the steps. */
  number: new Int32Array(new SharedArrayBuffer(4)),
  /** 0 means that nothing is watched. */
  timeoutMs: new Float64Array(new SharedArrayBuffer(8)),
  /** UTF-8, up to the first zero. */
  name: new Uint8Array(new SharedArrayBuffer(4096)),
};

function beginStep(name, timeoutMs) {
  Buffer.from(step.name.buffer).write(`${name}\0`);
  step.timeoutMs[0] = timeoutMs;
  Atomics.add(step.number, 0, 1);
}

/** A download of packages may take any length of time, so the watch ends until the next step of the test file. */
const downloads = channel('typekv:download');

/** Tells `watchdog-thread.js` what a test file is running, and with which timeout. */
module.exports = class Watchdog {
  /** The running tests. There are several if tests are concurrent. */
  #running = new Set();

  /** @param {string} file the name of the test file in a report */
  constructor(file) {
    this.file = file;
    if (thread !== undefined) return;
    thread = new Worker(path.join(__dirname, 'watchdog-thread.js'), { workerData: step });
    thread.unref();
    downloads.subscribe(() => this.stop());
  }

  /** Handles the events of jest-circus. Each event below restarts the time limits. */
  handleTestEvent({ name, test, hook }, { testTimeout }) {
    if (name === 'setup') this.#watch('while the file is loaded', testTimeout);
    else if (name === 'test_started') this.#running.add(test);
    else if (name === 'test_done') this.#running.delete(test);
    else if (name === 'hook_start') this.#watch(`${hook.type} hook`, hook.timeout || testTimeout);
    else if (name === 'test_fn_start') this.#watch(undefined, testTimeout);
    if (name === 'test_done') this.#watch(this.#running.size === 0 ? `after ${titleOf(test)}` : undefined, testTimeout);
  }

  stop() {
    beginStep('', 0);
  }

  #watch(detail, defaultTimeoutMs) {
    // Stop watching if a debugger is attached, because it may pause the test for any length of time.
    if (inspector.url() !== undefined) return this.stop();
    const tests = [...this.#running];
    const name = [this.file, tests.map(titleOf).join(', or '), detail].filter(Boolean).join(' › ');
    beginStep(name, Math.max(defaultTimeoutMs, ...tests.map(({ timeout }) => timeout ?? 0)));
  }
};

/**
 * The full title of a test, including its `describe` blocks. The outermost block is skipped: it stands for the file,
 * and has no title.
 */
function titleOf({ name, parent }) {
  return parent.parent === undefined ? name : `${titleOf(parent)} › ${name}`;
}
