'use strict';
/**
 * Remembers for each test file when it passed, and with which inputs (see `inputs.js`). As jest's `--filter`, it
 * selects the other files, and those with an input that has changed since then (`npm run test:changed`).
 */
const { existsSync, readdirSync, rmSync, statSync } = require('node:fs');
const path = require('node:path');

const { readCacheFile, writeCacheFile } = require('#harness/typescript/cache-file');

const { observe, observed } = require('./inputs.js');

const ROOT = path.join(__dirname, '..', '..');

/** The inputs of every test. */
const COMMON = [
  'package.json',
  'package-lock.json',
  'jest.config.js',
  'harness/typescript/plain-exports.js',
  'tools/jest/',
];

/** Folders in the root that hold no sources. */
const GENERATED = ['.cache', '.cluster', '.git', 'coverage', 'dist', 'node_modules', 'reports', 'site'];

class PassedFiles {
  #root;
  #changeTimes = new Map();

  constructor(root = ROOT) {
    this.#root = root;
  }

  forget(test) {
    try {
      rmSync(this.#recordOf(test), { force: true });
    } catch {
      // The cache is read-only.
    }
  }

  /** @param sinceMs a time before the test or its process read any input */
  remember(test, inputs, sinceMs) {
    const snapshots = path.join(path.dirname(test), '__snapshots__', `${path.basename(test)}.snap`);
    const all = [test, ...(existsSync(snapshots) ? [snapshots] : []), ...inputs];
    writeCacheFile(this.#recordOf(test), JSON.stringify({ test, node: process.version, sinceMs, inputs: all }));
  }

  mustRun(test) {
    try {
      const record = JSON.parse(readCacheFile(this.#recordOf(test)).toString());
      const inputs = [...COMMON.map((name) => path.join(this.#root, name)), ...record.inputs];
      const isSame = record.test === test && record.node === process.version;
      return !(isSame && inputs.every((input) => this.#changeTimeMs(input) < record.sinceMs));
    } catch {
      // The record is missing or damaged, or an input cannot be read.
      return true;
    }
  }

  #recordOf(test) {
    return path.join(this.#root, '.cache', 'passed', `${encodeURIComponent(path.relative(this.#root, test))}.json`);
  }

  #changeTimeMs(input) {
    if (!this.#changeTimes.has(input)) this.#changeTimes.set(input, this.#readChangeTimeMs(input));
    return this.#changeTimes.get(input);
  }

  /** Unlike the time of modification, `ctime` also tells of a file that was moved here or restored. */
  #readChangeTimeMs(input) {
    // If the file was deleted, its folder has changed.
    if (!existsSync(path.resolve(input))) return this.#changeTimeMs(path.dirname(input));
    const stats = statSync(path.resolve(input));
    if (!stats.isDirectory() || !input.endsWith(path.sep)) return stats.ctimeMs;
    const below = readdirSync(input, { withFileTypes: true })
      .filter(({ name }) => input !== this.#root + path.sep || !GENERATED.includes(name))
      .map((entry) => this.#changeTimeMs(input + entry.name + (entry.isDirectory() ? path.sep : '')));
    return Math.max(stats.ctimeMs, ...below);
  }
}

/** Follows the events of jest-circus for one test file, and remembers the file if all of its tests run and pass. */
class PassRecorder {
  #passed = new PassedFiles();
  #tests = [];
  #file;

  constructor(file) {
    this.#file = file;
  }

  handleTestEvent({ name, test }, { unhandledErrors }, sources) {
    if (name === 'setup') {
      this.#passed.forget(this.#file);
      observe(this.#file);
    } else if (name === 'test_start') this.#tests.push(test);
    else if (name === 'run_finish' && unhandledErrors.length === 0 && this.#tests.length > 0) {
      // The process may have loaded a shared module at any time since its start.
      if (this.#tests.every(({ status, errors }) => status === 'done' && errors.length === 0))
        this.#passed.remember(this.#file, observed(sources), performance.timeOrigin);
    }
  }
}

module.exports = function selectChanged(tests) {
  const passed = new PassedFiles();
  const filtered = tests.filter((test) => passed.mustRun(test));
  console.error(`${filtered.length} of ${tests.length} test files have not passed since their inputs changed.`);
  return { filtered };
};
Object.assign(module.exports, { PassedFiles, PassRecorder });
