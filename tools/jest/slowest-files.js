'use strict';
const { relative } = require('node:path');

const COUNT = 10;

/**
 * A reporter for jest's option `--reporters`. It prints the test files that took longest, with the time to load them.
 * These are wall times, so they also depend on the files that ran beside them.
 */
module.exports = class SlowestFiles {
  /** @type {Map<string, number>} */
  #startedAtMs = new Map();
  /** @type {{ path: string, seconds: number }[]} */
  #finished = [];

  /** @param {{ path: string }} test */
  onTestFileStart({ path }) {
    this.#startedAtMs.set(path, Date.now());
  }

  /** @param {{ path: string }} test */
  onTestFileResult({ path }) {
    const now = Date.now();
    this.#finished.push({ path, seconds: (now - (this.#startedAtMs.get(path) ?? now)) / 1_000 });
  }

  /** The slowest files, the slowest first. */
  slowest() {
    return this.#finished.toSorted((left, right) => right.seconds - left.seconds).slice(0, COUNT);
  }

  onRunComplete() {
    const lines = this.slowest().map(
      ({ path, seconds }) => `${seconds.toFixed(0).padStart(6)} s  ${relative(process.cwd(), path)}\n`,
    );
    process.stderr.write(`The slowest test files:\n${lines.join('')}`);
  }
};
