'use strict';
/**
 * Runs a program as a single bundle, with the bytecode cached from its last run. This takes half as long as loading two
 * hundred files with Node. It is meant for short commands that are run often.
 */
const { statSync } = require('node:fs');
const { createRequire } = require('node:module');
const path = require('node:path');
const { Script } = require('node:vm');
const { crc32 } = require('node:zlib');

const { readCacheFile, writeCacheFile } = require('./cache-file.js');

const CHECKSUM_BYTES = 4;

/**
 * @param {string} root the folder of `package.json`
 * @param {string} source the first file of the program, relative to `root`
 * @returns {{ code: string, inputs: string[] }} the program as one file, and the files that it was made of, relative to
 *   `root`
 */
function bundleProgram(root, source) {
  const { outputFiles, metafile } = require('esbuild').buildSync({
    absWorkingDir: root,
    entryPoints: [source],
    bundle: true,
    platform: 'node',
    target: 'node20',
    format: 'cjs',
    keepNames: true,
    minifyWhitespace: true,
    metafile: true,
    write: false,
  });
  return { code: outputFiles[0].text, inputs: Object.keys(metafile.inputs) };
}

/** The cached result of `bundleProgram`. The bundle is rebuilt only if one of its inputs has changed. */
function currentBundle(root, source) {
  const file = path.join(root, '.cache', 'bundles', encodeURIComponent(source));
  const known = readChecked(file, 0)?.toString() ?? '';
  const end = known.indexOf('\n');
  const states = end === -1 ? undefined : JSON.parse(known.slice(0, end));
  if (states?.every(([input, state]) => stateOf(path.join(root, input)) === state)) return known.slice(end + 1);
  const { code, inputs } = bundleProgram(root, source);
  const header = JSON.stringify(inputs.map((input) => [input, stateOf(path.join(root, input))]));
  writeChecked(file, 0, Buffer.from(`${header}\n${code}`));
  return code;
}

function stateOf(file) {
  const stats = statSync(file, { throwIfNoEntry: false });
  return `${stats?.size} ${stats?.ctimeMs}`;
}

/**
 * Runs `code` as the module `dist/NAME`. The bytecode is cached at exit, so that it includes the functions that were
 * called.
 */
function runBundle(root, name, code) {
  const filename = path.join(root, 'dist', name);
  const file = path.join(root, '.cache', 'bundles', `${name}-${process.version}.bytecode`);
  // V8 validates cached bytecode only by the length of the source, and crashes on damaged bytecode. So we add a
  // checksum.
  const ofCode = crc32(code);
  const cachedData = readChecked(file, ofCode);
  const script = new Script(`(function (require, module, __dirname) {${code}\n})`, { filename, cachedData });
  if (cachedData === undefined || script.cachedDataRejected)
    process.on('exit', () => writeChecked(file, ofCode, script.createCachedData()));
  script.runInThisContext()(createRequire(filename), { exports: {} }, path.dirname(filename));
}

/**
 * Reads a cache file and verifies its checksum. `undefined` if the file is missing or damaged, or if its checksum was
 * computed with another initial value `seed`.
 */
function readChecked(file, seed) {
  const bytes = readCacheFile(file);
  const content = bytes.subarray(CHECKSUM_BYTES);
  return content.length > 0 && bytes.readUInt32LE() === crc32(content, seed) ? content : undefined;
}

function writeChecked(file, seed, content) {
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32LE(crc32(content, seed));
  writeCacheFile(file, Buffer.concat([checksum, content]));
}

module.exports = { bundleProgram, currentBundle, runBundle };
