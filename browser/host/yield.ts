/** `harness/simulation/yield.ts` for a browser. A browser delivers a message only when the microtask queue is empty. */

const { port1, port2 } = new MessageChannel();
const waiting: (() => void)[] = [];
port1.onmessage = () => waiting.shift()!();

function message(): Promise<void> {
  return new Promise((resolve) => {
    waiting.push(resolve);
    port2.postMessage(undefined);
  });
}

/** What newer browsers have: its task costs less than a message. Missing in the types. */
const { scheduler } = globalThis as { readonly scheduler?: { yield?(): Promise<void> } };

/** Once per event, so it is a large part of the time of a run. */
export const microtasksDone: () => Promise<void> =
  scheduler?.yield === undefined ? message : scheduler.yield.bind(scheduler);

let reportRejection: (reason: unknown) => void = () => undefined;
const rejections: unknown[] = [];

/**
 * Calls `report` for the promises that were rejected and that nothing awaited. As in Node, it is called in a turn of
 * the host, and not at some event before.
 */
export function onUnhandledRejection(report: (reason: unknown) => void): void {
  reportRejection = report;
  addEventListener('unhandledrejection', (event) => {
    event.preventDefault();
    rejections.push(event.reason);
  });
}

export async function hostTurn(): Promise<void> {
  // The browser reports rejections by a task of their own, which can come after one message, but not after two.
  await message();
  await message();
  for (const reason of rejections.splice(0)) reportRejection(reason);
}
