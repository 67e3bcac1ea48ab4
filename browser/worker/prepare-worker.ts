import { onUnhandledRejection } from '#browser/host/yield';
import { uncaughtException, unhandledRejection } from '#grader/worker/run-task';
import { lockDown } from '#harness/workers/lockdown';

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

/**
 * Removes the globals that only a browser has, such as `name` and `close`. So a solution that forgot to declare such a
 * variable fails as it does in Node. Code that has already imported a global keeps it.
 */
function hideGlobals(): void {
  for (
    let owner: object | null = globalThis;
    owner !== null && owner !== Object.prototype;
    owner = Object.getPrototypeOf(owner) as object | null
  ) {
    for (const name of Object.getOwnPropertyNames(owner))
      if (BROWSER_ONLY.has(name)) Reflect.deleteProperty(owner, name);
  }
}

const BROWSER_ONLY: ReadonlySet<string> = new Set([
  'name',
  'self',
  'origin',
  'close',
  'location',
  'status',
  'caches',
  'fonts',
  'isSecureContext',
]);
