import { lockedBy, removedValue, storedValue, unlocked } from '#grader/parts/scenarios/mvcc/records';
import { WriteKind } from '#kit/mvcc/write';

import { hidesConflict, isWrongOutcome, losesPut } from './harm';

const COMMIT = { kind: WriteKind.Put, startTimestamp: 7n, commitTimestamp: 9n };
const ROLLBACK = { kind: WriteKind.Rollback, startTimestamp: 7n, commitTimestamp: 7n };

test('it is harmful if currentWrite misses or invents a commit, but not if it misses a rollback', () => {
  expect([isWrongOutcome(COMMIT, undefined), isWrongOutcome(undefined, COMMIT)]).toEqual([true, true]);
  expect(isWrongOutcome(ROLLBACK, undefined)).toBe(false);
});

test('it is harmful if mostRecentWrite misses a record only if that record must stop a prewrite', () => {
  expect([hidesConflict(COMMIT, undefined, 8n), hidesConflict(ROLLBACK, undefined, 7n)]).toEqual([true, true]);
  expect([hidesConflict(COMMIT, undefined, 10n), hidesConflict(ROLLBACK, undefined, 6n)]).toEqual([false, false]);
});

test('a batch is harmful if it loses or changes a put, but not for a TTL, garbage or a cancelled put', () => {
  const lock = lockedBy('k', 7n);
  expect(losesPut([lock], [])).toBe(true);
  expect(losesPut([lock], [lockedBy('k', 7n, { kind: WriteKind.Delete })])).toBe(true);
  expect(losesPut([lock], [lockedBy('k', 7n, { ttlMs: 1 }), storedValue('k', 'garbage', 7n)])).toBe(false);
  expect(losesPut([lock, unlocked('k')], [unlocked('k')])).toBe(false);
  const value = storedValue('k', 'v', 7n);
  expect(losesPut([value, removedValue('k', 7n)], [value, storedValue('k', '', 7n)])).toBe(false);
});
