'use strict';
/**
 * Runs a program as a single bundle, with the bytecode cached from its last run. This takes half as long as loading two
 * hundred files with Node. It is meant for short commands that are run often.
 */
const { createRequire } = require('node:module');
const path = require('node:path');
const { Script } = require('node:vm');
const { crc32 } = require('node:zlib');

const { readCheckedFile, writeCheckedFile } = require('./cache-file.js');
const { cachedBundle } = require('./cached-bundles.js');

require('./no-fast-api-calls.js');

/** @type {import('./cached-bundles.js').BundleOptions} */
const OPTIONS = {
  bundle: true,
  platform: 'node',
  target: 'node26',
  format: 'cjs',
  keepNames: true,
  minifyWhitespace: true,
};

/**
 * Bundles a program for Node into one file.
 * @param {string} root the folder of `package.json`
 * @param {string} source a path from `root`
 */
function bundleProgram(root, source) {
  return cachedBundle(root, OPTIONS, source);
}

/**
 * Runs `code` as the module `dist/NAME`. The bytecode is cached at exit, so that it includes the functions that were
 * called.
 * @param {string} root
 * @param {string} name
 * @param {string} code
 */
function runBundle(root, name, code) {
  const filename = path.join(root, 'dist', name);
  const file = path.join(root, '.cache', 'bundles', `${name}-${process.version}.bytecode`);
  // V8 validates cached bytecode only by the length of the source, and crashes on damaged bytecode. So we add a
  // checksum.
  const ofCode = crc32(code);
  const cachedData = readCheckedFile(file, ofCode);
  const script = new Script(`(function (require, module, __dirname) {${code}\n})`, { filename, cachedData });
  if (cachedData === undefined || script.cachedDataRejected)
    process.on('exit', () => writeCheckedFile(file, ofCode, script.createCachedData()));
  script.runInThisContext()(createRequire(filename), { exports: {} }, path.dirname(filename));
}

module.exports = { bundleProgram, runBundle };
