'use strict';
/**
 * Reads and writes the files in `.cache/`. They are only an optimization: if one is damaged, or cannot be read or
 * written, the work is repeated.
 */
const { mkdirSync, readFileSync, renameSync, unlinkSync, writeFileSync } = require('node:fs');
const path = require('node:path');
const { crc32 } = require('node:zlib');

const CHECKSUM_BYTES = 4;

/**
 * Returns an empty buffer if the file cannot be read.
 * @param {string} file
 * @returns {Buffer}
 */
function readCacheFile(file) {
  try {
    return readFileSync(file);
  } catch {
    return Buffer.alloc(0);
  }
}

/**
 * Writes a cache file, if that is possible. It does not wait for a busy file, because compiling again is faster.
 * @param {string} file
 * @param {string | Uint8Array} content
 * @param {number} [mode] the permissions. Default: those of any new file
 */
function writeCacheFile(file, content, mode) {
  const unfinished = `${file}.${process.pid}`;
  try {
    mkdirSync(path.dirname(file), { recursive: true });
    // Write to a temporary file and rename it, so that concurrent processes do not mix their contents.
    writeFileSync(unfinished, content, { mode });
    renameSync(unfinished, file);
  } catch {
    try {
      unlinkSync(unfinished);
    } catch {
      // The cache is optional, so neither failure matters.
    }
  }
}

/**
 * Reads a cache file and verifies its checksum. `undefined` if the file is missing or damaged, or if its checksum was
 * computed with another initial value `seed`.
 * @param {string} file
 * @param {number} seed
 */
function readCheckedFile(file, seed) {
  const bytes = readCacheFile(file);
  const content = bytes.subarray(CHECKSUM_BYTES);
  return content.length > 0 && bytes.readUInt32LE() === crc32(content, seed) ? content : undefined;
}

/**
 * @param {string} file
 * @param {number} seed
 * @param {Buffer} content
 * @param {number} [mode]
 */
function writeCheckedFile(file, seed, content, mode) {
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32LE(crc32(content, seed));
  writeCacheFile(file, Buffer.concat([checksum, content]), mode);
}

/**
 * Reads a text. `undefined` if the file is missing or damaged, or if it was written with another key.
 * @param {string} file
 * @param {string} key a hash of all that the text depends on, in hexadecimal digits
 */
function readKeyedText(file, key) {
  const content = readCheckedFile(file, 0);
  return content?.toString('latin1', 0, key.length) === key ? content.toString('utf8', key.length) : undefined;
}

/**
 * @param {string} file
 * @param {string} key
 * @param {string} text
 * @param {number} [mode]
 */
function writeKeyedText(file, key, text, mode) {
  writeCheckedFile(file, 0, Buffer.from(key + text), mode);
}

module.exports = { readCacheFile, readCheckedFile, readKeyedText, writeCheckedFile, writeKeyedText };
