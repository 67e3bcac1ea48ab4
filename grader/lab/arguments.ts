/**
 * Checks the arguments that a test gives to the API. Tests run without a type check, and a wrong argument must not cost
 * a student points.
 */
import { stackOf } from '#harness/simulation/failure-from';
import { MISTAKE_IN_TEST, RunFailed } from '#harness/verdict/verdict';

import { childrenOf } from './boundary';
import { copyData, printData } from './data';

/** The limit of a run's virtual time. */
export const RUN_MS_MAX = 60_000;

/** How long a call waits for its answer. */
export const DEFAULT_TIMEOUT_MS = 200;

/** The promises that a `Client` has returned, each with its origin. Any other promise may come from the solution. */
export const promisesOfClients = new WeakMap<object, Error>();

/**
 * Ends the run without a verdict, even if the solution catches the error.
 *
 * @param origin its stack leads to the wrong line of the test
 */
export function misuse(message: string, origin = new Error()): RunFailed {
  return new RunFailed({ verdict: 'unknown', property: MISTAKE_IN_TEST, message, stack: stackOf(origin) });
}

export function requireThat(holds: boolean, what: string, expected: string, found: unknown): asserts holds {
  if (!holds) throw misuse(`${what} must be ${expected}, but is ${printData(found)}`);
}

export function requireInteger(what: string, value: unknown, min: number): void {
  requireThat(Number.isSafeInteger(value) && (value as number) >= min, what, `a whole number from ${min}`, value);
}

export function requireDuration(what: string, value: unknown): void {
  requireThat(Number.isFinite(value) && (value as number) >= 0, what, 'a number of milliseconds', value);
}

/** A longer wait would end every run as stuck. */
export function requireWait(what: string, value: number): void {
  requireDuration(what, value);
  requireThat(value < RUN_MS_MAX, what, `less than the ${RUN_MS_MAX} ms that a run may take`, value);
}

export function requireAwaited(what: string, whole: unknown): void {
  // An invariant checks after every event, and mostly a text or a number.
  if (typeof whole !== 'object' || whole === null) return;
  const parts = new Set<unknown>([whole]);
  // The loop also visits the parts that it adds.
  for (const part of parts) {
    if (typeof part !== 'object' || part === null) continue;
    const origin = promisesOfClients.get(part);
    if (origin !== undefined)
      throw misuse(`${what} has the promise of this call instead of its result. Write await before the call`, origin);
    for (const child of childrenOf(part)) parts.add(child);
  }
}

/** A copy of the argument for a method of a service. */
export function checkedRequest(method: string, values: readonly unknown[]): unknown {
  requireText('the method', method);
  requireThat(values.length <= 1, 'the request', 'one value, such as an object', values);
  return copyData(values[0], (what) => {
    throw misuse(`the request must be plain data, but has ${what}`);
  });
}

export function requireText(what: string, value: unknown): void {
  requireThat(typeof value === 'string' && value.trim() !== '', what, 'a text', value);
}

export function requireFunction(what: string, value: unknown): void {
  requireThat(typeof value === 'function', what, 'a function', value);
}

/** Refuses a misspelled key, which would otherwise have no effect. */
export function requireKeys(what: string, value: unknown, known: readonly string[]): void {
  requireThat(typeof value === 'object' && value !== null, what, 'an object', value);
  const unknown = Object.keys(value as object).find((key) => !known.includes(key));
  if (unknown !== undefined) throw misuse(`unknown key '${unknown}' in ${what}. Available keys: ${known.join(', ')}`);
}

/** The operations that must end before their test. Otherwise their checks would never run, and the test would pass. */
export class Unfinished {
  private readonly origins = new Map<Error, string>();

  async during(name: string, run: () => Promise<void>): Promise<void> {
    const origin = new Error();
    this.origins.set(origin, name);
    try {
      await run();
    } finally {
      this.origins.delete(origin);
    }
  }

  requireNone(): void {
    const [first] = this.origins;
    if (first === undefined) return;
    const [origin, name] = first;
    throw misuse(`the test has ended before ${name}. Write await before it`, origin);
  }
}
