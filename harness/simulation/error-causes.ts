/** A solution may wrap an error in another one. These functions look inside, and never throw. */
import { attempt } from '#harness/trace/attempt';

/** A getter of a solution could return new causes forever. */
const CAUSES_MAX = 100;

/** A thrown value and all that it wraps, outermost first: in `cause`, an `AggregateError`, or a `SuppressedError`. */
export function withCauses(thrown: unknown): unknown[] {
  const found = new Set([thrown]);
  for (const each of found) {
    if (found.size > CAUSES_MAX) break;
    for (const inner of attempt(() => wrappedBy(each)) ?? []) if (inner !== undefined) found.add(inner);
  }
  return [...found];
}

function wrappedBy(wrapper: unknown): unknown[] {
  const { cause, error, suppressed, errors } = wrapper as Record<string, unknown>;
  const listed: unknown[] = Array.isArray(errors) ? errors : [];
  const length = Math.min(listed.length, CAUSES_MAX);
  return [cause, error, suppressed, ...Array.from({ length }, (_, i) => listed[i])];
}

/** The errors that simulations have injected as faults. */
export const injectedErrors = new WeakSet<object>();

/** The injected error that a thrown value is or wraps. */
export function injectedCause(thrown: unknown): object | undefined {
  return withCauses(thrown).find((each): each is object => injectedErrors.has(each as object));
}
