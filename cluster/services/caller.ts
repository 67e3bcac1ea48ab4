import type { StorageReader } from '#kit/storage';
import { Unavailable } from '#kit/unavailable';

/** The client of a request, as a store sees it. It **leaves** when its deadline passes or its connection closes. */
export interface Caller {
  readonly hasLeft: boolean;
  /**
   * Calls `listener` once when the caller leaves, but never synchronously.
   * @returns a function that removes the listener
   */
  onLeave(listener: () => void): () => void;
  /** Present if answers have to cross a network. */
  readonly backlog?: ClientBacklog | undefined;
  /** Present if the store limits the bytes that requests read. */
  readonly meter?: ReadMeter;
}

/** The answers that a client has not received yet. */
export interface ClientBacklog {
  /** Whether a further large answer should not be begun, because it would wait for too long. */
  readonly isLong: boolean;
  /** The bytes that the client's requests in progress have read. Their meters keep this number. */
  readBytes: number;
}

/** Counts the bytes that one request has read. */
export interface ReadMeter {
  /** Wraps the request's reader. Its reads fail if the store has no room for them. */
  watch(reader: StorageReader): StorageReader;
  /** Says that the request no longer holds what it has read so far. */
  release(): void;
}

/** The error of a scan whose answer could not be sent. Clients recognize the words "larger than", and ask for less. */
export class AnswerTooLarge extends Error {
  override readonly name = 'AnswerTooLarge';

  constructor(maxBytes: number) {
    super(`the response is larger than ${maxBytes} bytes`);
  }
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
