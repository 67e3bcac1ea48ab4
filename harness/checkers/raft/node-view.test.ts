import { makeEntry } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';

import { viewNode } from './node-view';

/** Views a follower whose log is committed except for ten entries. `next` returns the first index that has changed. */
function watched(length: number) {
  const entries = Array.from({ length }, (_, i) => makeEntry(1, i + 1));
  const log = { snapshotIndex: 0, snapshotTerm: 0, entries, committed: length - 10, applied: 0, stable: length };
  const state = { config: { id: 1 }, role: 'follower', term: 2, vote: 0, members: [1], log } as unknown as RaftState;
  let change = viewNode(state, 1, undefined);
  const next = (incarnation = 1): number => (change = viewNode(state, incarnation, change.after)).firstChanged;
  return { state, entries, next };
}

test('a change of any entry of a short log is seen at once', () => {
  const { entries, next } = watched(42);
  for (const entry of entries) {
    entry.term = 2;
    expect(next()).toBe(entry.index);
  }
});

test('in a long log, a change is seen at once from the last committed entry on', () => {
  const { entries, next } = watched(1_000);
  for (const entry of entries.slice(989)) {
    entry.data = Uint8Array.of(1);
    expect(next()).toBe(entry.index);
  }
});

test.each<[string, (state: RaftState) => unknown]>([
  ['a later entry has changed', ({ log }) => (log.entries[995]!.term = 2)],
  ['the log is shorter', ({ log }) => log.entries.pop()],
  ['the term has changed', (state) => state.term++],
  ['the role has changed', (state) => (state.role = 'candidate')],
])('a change of an old committed entry is seen at once if %s', (_, hint) => {
  const { state, entries, next } = watched(1_000);
  entries[4]!.term = 2;
  hint(state);
  expect(next()).toBe(5);
});

test('a change of an old committed entry is seen at once after a restart', () => {
  const { entries, next } = watched(1_000);
  entries[4]!.term = 2;
  expect(next(2)).toBe(5);
});

test('without a hint, a change of an old committed entry is seen once, within one view per 32 entries', () => {
  const { entries, next } = watched(1_000);
  entries[4]!.term = 2;
  expect(Array.from({ length: 31 }, () => next()).filter(Number.isFinite)).toEqual([5]);
});
