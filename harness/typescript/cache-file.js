'use strict';
/** Files of `.cache/`. Each one only saves time: if it cannot be read or written, the work is done again. */
const { mkdirSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const path = require('node:path');

/** No bytes if the file cannot be read. */
function readCacheFile(file) {
  try {
    return readFileSync(file);
  } catch {
    return Buffer.alloc(0);
  }
}

/** Does nothing in a folder that cannot be written. */
function writeCacheFile(file, content) {
  try {
    mkdirSync(path.dirname(file), { recursive: true });
    // Two processes that write one file at the same time would mix their contents.
    writeFileSync(`${file}.${process.pid}`, content);
    renameSync(`${file}.${process.pid}`, file);
  } catch {
    // The content is used without being kept.
  }
}

module.exports = { readCacheFile, writeCacheFile };
