'use strict';
/**
 * A process of `runner.js`. It runs each test file with jest-light-runner: in Node itself, without a sandbox.
 *
 * An uncaught error or an unhandled rejection ends the process, as in any program, and so fails the current file.
 */
const { once } = require('node:events');
const { registerHooks } = require('node:module');
const { relative } = require('node:path');
const { inspect } = require('node:util');

require('#harness/typescript/register');
const { useCondition } = require('#harness/typescript/find-own-file');
const { load } = require('./import-hook.js');
const { THIS_RUN, startTiming } = require('./times.js');
const { project, stopWatching, watchOrphans, watchStep } = require('./watchdog.js');

/** @import { Config, OnTestFailure, OnTestSuccess } from 'jest-runner' */

/** @typedef {{ globalConfig: Config.GlobalConfig, config: Config.ProjectConfig, path: string }} Task */
/** @typedef {{ result: Parameters<OnTestSuccess>[1] } | { error: Parameters<OnTestFailure>[1] }} Outcome */
/** @typedef {Outcome & { hasPassed: boolean }} Report */

/** How long the timers, sockets and processes of a file may outlive its last test. */
const LEFTOVER_MS = 45_000;

// As in jest's own environment.
Error.stackTraceLimit = 100;

// An error in an explanation must fail our tests. See grader/run/explain/omissions.ts.
process.env.TYPEKV_STRICT = '1';

// A jest that a test starts is no part of this run.
delete process.env.TEST_TIMES;

if (THIS_RUN !== undefined) watchOrphans();
useCondition('reference');
registerHooks({ load });

process.once('disconnect', () => process.exit());
process.on('message', async (/** @type {Task} */ task) => {
  const endTiming = startTiming(task.path);
  const timeoutMs = task.globalConfig.testTimeout ?? task.config.testTimeout ?? 0;
  const outcome = await runFile(task, timeoutMs);
  // A failed test may have skipped its cleanup. Waiting for that would only replace its message with a timeout.
  const hasPassed = 'result' in outcome && outcome.result.numFailingTests === 0;
  if (hasPassed) await waitUntilIdle(relative(process.cwd(), task.path), Math.min(timeoutMs, LEFTOVER_MS));
  endTiming(hasPassed ? 'passed' : 'failed');
  process.send?.({ ...outcome, hasPassed });
});

/**
 * Calls jest-light-runner as jest does. With one worker, it runs the file in this process.
 * @param {Task} task
 * @param {number} timeoutMs
 */
async function runFile({ globalConfig, config, path }, timeoutMs) {
  const { default: LightRunner } = await import('jest-light-runner');
  Object.assign(project, { name: config.displayName?.name, timeoutMs });
  /** @type {Outcome | undefined} */
  let outcome;
  await new LightRunner({ ...globalConfig, maxWorkers: 1 }).runTests(
    [{ path, context: { config } }],
    undefined,
    async () => {},
    (_, result) => (outcome = { result }),
    (_, error) => (outcome = { error: { message: error?.message ?? inspect(error), stack: error?.stack ?? '' } }),
  );
  return /** @type {Outcome} */ (outcome);
}

/**
 * Waits until the event loop is empty, because a callback of the file can fail until then.
 * @param {string} name
 * @param {number} timeoutMs
 */
async function waitUntilIdle(name, timeoutMs) {
  watchStep(
    `${name} left a timer, a socket or a process open. Try npm run test:sandbox -- --detectOpenHandles.`,
    timeoutMs,
  );
  process.channel?.unref();
  await once(process, 'beforeExit');
  process.channel?.ref();
  stopWatching();
  if (process.exitCode) process.exit();
}
