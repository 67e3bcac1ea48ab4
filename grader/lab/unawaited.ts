/** Finds out which promises of the API a test has neither awaited nor chained. */
import type { ScenarioContext, UnawaitedCall } from '#harness/scenario/context';

import { misuse } from './arguments';

/** For each watched promise, the list of its run. */
const lists = new WeakMap<object, Map<object, UnawaitedCall>>();

/**
 * `await` does not call the method `then` of a native promise. But `await`, `then` and `Promise.all` all read its
 * `constructor`. A getter notices that, and unlike a subclass, it adds no microtask, which could change the trace.
 */
const WATCHED = Object.create(Promise.prototype, {
  constructor: {
    get(this: object) {
      lists.get(this)?.delete(this);
      return Promise;
    },
  },
}) as object;

/** Lists the promise of a call in `context.unawaited`, until something waits for it. */
export function watched<Result>(
  context: ScenarioContext,
  name: string,
  promise: Promise<Result>,
  origin = new Error(),
): Promise<Result> {
  context.unawaited.set(promise, { name, origin });
  lists.set(promise, context.unawaited);
  return Object.setPrototypeOf(promise, WATCHED) as Promise<Result>;
}

/** Other calls can be useful in the background. A sleep has no effect unless something waits for it. */
export async function requireSleepsAwaited({ unawaited }: ScenarioContext): Promise<void> {
  const sleeps = [...unawaited].filter(([, { name }]) => name === 'sleep');
  if (sleeps.length === 0) return;
  // An async function that returns a promise chains it only in the next microtask.
  await Promise.resolve();
  const [, call] = sleeps.find(([promise]) => unawaited.has(promise)) ?? [];
  if (call !== undefined) throw misuse(describeUnawaited(call), call.origin);
}

export function describeUnawaited({ name }: UnawaitedCall): string {
  const otherwise = name === 'sleep' ? '' : ', or void if it should run in the background';
  return `nothing waits for ${name}. Write await before it${otherwise}`;
}
