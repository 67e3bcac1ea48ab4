'use strict';

const { createRequire, isBuiltin } = require('node:module');
const path = require('node:path');

const { default: Runtime } = require('jest-runtime');

const TestContext = require('./test-context.js');

/** The `require` of Node, by the folder of the importing file. */
const requires = new Map();

/**
 * jest's module loader, except that Node loads the packages, once per worker. jest would load `expect`, gRPC,
 * TypeScript and the others again for every test file. Each test file still gets its own instances of our modules, and
 * `jest.mock` still replaces a package for them.
 */
module.exports = class SharedPackagesRuntime extends Runtime {
  requireInternalModule(from, name) {
    if (name === 'node:async_hooks' && from.includes('jest-circus')) return { AsyncLocalStorage: TestContext };
    return super.requireInternalModule(from, name);
  }

  requireModule(from, name, ...options) {
    return isPackage(name) ? requireOf(from)(name) : super.requireModule(from, name, ...options);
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
