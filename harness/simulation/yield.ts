/**
 * Lets the simulation wait for the code that it runs. This is the only place where the simulation uses the real event
 * loop. A browser has its own version, `browser/host/yield.ts`.
 */

/**
 * Resolves when the microtask queue is empty. It uses `process.nextTick`, whose callbacks run once all microtasks are
 * done. That takes a fifth of the time of a turn of the event loop.
 *
 * Call this function from a microtask, that is, after some `await`. If it is called directly from a timer or message
 * callback, Node runs the `nextTick` callback before the microtasks.
 */
export function microtasksDone(): Promise<void> {
  return new Promise((resolve) => process.nextTick(resolve));
}

/** Completes after a turn of the host's event loop: unhandled rejections have been reported, messages have arrived. */
export function hostTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
