'use strict';
/** What all projects of jest in a checkout have in common. */
const { join, sep } = require('node:path');

const ROOT = join(__dirname, '..', '..');

/**
 * A regular expression for a path. jest does not reliably escape `<rootDir>`, which may be `[CS 451] kv`.
 * @param {string} path
 */
const inRoot = (path) => `${ROOT.replaceAll(sep, '/')}/${path}`.replaceAll(/[$()*+.?[\]^{|}]/g, '\\$&');

/**
 * Globs for the names with this ending. macOS writes the binary files `._*`.
 * @param {string} ending
 */
const endingWith = (ending) => [`**/*${ending}`, '!**/._*'];

/** jest's sandbox cannot require an ES module, so jest compiles these packages to CommonJS. */
const ES_MODULES = '@exodus/bytes|@noble/hashes|commander|fast-check';

const COMMON_SETTINGS = {
  rootDir: ROOT,
  transform: {
    [`\\.ts$|/node_modules/(?:${ES_MODULES})/.*\\.js$`]: [
      '@swc/jest',
      { jsc: { parser: { syntax: 'typescript' }, target: 'esnext' }, module: { type: 'commonjs' } },
    ],
  },
  transformIgnorePatterns: [`/node_modules/(?!\\.pnpm/|(?:${ES_MODULES})/)`],
  moduleFileExtensions: ['ts', 'js', 'json', 'node'],
  modulePathIgnorePatterns: ['.cache/', 'reports/', 'site/', 'dist/'].map(inRoot),
};

module.exports = { COMMON_SETTINGS, ROOT, endingWith, inRoot };
