'use strict';
/**
 * The cache of builds, in `.cache/builds/`. It stores a result together with the state of each file and folder from
 * which it was made. The result is valid as long as all these states are the same.
 */
const { readdirSync, statSync } = require('node:fs');
const path = require('node:path');
const { crc32 } = require('node:zlib');

const { readCheckedFile, writeCheckedFile } = require('./cache-file.js');

const MISSING = 'missing';

/**
 * One entry of the cache of builds. Paths are absolute, or relative to `root`.
 * @template [Result=unknown]
 */
class BuildInputs {
  #root;
  #file;
  #seed;
  /** @type {Map<string, string>} */
  #states = new Map();

  /**
   * @param {string} root the folder of `package.json`
   * @param {string} name
   * @param {unknown} settings all that changes the result and is not a file. Like the result, it must be valid JSON.
   */
  constructor(root, name, settings = null) {
    this.#root = root;
    this.#file = path.join(root, '.cache', 'builds', encodeURIComponent(name));
    // An entry is not valid for other settings, for another version of Node, or in a copy of the checkout.
    this.#seed = crc32(JSON.stringify([settings, process.version, root]));
    // npm writes the last file whenever it changes the installed packages.
    for (const input of [__filename, 'package.json', 'node_modules/.package-lock.json']) this.add(input);
  }

  /** Returns the saved result, and takes over its inputs. `undefined` if it is missing, damaged or outdated. */
  load() {
    const content = readCheckedFile(this.#file, this.#seed);
    if (content === undefined) return undefined;
    /** @type {[[string, string][], Result]} */
    const [states, result] = JSON.parse(content.toString());
    if (!states.every(([input, state]) => stateOf(input) === state)) return undefined;
    this.#states = new Map(states);
    return result;
  }

  /**
   * Call it before the file is read, so that an edit in between is noticed the next time. It need not exist.
   * @param {string} input
   */
  add(input) {
    const full = path.resolve(this.#root, input);
    if (!this.#states.has(full)) this.#states.set(full, stateOf(full));
  }

  /**
   * Adds a folder and all folders below it, so that a new or removed file is noticed.
   * @param {string} folder
   */
  addTree(folder) {
    const full = path.resolve(this.#root, folder);
    this.add(full);
    if (statsOf(full)?.isDirectory() !== true) return;
    for (const entry of readdirSync(full, { withFileTypes: true }))
      if (entry.isDirectory()) this.addTree(path.join(full, entry.name));
  }

  /**
   * For inputs that were added after they were read: whether one may have changed since `timeMs`.
   * @param {number} timeMs
   */
  hasChangedSince(timeMs) {
    return [...this.#states].some(([input, state]) => {
      const stats = statsOf(input);
      return stats === undefined ? state !== MISSING : stats.ctimeMs >= timeMs;
    });
  }

  /** @param {Result} result */
  save(result) {
    writeCheckedFile(this.#file, this.#seed, Buffer.from(JSON.stringify([[...this.#states], result])));
  }
}

/**
 * A folder's state is the names in it. A file's state has the time of its last change, which no program can set.
 * @param {string} input
 */
function stateOf(input) {
  const stats = statsOf(input);
  if (stats === undefined) return MISSING;
  if (!stats.isDirectory()) return `${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
  const names = readdirSync(input).filter((name) => !name.startsWith('.'));
  return names.sort().join('/');
}

/** @param {string} input */
function statsOf(input) {
  try {
    return statSync(input, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

// The compiler exports the type of a class only in this form.
exports.BuildInputs = BuildInputs;
