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

class BuildInputs {
  #root;
  #file;
  #seed;
  #states = new Map();

  constructor(root, name, settings = null) {
    this.#root = root;
    this.#file = path.join(root, '.cache', 'builds', encodeURIComponent(name));
    // An entry is not valid for other settings, for another version of Node, or in a copy of the checkout.
    this.#seed = crc32(JSON.stringify([settings, process.version, root]));
    // npm writes the last file whenever it changes the installed packages.
    for (const input of [__filename, 'package.json', 'node_modules/.package-lock.json']) this.add(input);
  }

  load() {
    const content = readCheckedFile(this.#file, this.#seed);
    if (content === undefined) return undefined;
    const [states, result] = JSON.parse(content.toString());
    if (!states.every(([input, state]) => stateOf(input) === state)) return undefined;
    this.#states = new Map(states);
    return result;
  }

  add(input) {
    const full = path.resolve(this.#root, input);
    if (!this.#states.has(full)) this.#states.set(full, stateOf(full));
  }

  addTree(folder) {
    const full = path.resolve(this.#root, folder);
    this.add(full);
    if (statsOf(full)?.isDirectory() !== true) return;
    for (const entry of readdirSync(full, { withFileTypes: true }))
      if (entry.isDirectory()) this.addTree(path.join(full, entry.name));
  }

  hasChangedSince(timeMs) {
    return [...this.#states].some(([input, state]) => {
      const stats = statsOf(input);
      return stats === undefined ? state !== MISSING : stats.ctimeMs >= timeMs;
    });
  }

  save(result) {
    writeCheckedFile(this.#file, this.#seed, Buffer.from(JSON.stringify([[...this.#states], result])));
  }
}

/** A folder's state is the names in it. A file's state has the time of its last change, which no program can set. */
function stateOf(input) {
  const stats = statsOf(input);
  if (stats === undefined) return MISSING;
  if (!stats.isDirectory()) return `${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
  const names = readdirSync(input).filter((name) => !name.startsWith('.'));
  return names.sort().join('/');
}

function statsOf(input) {
  try {
    return statSync(input, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

module.exports = { BuildInputs };
