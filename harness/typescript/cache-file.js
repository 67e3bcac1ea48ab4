'use strict';
/**
 * Reads and writes the files in `.cache/`. They are only an optimization: if one cannot be read or written, the work is
 * repeated.
 */
const { mkdirSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const path = require('node:path');

/** Returns an empty buffer if the file cannot be read. */
function readCacheFile(file) {
  try {
    return readFileSync(file);
  } catch {
    return Buffer.alloc(0);
  }
}

/** Writes a cache file, or does nothing if the folder is not writable. */
function writeCacheFile(file, content) {
  try {
    mkdirSync(path.dirname(file), { recursive: true });
    // Write to a temporary file and rename it, so that concurrent processes do not mix their contents.
    writeFileSync(`${file}.${process.pid}`, content);
    renameSync(`${file}.${process.pid}`, file);
  } catch {
    // The cache is optional, so a failed write is ignored.
  }
}

module.exports = { readCacheFile, writeCacheFile };
