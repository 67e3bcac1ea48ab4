'use strict';
/**
 * Finds the files of our own imports at once. For each import, Node reads `package.json`, tries every extension, and
 * resolves links: this was a quarter of the time in which a process of a grade starts.
 */
const { existsSync } = require('node:fs');
const Module = require('node:module');
const path = require('node:path');

const ROOT = path.join(__dirname, '..', '..');

/** `#kit/` → `…/kit/`, for the folders that do not depend on a condition. */
const folders = new Map(
  Object.entries(require('../../package.json').imports)
    .filter(([name, target]) => target === `./${name.slice(1)}.ts`)
    .map(([name]) => [name.slice(0, -1), path.join(ROOT, name.slice(1, -1))]),
);

const resolveFilename = Module._resolveFilename;

Module._resolveFilename = function (name, importer, ...others) {
  return findOwnFile(name, importer?.filename) ?? resolveFilename.call(this, name, importer, ...others);
};

/** `undefined` for everything else, and for a missing file: Node has the message. */
function findOwnFile(name, importer) {
  if (!importer?.startsWith(ROOT + path.sep) || !importer.endsWith('.ts')) return undefined;
  const file = name.startsWith('.') ? path.join(path.dirname(importer), name) : nameInFolder(name);
  return file !== undefined && existsSync(`${file}.ts`) ? `${file}.ts` : undefined;
}

function nameInFolder(name) {
  const end = name.indexOf('/') + 1;
  const folder = folders.get(name.slice(0, end));
  return folder === undefined || name.includes('..') ? undefined : folder + name.slice(end);
}
