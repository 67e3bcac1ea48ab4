'use strict';
/**
 * A jest environment that runs tests with Node's own globals. jest's standard environment runs them in a context of
 * Node's `vm`, where each access to a global calls an interceptor: there our asynchronous simulations take 1.9 times as
 * long.
 *
 * The test files of one jest worker share the globals. Globals that a file adds are removed when the file is done. A
 * watchdog ends a test that hangs.
 */
const path = require('node:path');
const v8 = require('node:v8');
const vm = require('node:vm');

const { ModuleMocker } = require('jest-mock');

const { PassRecorder } = require('./passed-files.js');
const Watchdog = require('./watchdog.js');

// Make V8 wait longer before it optimizes a function (the default budget is 132,000), because most test files end
// before the optimization pays off. Node versions after 20 do not have this flag.
if (process.versions.node.startsWith('20.')) v8.setFlagsFromString('--interrupt-budget=1000000');

/** A placeholder for Node's own context, because jest's runtime accepts only a `vm` context. */
const NATIVE = vm.createContext(Object.freeze({}));

const { compileFunction } = vm;
// jest's runtime compiles every module with `vm.compileFunction`. Replace it, so that modules for the placeholder
// context `NATIVE` are compiled in Node's own context.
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
    this.recorder = projectConfig.displayName?.name === 'unit' ? new PassRecorder(testPath) : undefined;
    /** Set by the runtime. */
    this.sources = undefined;
  }

  async setup() {}

  handleTestEvent(event, state) {
    // Apply the `testTimeout` of this jest project, because jest-circus itself reads only the global setting.
    if (event.name === 'setup') state.testTimeout = this.testTimeoutMs ?? state.testTimeout;
    this.watchdog.handleTestEvent(event, state);
    this.recorder?.handleTestEvent(event, state, this.sources);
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
