'use strict';
/**
 * A fast path for resolving our own imports. For each import, Node reads `package.json`, tries every extension, and
 * resolves links, which takes a quarter of the startup time of a grading process.
 */
const { existsSync } = require('node:fs');
const Module = require('node:module');
const path = require('node:path');

const ROOT = path.join(__dirname, '..', '..');

/** Maps import prefixes to folders (`#kit/` → `…/kit/`), except for conditional imports. */
const folders = new Map(
  Object.entries(require('../../package.json').imports)
    .filter(([name, target]) => target === `./${name.slice(1)}.ts`)
    .map(([name]) => [name.slice(0, -1), path.join(ROOT, name.slice(1, -1))]),
);

const resolveFilename = Module._resolveFilename;

Module._resolveFilename = function (name, importer, ...others) {
  return findOwnFile(name, importer?.filename) ?? resolveFilename.call(this, name, importer, ...others);
};

/**
 * Resolves one of our own imports. Returns `undefined` for other imports and for a missing file, so that Node resolves
 * it or reports the error.
 */
function findOwnFile(name, importer) {
  if (!importer?.startsWith(ROOT + path.sep) || !importer.endsWith('.ts')) return undefined;
  const file = name.startsWith('.') ? path.join(path.dirname(importer), name) : nameInFolder(name);
  return file !== undefined && existsSync(`${file}.ts`) ? `${file}.ts` : undefined;
}

function nameInFolder(name) {
  const end = name.indexOf('/') + 1;
  const folder = folders.get(name.slice(0, end));
  return folder === undefined || name.includes('..') ? undefined : path.join(folder, name.slice(end));
}
