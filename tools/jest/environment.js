'use strict';

const path = require('node:path');
const vm = require('node:vm');

const { TestEnvironment } = require('jest-environment-node');

const { watchStep } = require('./watchdog.js');

/** A new context has its own of these globals. Tests need Node's, so that `instanceof` works for buffers. */
const SHARED_WITH_NODE = ['ArrayBuffer', 'Uint8Array'];

/**
 * jest's environment for Node, with two changes. A watchdog ends a test that hangs. And the global object is an
 * ordinary one: in jest's own, each use of `Map` or `Math` calls an interceptor, which makes simulations slow.
 */
module.exports = class WatchedEnvironment extends TestEnvironment {
  #file;
  /** The running tests. There are several if tests are concurrent. */
  #running = new Set();

  constructor(config, context) {
    super(config, context);
    this.#file = path.relative(config.projectConfig.rootDir, context.testPath);
    const global = vm.createContext(vm.constants.DONT_CONTEXTIFY);
    for (const name of Reflect.ownKeys(this.global))
      if (!Object.hasOwn(global, name) || SHARED_WITH_NODE.includes(name))
        Object.defineProperty(global, name, Object.getOwnPropertyDescriptor(this.global, name));
    global.global = global;
    global.Error.stackTraceLimit = this.global.Error.stackTraceLimit;
    this.global = global;
    // They would patch the former global object. Our tests use virtual time instead.
    this.fakeTimers = null;
    this.fakeTimersModern = null;
  }

  getVmContext() {
    return this.global;
  }

  /** Handles the events of jest-circus. Each event below restarts the time limits. */
  handleTestEvent({ name, test, hook }, { testTimeout }) {
    if (name === 'setup') this.#watch('while the file is loaded', testTimeout);
    else if (name === 'test_started') this.#running.add(test);
    else if (name === 'test_done') this.#running.delete(test);
    else if (name === 'hook_start') this.#watch(`${hook.type} hook`, hook.timeout || testTimeout);
    else if (name === 'test_fn_start') this.#watch(undefined, testTimeout);
    if (name === 'test_done') this.#watch(this.#running.size === 0 ? `after ${titleOf(test)}` : undefined, testTimeout);
  }

  async teardown() {
    watchStep(this.#file, 0);
    await super.teardown();
  }

  #watch(detail, defaultTimeoutMs) {
    const tests = [...this.#running];
    const name = [this.#file, tests.map(titleOf).join(', or '), detail].filter(Boolean).join(' › ');
    watchStep(name, Math.max(defaultTimeoutMs, ...tests.map(({ timeout }) => timeout ?? 0)));
  }
};

/**
 * The full title of a test, including its `describe` blocks. The outermost block is skipped: it stands for the file,
 * and has no title.
 */
function titleOf({ name, parent }) {
  return parent.parent === undefined ? name : `${titleOf(parent)} › ${name}`;
}
