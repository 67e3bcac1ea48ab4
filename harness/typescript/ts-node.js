'use strict';
/**
 * ts-node loads this file before a script of the user: see "ts-node" in `tsconfig.json`. It resolves the names that
 * `package.json` cannot.
 *
 * - In a checkout, `typekv` is the source of the client, because nothing is compiled there.
 * - In a project, given code such as `#cluster/raft-node` calls the student's parts, not the stubs in the package. It
 *   shares the compiled kit with the script, so that each class exists once.
 */
const Module = require('node:module');
const { join, sep } = require('node:path');

const ROOT = join(__dirname, '..', '..');
const IS_INSTALLED = ROOT.split(sep).includes('node_modules');

/** Resolves imports from the point of view of the project that has installed this package. */
const project = Module.createRequire(join(ROOT.split(`${sep}node_modules${sep}`)[0], 'package.json'));

function fileOf(name, importer) {
  if (!IS_INSTALLED) return name === 'typekv' ? join(ROOT, 'server', 'connect', 'connect.ts') : undefined;
  const isGivenCode = importer?.startsWith(ROOT + sep) === true && importer.endsWith('.ts');
  return isGivenCode && /^#(?:labs|kit)\//.test(name) ? project.resolve(name) : undefined;
}

const resolveFilename = Module._resolveFilename;

Module._resolveFilename = function (name, importer, ...others) {
  return fileOf(name, importer?.filename) ?? resolveFilename.call(this, name, importer, ...others);
};
