'use strict';

const { readFileSync } = require('node:fs');
const path = require('node:path');

const ROOT = path.join(__dirname, '..', '..');

/** Matches an import of one of our own files that runs when the importer is loaded. */
const IMPORT =
  /^(?:(?:import|export) (?!type )[^;'"=(]*?from |import |const [^;'"(]*?= require\()['"]([#.][^'"]*)['"]/gm;

/** Tests and their helpers call jest's functions, which belong to one test file. */
const TEST_CODE = /\.test\.ts$|^tests\/|\/testing\//;

/**
 * A grader runs many seeds in one process, so the variables of these folders are made to outlive a run: they are
 * caches, or are reset when the run ends.
 */
const SIMULATED = /^(?:kit|reference|cluster|sql|harness)\//;

/** Matches a variable or an empty collection at the top level of a module. */
const STATE = /^(?:(?:export )?let |const \w+(?::.*)? = (?:new (?:Map|Set)(?:<.*>)?\(\)|\[\]|\{\});)/m;

/** Knows what our source files import, and which of them the test files of a worker can share. */
module.exports = class Sources {
  #files = new Map();
  #resolve;

  /** @param {(from: string, name: string) => string | undefined} resolve finds the file of an import */
  constructor(resolve) {
    this.#resolve = resolve;
  }

  /**
   * @returns {{ text: string, imports: Set<string>, isShared: boolean }} A module is shared unless it is test code, has
   *   state that a test could change, or imports such a module.
   */
  get(file) {
    if (this.#files.has(file)) return this.#files.get(file);
    const text = readFileSync(file, 'utf8');
    const imports = [...text.matchAll(IMPORT)].flatMap(([, name]) => this.#resolve(file, name) ?? []);
    const source = { text, imports: new Set(imports), isShared: false };
    this.#files.set(file, source);
    source.isShared = isShareable(file, text) && imports.every((each) => this.get(each).isShared);
    return source;
  }
};

function isShareable(file, text) {
  const name = path.relative(ROOT, file).replaceAll(path.sep, '/');
  // A test may change a file that it has written itself.
  if (name.startsWith('.') || path.isAbsolute(name) || TEST_CODE.test(name)) return false;
  return SIMULATED.test(name) || !STATE.test(text);
}
