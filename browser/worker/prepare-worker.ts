import { uncaughtException, unhandledRejection } from '#grader/worker/run-task';
import { lockDown } from '#harness/workers/lockdown';

import { onUnhandledRejection } from '#browser/host/yield';

import { hideGlobals } from './hide-globals';

/**
 * Prepares this thread to run solutions: they cannot modify shared state, and their failures end only their own run.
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
