/**
 * Checks the arguments that a test gives to the API. Tests run without a type check, and a wrong argument must not cost
 * a student points.
 */
import { stackOf } from '#harness/simulation/failure-from';
import { RunFailed } from '#harness/verdict/verdict';

import { printData } from './data';

/** The property of a run that has no verdict, because its test is wrong. */
export const MISTAKE_IN_TEST = 'error in the test';

/** Ends the run without a verdict, even if the solution catches the error. */
export function misuse(message: string): RunFailed {
  return new RunFailed({ verdict: 'unknown', property: MISTAKE_IN_TEST, message, stack: stackOf(new Error()) });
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
