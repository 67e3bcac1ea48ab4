/**
 * The browser's replacement for `harness/simulation/yield.ts`. A browser starts a task only when the microtask queue is
 * empty. It reports unhandled rejections in a task of their own, which it queues at that moment.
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

/** Newer browsers have `scheduler.postTask`. It is missing in TypeScript's types. */
const { scheduler } = globalThis as {
  readonly scheduler?: { postTask(task: () => void, options: { priority: 'background' }): Promise<void> };
};

const nothing = (): void => undefined;

/**
 * Resolves when the microtask queue is empty, and all unhandled rejections have been reported. It runs once per event,
 * so it takes a large part of a run's time.
 *
 * A task of the lowest priority runs after the report. Without priorities, it takes two messages: the report can come
 * after the first one, but always comes before the second one.
 */
export function hostTurn(): Promise<void> {
  return scheduler?.postTask(nothing, { priority: 'background' }) ?? message().then(message);
}

/** Calls `report` for each unhandled rejection. */
export function onUnhandledRejection(report: (reason: unknown) => void): void {
  addEventListener('unhandledrejection', (event) => {
    event.preventDefault();
    report(event.reason);
  });
}
