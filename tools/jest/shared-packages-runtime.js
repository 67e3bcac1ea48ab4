'use strict';

const { existsSync, readdirSync } = require('node:fs');
const { createRequire, isBuiltin } = require('node:module');
const path = require('node:path');

const { default: Runtime } = require('jest-runtime');

const TestContext = require('./test-context.js');

const GROUPS_FOLDER = path.join(__dirname, '..', 'packages');

/** The groups that this process has not yet installed, by the names of their packages. */
const pendingGroups = new Map(
  readdirSync(GROUPS_FOLDER).flatMap((group) => {
    const file = path.join(GROUPS_FOLDER, group, 'package.json');
    return existsSync(file) ? Object.keys(require(file).dependencies).map((name) => [name, group]) : [];
  }),
);

/** The `require` of Node, by the folder of the importing file. */
const requires = new Map();

/**
 * jest's module loader, except that Node loads the packages, once per worker. jest would load `expect`, gRPC,
 * TypeScript and the others again for every test file. Each test file still gets its own instances of our modules, and
 * `jest.mock` still replaces a package for them. A package of `tools/packages/` is installed when a test imports it.
 */
module.exports = class SharedPackagesRuntime extends Runtime {
  requireInternalModule(from, name) {
    if (name === 'node:async_hooks' && from.includes('jest-circus')) return { AsyncLocalStorage: TestContext };
    return super.requireInternalModule(from, name);
  }

  requireModule(from, name, ...options) {
    if (!isPackage(name)) return super.requireModule(from, name, ...options);
    const [packageName] = /^(?:@[^/]+\/)?[^/]+/.exec(name);
    if (pendingGroups.has(packageName)) {
      super.requireModule(from, path.join(GROUPS_FOLDER, 'groups.ts')).installGroup(pendingGroups.get(packageName));
      pendingGroups.delete(packageName);
    }
    return requireOf(from)(name);
  }
};

function isPackage(name) {
  return name !== undefined && /^[@a-z]/.test(name) && !name.includes(':') && !isBuiltin(name);
}

function requireOf(file) {
  const folder = path.dirname(file);
  if (!requires.has(folder)) requires.set(folder, createRequire(file));
  return requires.get(folder);
}
