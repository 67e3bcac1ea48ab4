'use strict';

const { AsyncLocalStorage } = require('node:async_hooks');

/**
 * Replaces the `AsyncLocalStorage` in which jest-circus stores the running test. Before Node 24, an enabled
 * `AsyncLocalStorage` runs a hook for every promise, and a simulation consists of promises. jest-circus also creates
 * one per test file and never disables it, so each file would be slower than the one before.
 *
 * Tests that run one after the other need only a variable. Concurrent tests get a real storage, until the last of them
 * ends.
 */
module.exports = class TestContext {
  #sequential = undefined;
  #concurrent = new AsyncLocalStorage();
  #concurrentCalls = 0;

  getStore() {
    return this.#concurrent.getStore() ?? this.#sequential;
  }

  /** `callback` is a test or a hook, and returns a promise. */
  run(context, callback) {
    return context.test?.concurrent ? this.#runConcurrent(context, callback) : this.#runSequential(context, callback);
  }

  async #runSequential(context, callback) {
    const outer = this.#sequential;
    this.#sequential = context;
    try {
      return await callback();
    } finally {
      this.#sequential = outer;
    }
  }

  async #runConcurrent(context, callback) {
    this.#concurrentCalls++;
    try {
      return await this.#concurrent.run(context, callback);
    } finally {
      if (--this.#concurrentCalls === 0) this.#concurrent.disable();
    }
  }
};
