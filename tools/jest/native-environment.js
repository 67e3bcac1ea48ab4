'use strict';
/**
 * A jest environment that runs tests with Node's own globals. jest's standard environment runs them in a context of
 * Node's `vm`, where each access to a global calls an interceptor: there our asynchronous simulations take 1.9 times as
 * long.
 *
 * The test files of one jest worker share the globals. Globals that a file adds are removed when the file is done. The
 * files do not share our modules. A watchdog ends a test that hangs.
 */
const path = require('node:path');
const v8 = require('node:v8');
const vm = require('node:vm');

const { ModuleMocker } = require('jest-mock');

const Watchdog = require('./watchdog.js');

// Most test files end before optimized code pays for its compilation, so V8 optimizes later than by default (132,000).
// Later versions lack the flag.
if (process.versions.node.startsWith('20.')) v8.setFlagsFromString('--interrupt-budget=1000000');

/** A placeholder for Node's own context, because jest's runtime accepts only a `vm` context. */
const NATIVE = vm.createContext(Object.freeze({}));

const { compileFunction } = vm;
// jest's runtime compiles every module with this function.
vm.compileFunction = (code, parameters, options) =>
  options?.parsingContext === NATIVE
    ? compileModule(code, parameters, options)
    : compileFunction(code, parameters, options);

/**
 * The compiled modules by file. Each call of such a function creates a new instance of the module, so test files can
 * share it.
 */
const compiled = new Map();

function compileModule(code, parameters, options) {
  if (compiled.get(options.filename)?.code !== code)
    compiled.set(options.filename, {
      code,
      run: compileFunction(code, parameters, { ...options, parsingContext: undefined }),
    });
  return compiled.get(options.filename).run;
}

module.exports = class NativeEnvironment {
  constructor({ projectConfig }, { testPath }) {
    this.global = globalThis;
    this.moduleMocker = new ModuleMocker(globalThis);
    this.fakeTimers = null;
    this.fakeTimersModern = null;
    this.conditions = projectConfig.testEnvironmentOptions.customExportConditions;
    this.globalsBefore = Object.getOwnPropertyDescriptors(globalThis);
    this.exitBefore = process.exit;
    this.testTimeoutMs = projectConfig.testTimeout;
    this.watchdog = new Watchdog(path.relative(projectConfig.rootDir, testPath));
  }

  async setup() {}

  handleTestEvent(event, state) {
    // jest-circus reads only the timeout of the whole run, not that of the project.
    if (event.name === 'setup') state.testTimeout = this.testTimeoutMs ?? state.testTimeout;
    this.watchdog.handleTestEvent(event, state);
  }

  /** Restores the globals: jest replaces the console and `process.exit`, and adds `test`, `expect` and others. */
  async teardown() {
    this.watchdog.stop();
    process.exit = this.exitBefore;
    Object.defineProperty(globalThis, 'console', this.globalsBefore.console);
    const added = Reflect.ownKeys(globalThis).filter((name) => !Object.hasOwn(this.globalsBefore, name));
    for (const name of added) Reflect.deleteProperty(globalThis, name);
  }

  exportConditions() {
    return this.conditions;
  }

  getVmContext() {
    return NATIVE;
  }
};
