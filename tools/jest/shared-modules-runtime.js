'use strict';

const { createRequire, isBuiltin } = require('node:module');
const path = require('node:path');

const { default: Runtime } = require('jest-runtime');

const { plainExports } = require('#harness/typescript/plain-exports');

const { noteModule, notePackage } = require('./inputs.js');
const Sources = require('./sources.js');
const TestContext = require('./test-context.js');

/** The `require` of Node, by the folder of the importing file. */
const requires = new Map();

/** Matches a test file that replaces modules or asks for new instances. It shares none of our modules. */
const NEEDS_OWN_MODULES = /\bjest\s*\.(?:mock|doMock|resetModules|isolateModules)/;

/** The exports that importers get, by the exports of the compiled module. */
const plain = new WeakMap();

/** The `SharedModules` of this process, by jest project. */
const sharedByProject = new Map();

/**
 * jest's module loader, except that a worker loads most modules only once. jest would load all of them again for every
 * test file, and V8 would have to optimize them again.
 *
 * - Node loads the packages. `jest.mock` still replaces a package for our modules.
 * - The files of the unit tests share our modules that have no state: see `sources.js`.
 */
module.exports = class SharedModulesRuntime extends Runtime {
  #shared;
  #isSharing;

  constructor(...parameters) {
    super(...parameters);
    const [config, environment, , , , , testPath, { collectCoverage, watch, watchAll }] = parameters;
    // In watch mode, files change while the process lives. Coverage is counted per test file.
    const isFresh = watch || watchAll || collectCoverage;
    if (isFresh || !sharedByProject.has(config.id)) sharedByProject.set(config.id, new SharedModules(...parameters));
    this.#shared = sharedByProject.get(config.id);
    this.#shared.current = this;
    environment.sources = this.#shared.sources;
    this.#isSharing =
      !isFresh &&
      config.displayName?.name === 'unit' &&
      !NEEDS_OWN_MODULES.test(this.#shared.sources.get(testPath).text);
  }

  requireInternalModule(from, name) {
    if (name === 'node:async_hooks' && from.includes('jest-circus')) return { AsyncLocalStorage: TestContext };
    return super.requireInternalModule(from, name);
  }

  requireModule(from, name, options, ...others) {
    if (isPackage(name)) return this.#requirePackage(from, name);
    const file = options?.isInternalModule ? undefined : this.#shared.ownFile(from, name);
    if (file === undefined) return super.requireModule(from, name, options, ...others);
    noteModule(file);
    const { text, isShared } = this.#shared.sources.get(file);
    const exports =
      isShared && this.#isSharing ? this.#shared.load(from, name) : super.requireModule(from, name, options, ...others);
    if (!(exports instanceof Object)) return exports;
    if (!plain.has(exports)) plain.set(exports, plainExports(exports, text));
    return plain.get(exports);
  }

  /** Stack traces need the source maps of both kinds of modules, also of those that are loaded later. */
  getSourceMaps() {
    const [own, shared] = [super.getSourceMaps(), this.#shared.getSourceMaps()];
    return Object.assign(new Map(), { get: (file) => own.get(file) ?? shared.get(file) });
  }

  #requirePackage(from, name) {
    const [packageName] = /^(?:@[^/]+\/)?[^/]+/.exec(name);
    notePackage(packageName);
    return requireOf(from)(name);
  }
};

/** The registry of the shared modules. It is never torn down. */
class SharedModules extends Runtime {
  /** The runtime of the running test file. */
  current;
  sources = new Sources((from, name) => this.ownFile(from, name));
  #resolved = new Map();
  #resolve;

  constructor(config, environment, resolver, transformer, _fileTexts, ...others) {
    super(config, environment, resolver, transformer, new Map(), ...others);
    const conditions = environment.exportConditions();
    this.#resolve = (folder, name) => {
      try {
        return resolver.resolveModuleFromDirIfExists(folder, name, { conditions }) ?? undefined;
      } catch {
        // The name is only a text in a test, or else jest reports it when it is imported.
        return undefined;
      }
    };
  }

  /** The file of one of our own modules, or `undefined` for any other name. */
  ownFile(from, name) {
    if (name === undefined || !(/^[#.]/.test(name) || path.isAbsolute(name))) return undefined;
    const key = `${path.dirname(from)}\0${name}`;
    if (!this.#resolved.has(key)) this.#resolved.set(key, this.#resolve(path.dirname(from), name));
    return this.#resolved.get(key);
  }

  load(from, name) {
    return super.requireModule(from, name);
  }

  /** A shared module may import another one late, and must then get the instance that the running test file has. */
  requireModule(from, name, ...others) {
    const file = this.ownFile(from, name);
    // The name may be computed, and the module may keep the result for later test files.
    if (file !== undefined) this.sources.get(from).imports.add(file);
    return this.current.requireModule(from, name, ...others);
  }
}

function isPackage(name) {
  return name !== undefined && /^[@a-z]/.test(name) && !name.includes(':') && !isBuiltin(name);
}

function requireOf(file) {
  const folder = path.dirname(file);
  if (!requires.has(folder)) requires.set(folder, createRequire(file));
  return requires.get(folder);
}
