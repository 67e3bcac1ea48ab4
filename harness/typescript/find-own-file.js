'use strict';
/**
 * A fast path for resolving our own imports. For each import, Node reads `package.json`, tries every extension, and
 * resolves links, which takes a quarter of the startup time of a grading process.
 *
 * This private speed-up gains 38 % in a short grade. It assumes that Node calls `Module._resolveFilename`, and would
 * find the same file. find-own-file.acceptance.test.ts checks that.
 */
const { existsSync } = require('node:fs');
const path = require('node:path');

/**
 * Node resolves each `require` with this function, which its declarations omit.
 * @typedef {object} Resolver
 * @property {(name: string, importer?: NodeJS.Module, ...others: unknown[]) => string} _resolveFilename
 */

const Module = /** @type {typeof import('node:module') & Resolver} */ (require('node:module'));

/** @type {[string, string | Record<string, string>][]} */
const IMPORTS = Object.entries(require('../../package.json').imports);

const ROOT = path.join(__dirname, '..', '..');

/** Maps the prefixes of imports to those of paths (`#kit/` → `…/kit/`), except for conditional imports. */
const prefixes = IMPORTS.flatMap(([name, target]) =>
  target === `./${name.slice(1)}.ts` ? [prefixesOf(name, target)] : [],
);

/**
 * Makes our files follow a condition of the imports, as `node -C` does, in a process that has started without it.
 * @param {string} condition
 */
exports.useCondition = function useCondition(condition) {
  for (const [name, targets] of IMPORTS) {
    const target = typeof targets === 'string' ? undefined : targets[condition];
    if (target !== undefined) prefixes.push(prefixesOf(name, target));
  }
};

/**
 * @param {string} name
 * @param {string} target
 * @returns {[string, string]}
 */
function prefixesOf(name, target) {
  return [name.slice(0, -'*'.length), path.join(ROOT, target.slice(0, -'*.ts'.length))];
}

const resolveFilename = Module._resolveFilename;

/** @type {Resolver['_resolveFilename']} */
Module._resolveFilename = function (name, importer, ...others) {
  return findOwnFile(name, importer?.filename) ?? resolveFilename.call(this, name, importer, ...others);
};

/**
 * Resolves one of our own imports. Returns `undefined` for other imports and for a missing file, so that Node resolves
 * it or reports the error.
 * @param {string} name
 * @param {string | undefined} importer
 */
function findOwnFile(name, importer) {
  if (!importer?.startsWith(ROOT + path.sep) || !importer.endsWith('.ts')) return undefined;
  const file = name.startsWith('.') ? path.join(path.dirname(importer), name) : nameInFolder(name);
  return file !== undefined && existsSync(`${file}.ts`) ? `${file}.ts` : undefined;
}

/** @param {string} name */
function nameInFolder(name) {
  const [prefix, start] = prefixes.find(([candidate]) => name.startsWith(candidate)) ?? [];
  return prefix === undefined || name.includes('..') ? undefined : path.normalize(start + name.slice(prefix.length));
}
