import { inspect } from 'node:util';

/**
 * Matches a promise as `inspect` prints it: `Promise {…}`, or `Object [Promise] {…}` if the JavaScript built-ins are
 * frozen.
 */
const PROMISE = /(?:Object \[Promise\]|Promise) \{[^{}]*\}/g;

/** Prints an object of a solution, which may contain anything. No code of the object runs. */
export function printObject(object: unknown): string {
  const text = inspect(object, {
    depth: 3,
    customInspect: false,
    breakLength: Infinity,
    maxArrayLength: 16,
    maxStringLength: 200,
  });
  return text.replace(PROMISE, 'a Promise that was not awaited');
}
