import { Unavailable } from '#kit/unavailable';

/** The client of a request, as a store sees it. It **leaves** when its deadline passes or its connection closes. */
export interface Caller {
  readonly hasLeft: boolean;
  /**
   * Calls `listener` once when the caller leaves, but never synchronously.
   * @returns a function that removes the listener
   */
  onLeave(listener: () => void): () => void;
}

/** The error of a request that was dropped before it had any effect. */
export class CallerLeft extends Unavailable {
  constructor() {
    super('the request was dropped, because it had waited for longer than its client');
  }
}

/**
 * Waits in a queue, for as long as the caller does.
 * @param caller `undefined` never leaves
 * @param enqueue adds `wake` to the queue, and returns a function that removes it again
 * @throws CallerLeft if the caller has left
 */
export function waitInQueue(caller: Caller | undefined, enqueue: (wake: () => void) => () => void): Promise<void> {
  return new Promise((resolve, reject) => {
    const stopWatching = caller?.onLeave(() => {
      dequeue();
      reject(new CallerLeft());
    });
    const dequeue = enqueue(() => {
      stopWatching?.();
      resolve();
    });
  });
}
