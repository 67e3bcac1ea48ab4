import { randomInt } from 'node:crypto';
import type { Runtime, Timer } from '#kit/runtime';

/** Node's `setTimeout` turns a longer delay than this, which is 24.8 days, into 1 ms. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

/** Like `setTimeout`, for a delay of any length. */
function setLongTimeout(delayMs: number, callback: () => void): Timer {
  let timeout: NodeJS.Timeout;
  const wait = (leftMs: number): void => {
    if (leftMs > TIMEOUT_MS_MAX) timeout = setTimeout(wait, TIMEOUT_MS_MAX, leftMs - TIMEOUT_MS_MAX);
    else timeout = setTimeout(callback, leftMs);
  };
  wait(delayMs);
  return { cancel: () => clearTimeout(timeout) };
}

/** The `Runtime` of a real process. */
export class ProcessRuntime implements Runtime {
  /** @param failed called with an exception of a timer's callback, which would otherwise be unhandled */
  constructor(private readonly failed: (error: unknown) => void) {}

  now(): number {
    return performance.now();
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    return setLongTimeout(delayMs, () => {
      try {
        callback();
      } catch (error) {
        this.failed(error);
      }
    });
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => setLongTimeout(delayMs, resolve));
  }

  random(bound: number): number {
    return randomInt(bound);
  }

  log(message: string): void {
    process.stderr.write(`${message}\n`);
  }
}
