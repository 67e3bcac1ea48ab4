'use strict';
/**
 * ts-node loads this file before a user's script: see "ts-node" in `tsconfig.json`. It resolves the imports that
 * `package.json` cannot map.
 *
 * - In a checkout of TypeKV, the import `typekv` resolves to the client's source, because a checkout has no compiled
 *   files.
 * - In a student's project, the package's own code (such as `#cluster/raft-node`) imports the student's lab files
 *   instead of the stubs in the package. It also imports the same compiled kit as the script, so that each class exists
 *   only once.
 * - As for the compiler, `./log.js` in a TypeScript file can mean `./log.ts`.
 */
const { join, sep } = require('node:path');

require('#harness/language/polyfills');

const { moduleTypeProblem } = require('./module-type.js');
const { findProject, isInstalled } = require('./project.js');

/** @import { Resolver } from './find-own-file.js' */

const Module = /** @type {typeof import('node:module') & Resolver} */ (require('node:module'));

const ROOT = join(__dirname, '..', '..');
const IS_INSTALLED = isInstalled(ROOT);

// Node would load the script without ts-node, and so without the rules of this file.
const problem = moduleTypeProblem(ROOT);
if (problem !== undefined) {
  console.error(`The script cannot run. ${problem}`);
  process.exit(1);
}

/** Resolves imports from the point of view of the project that has installed this package. */
const project = Module.createRequire(join(findProject(ROOT) ?? process.cwd(), 'package.json'));

/**
 * @param {string} name
 * @param {string | undefined} importer
 */
function fileOf(name, importer) {
  if (!IS_INSTALLED) return name === 'typekv' ? join(ROOT, 'server', 'connect', 'connect.ts') : undefined;
  const isGivenCode = importer?.startsWith(ROOT + sep) === true && importer.endsWith('.ts');
  return isGivenCode && /^#(?:labs|kit)\//.test(name) ? project.resolve(name) : undefined;
}

const resolveFilename = Module._resolveFilename;

/** @type {Resolver['_resolveFilename']} */
Module._resolveFilename = function (name, importer, ...others) {
  /** @param {string} wanted */
  const resolve = (wanted) =>
    fileOf(wanted, importer?.filename) ?? resolveFilename.call(this, wanted, importer, ...others);
  try {
    return resolve(name);
  } catch (error) {
    if (!name.endsWith('.js') || !importer?.filename?.endsWith('.ts')) throw error;
    return resolve(name.slice(0, -'.js'.length));
  }
};
