/**
 * Lets the simulation wait for the code that it runs. This is the only place where the simulation uses the real event
 * loop. A browser has its own version, `browser/host/yield.ts`.
 */

/**
 * Resolves when the microtask queue is empty. It uses Node's next-tick queue, which runs only then, and costs a fifth
 * of a turn of the event loop. Call it from a microtask, that is, after some `await`: in the callback of a timer or a
 * message, Node runs the next-tick queue first.
 */
export function microtasksDone(): Promise<void> {
  return new Promise((resolve) => process.nextTick(resolve));
}

/** Completes after a turn of the host's event loop: unhandled rejections have been reported, messages have arrived. */
export function hostTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
