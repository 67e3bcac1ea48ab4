'use strict';
/**
 * A runner for jest's option `runner`. It hands the test files to worker processes (`worker.js`), and fails a file if
 * its process ends before it has reported.
 *
 * jest-light-runner has workers of its own, but they report as soon as the last test returns, so a later failure is
 * lost. With one worker it also runs the tests in jest's own process, where `process.exit(0)` ends the run green.
 */
const { fork } = require('node:child_process');
const { once } = require('node:events');
const { join } = require('node:path');

const { THIS_RUN } = require('./times.js');

/** @import { ChildProcess } from 'node:child_process' */
/** @import { Socket } from 'node:net' */
/** @import { Config, OnTestFailure, OnTestStart, OnTestSuccess, Test, TestWatcher } from 'jest-runner' */
/** @import { Outcome, Report, Task } from './worker.js' */

/** @typedef {[code: number | null, signal: string | null]} Exit */

module.exports = class WorkerRunner {
  #globalConfig;

  /** @param {Config.GlobalConfig} globalConfig */
  constructor(globalConfig) {
    this.#globalConfig = globalConfig;
  }

  /**
   * @param {Test[]} tests
   * @param {TestWatcher} watcher
   * @param {OnTestStart} onStart
   * @param {OnTestSuccess} onResult
   * @param {OnTestFailure} onFailure
   */
  async runTests(tests, watcher, onStart, onResult, onFailure) {
    const globalConfig = this.#globalConfig;
    if (tests.length > 0 && (globalConfig.collectCoverage || globalConfig.detectOpenHandles))
      throw new Error("This option needs jest's sandbox. Use `npm run test:sandbox`.");
    const queue = [...tests];
    const work = async () => {
      const worker = new TestProcess();
      while (queue.length > 0 && !watcher.isInterrupted()) {
        const test = /** @type {Test} */ (queue.shift());
        await onStart(test);
        const outcome = await worker.run({ globalConfig, config: test.context.config, path: test.path });
        await ('result' in outcome ? onResult(test, outcome.result) : onFailure(test, outcome.error));
      }
      const error = await worker.end();
      if (error !== undefined) throw error;
    };
    await Promise.all(Array.from({ length: globalConfig.maxWorkers }, work));
  }
};

/** Runs one test file at a time. It starts a process for the first file, and another one if that process has ended. */
class TestProcess {
  /** @type {{ child: ChildProcess, exit: Promise<Exit> } | undefined} */
  #running;

  /**
   * @param {Task} task
   * @returns {Promise<Outcome>}
   */
  async run(task) {
    const { child, exit } = (this.#running ??= startWorker());
    // Sending fails only if the process has ended, and that is reported below.
    child.send(task, () => {});
    const [report] = /** @type {Report[]} */ (await Promise.race([once(child, 'message'), exit.then(() => [])]));
    if (report === undefined) {
      this.#running = undefined;
      const { message, stack } = exitError(await exit);
      return { error: { message, stack } };
    }
    // Whatever a failed file has left running must not fail the next one.
    if (!report.hasPassed) await this.end();
    return report;
  }

  /** Ends the process. Returns an error if it has failed since its last report. */
  async end() {
    if (this.#running === undefined) return undefined;
    const { child, exit } = this.#running;
    this.#running = undefined;
    if (child.connected) child.disconnect();
    const status = await exit;
    return status[0] === 0 ? undefined : exitError(status);
  }
}

/** The worker gets no terminal, so tests behave as they do in CI, and never take the keys of --watch. */
function startWorker() {
  // tini adopts the processes that lose their parent, so that the watchdog and the table of times include them.
  const program = THIS_RUN === undefined ? {} : { execPath: 'tini', execArgv: ['-s', '-g', '--', process.execPath] };
  const child = fork(join(__dirname, 'worker.js'), { ...program, stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
  for (const name of /** @type {const} */ (['stdout', 'stderr'])) {
    const pipe = /** @type {Socket} */ (child[name]);
    pipe.on('data', (chunk) => process[name].write(chunk));
    // A process that a test has left behind may hold the pipe open.
    pipe.unref();
  }
  return { child, exit: /** @type {Promise<Exit>} */ (once(child, 'exit')) };
}

/** @param {Exit} exit */
function exitError([code, signal]) {
  return new Error(
    `The process of the tests ended with ${signal ?? `exit code ${code}`}. If it printed an error, that is above. ` +
      'Otherwise, look for process.exit and process.exitCode.',
  );
}
