import { uncaughtException, unhandledRejection } from '#grader/worker/run-task';
import { lockDown } from '#harness/workers/lockdown';

import { onUnhandledRejection } from '#browser/host/yield';

import { hideGlobals } from './hide-globals';

/**
 * Makes this thread a place where solutions run: they can change nothing that others use, and their failures end their
 * run.
 */
export function prepareWorker(): void {
  const listen = addEventListener;
  lockDown();
  hideGlobals();
  onUnhandledRejection(unhandledRejection);
  listen('error', (event) => {
    event.preventDefault();
    uncaughtException(event.error);
  });
}
