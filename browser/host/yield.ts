/**
 * The browser's replacement for `harness/simulation/yield.ts`. It relies on the fact that a browser delivers a message
 * only when the microtask queue is empty.
 */

const { port1, port2 } = new MessageChannel();
const waiting: (() => void)[] = [];
port1.onmessage = () => waiting.shift()!();

function message(): Promise<void> {
  return new Promise((resolve) => {
    waiting.push(resolve);
    port2.postMessage(undefined);
  });
}

/**
 * Newer browsers have `scheduler.yield`, which is cheaper than posting a message. It is missing in TypeScript's types.
 */
const { scheduler } = globalThis as { readonly scheduler?: { yield?(): Promise<void> } };

/** Waits until the microtask queue is empty. It runs once per event, so it takes a large part of a run's time. */
export const microtasksDone: () => Promise<void> =
  scheduler?.yield === undefined ? message : scheduler.yield.bind(scheduler);

let reportRejection: (reason: unknown) => void = () => undefined;
const rejections: unknown[] = [];

/**
 * Calls `report` for each unhandled rejection. As in Node, the call comes in a later turn of the event loop, not at the
 * event that caused it.
 */
export function onUnhandledRejection(report: (reason: unknown) => void): void {
  reportRejection = report;
  addEventListener('unhandledrejection', (event) => {
    event.preventDefault();
    rejections.push(event.reason);
  });
}

export async function hostTurn(): Promise<void> {
  // Wait for two messages, because the browser reports unhandled rejections in a task of its own. That task can run
  // after the first message arrives, but always runs before the second does.
  await message();
  await message();
  for (const reason of rejections.splice(0)) reportRejection(reason);
}
