import type { CodeWatcher, Moment } from '#harness/simulation/code-source';
import { stuck } from '#harness/verdict/verdict';

import { findEndlessWait } from './endless-wait';
import { PendingWaits } from './pending-waits';

const END = { failure: stuck('No event is left.').failure, isIdle: true, part: 2, virtualMs: 5_000 };

/** Awaits a new promise whose `resolve` is stored, once in each of the lines from 1. */
function waitAt(...moments: Partial<Moment>[]): PendingWaits {
  const waits = new PendingWaits();
  for (const [i, moment] of moments.entries()) {
    const watcher = { moment: () => ({ atMs: 0, part: 2, isAlive: () => true, ...moment }) } as CodeWatcher;
    const hooks = waits.hooks(watcher, ({ line }) => ({ file: 'a.ts', line, function: 'f' }));
    const Own = hooks.promiseClass(Promise, true, i + 1, 0) as PromiseConstructor;
    hooks.awaited(hooks.begin(), new Own(() => undefined), i + 1, 0);
  }
  return waits;
}

test('the waits of a crashed node and of an earlier case are ignored', () => {
  const waits = waitAt({}, { isAlive: () => false }, { part: 1 });
  expect(findEndlessWait(waits, END)).toMatchObject({ kind: 'fact', place: { line: 1 } });
});

test('if several lines wait, none of them is marked as certain', () => {
  expect(findEndlessWait(waitAt({}, {}), END)).toMatchObject({ kind: 'guess', place: { line: 2 } });
});

test('while events are left, a short wait is not marked', () => {
  expect(findEndlessWait(waitAt({ atMs: 4_900 }), { ...END, isIdle: false })).toBeUndefined();
});
