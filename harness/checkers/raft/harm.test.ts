import { makeEntry } from '#kit/raft/message';
import type { LogState } from '#kit/raft/state';

import { appliesWrongEntry, forgetsVote, harmsLog, lacksEntry } from './harm';

const entriesOf = (terms: number[]) => terms.map((term, i) => makeEntry(term, i + 1));

const ENTRIES = entriesOf([1, 1, 2]);
const LOG: LogState = { snapshotIndex: 0, snapshotTerm: 0, entries: ENTRIES, committed: 1, applied: 1, stable: 2 };

function harms(found: Partial<LogState>, promised?: number): boolean {
  return harmsLog({ ...LOG, ...found }, LOG, promised);
}

test('a vote is forgotten if it changes within its term, or if the term goes back', () => {
  const before = { term: 2, vote: 3 };
  expect(forgetsVote(before, { term: 2, vote: 0 })).toBe(true);
  expect(forgetsVote(before, { term: 1, vote: 3 })).toBe(true);
  expect(forgetsVote(before, { term: 3, vote: 0 })).toBe(false);
  expect(forgetsVote({ term: 2, vote: 0 }, before)).toBe(false);
});

test('applying fewer entries is harmless, and skipping one or applying an uncommitted one is not', () => {
  expect(appliesWrongEntry(ENTRIES.slice(0, 1), ENTRIES)).toBe(false);
  expect(appliesWrongEntry(ENTRIES.slice(1), ENTRIES)).toBe(true);
  expect(appliesWrongEntry(ENTRIES, ENTRIES.slice(0, 2))).toBe(true);
});

test('persisting an entry again is harmless, and omitting one is not', () => {
  expect(lacksEntry(ENTRIES, ENTRIES.slice(1))).toBe(false);
  expect(lacksEntry(ENTRIES.slice(1), ENTRIES)).toBe(true);
});

test.each(['committed', 'applied', 'stable'] as const)('%s harms a log only if it is too high', (field) => {
  expect(harms({ [field]: LOG[field] + 1 })).toBe(true);
  expect(harms({ [field]: LOG[field] - 1 })).toBe(false);
});

test('a log may discard applied entries, and no others', () => {
  expect(harms({ snapshotIndex: 1, snapshotTerm: 1, entries: ENTRIES.slice(1) })).toBe(false);
  expect(harms({ snapshotIndex: 2, snapshotTerm: 1, entries: ENTRIES.slice(2) })).toBe(true);
});

test('a log that keeps its old entries is harmful only if it has acknowledged the new ones', () => {
  const old = { entries: entriesOf([1, 1, 1]), stable: 3 };
  expect(harms(old, 2)).toBe(false);
  expect(harms(old, 3)).toBe(true);
});
