import {
  committed,
  committedPut,
  lockedBy,
  removedValue,
  rolledBack,
  storedValue,
  unlocked,
} from '#grader/parts/scenarios/mvcc/records';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { WriteKind } from '#kit/mvcc/write';

import { ABORT, SUCCESS } from './compare-responses';
import { type Disks, damagesData, misleadsClient } from './harm';
import { commitOf, getAt, prewriteOf, put } from './requests';

const OLD = committedPut('k', 'old', 2n, 4n);
const LOCKED = [lockedBy('k', 7n), storedValue('k', 'new', 7n)];
const COMMIT = [unlocked('k'), committed('k', WriteKind.Put, 7n, 9n)];
const ROLLBACK = [unlocked('k'), removedValue('k', 7n), rolledBack('k', 7n)];

function disks(records: WriteBatch, changes: WriteBatch = []): Disks {
  const before = MemTree.empty().apply(records);
  return { before, after: before.apply(changes) };
}

test('a read misleads if its value is wrong or may still change, but not if it is refused or malformed', () => {
  const misleads = (version: bigint, response: unknown): boolean =>
    misleadsClient('kvGet', getAt(version, 'k'), response, disks([...OLD, ...LOCKED]));
  const old = { value: bytesOf('old') };
  expect([misleads(5n, { notFound: true }), misleads(3n, old), misleads(8n, old)]).toEqual([true, true, true]);
  expect([misleads(7n, old), misleads(5n, ABORT), misleads(5n, undefined)]).toEqual([false, false, false]);
});

test('a scan misleads if it omits a key, unless it has reached its limit or reports an error', () => {
  const region = disks(['a', 'b'].flatMap((key) => committedPut(key, 'v', 2n, 4n)));
  const misleads = (limit: number, ...pairs: object[]): boolean =>
    misleadsClient('kvScan', { startKey: EMPTY_BYTES, limit, version: 5n }, { pairs }, region);
  const [a, b] = [put('a', 'v'), put('b', 'v')];
  expect([misleads(2, a), misleads(1, b), misleads(2, a, a)]).toEqual([true, true, true]);
  expect([misleads(1, a), misleads(1, a, b), misleads(2, { ...a, ...ABORT })]).toEqual([false, false, false]);
});

test('a successful prewrite misleads if it has no effect, or passes a conflict that the page does not waive', () => {
  const misleads = (records: WriteBatch, changes: WriteBatch): boolean =>
    misleadsClient('kvPrewrite', prewriteOf(7n, [put('k', 'new')]), { errors: [] }, disks(records, changes));
  expect(misleads([], [lockedBy('k', 7n)])).toBe(true);
  expect(misleads([rolledBack('k', 7n)], LOCKED)).toBe(true);
  expect(misleads(committedPut('k', 'v', 5n, 8n), LOCKED)).toBe(true);
  expect(misleads([rolledBack('k', 8n)], LOCKED)).toBe(false);
  expect(misleads([...LOCKED, ...COMMIT], [])).toBe(false);
});

test('a commit may refuse needlessly, but must not deny a commit or invent one', () => {
  const misleads = (response: object, records: WriteBatch): boolean =>
    misleadsClient('kvCommit', commitOf(7n, 9n, 'k'), response, disks(records));
  expect([misleads(ABORT, LOCKED), misleads(ABORT, COMMIT), misleads(SUCCESS, ROLLBACK)]).toEqual([false, true, true]);
});

test('a status check may roll back too early, but its rollback must be final', () => {
  const request = { primaryKey: bytesOf('k'), lockTs: 7n, currentTs: 8n };
  const isUnsafe = (changes: WriteBatch): boolean =>
    misleadsClient('kvCheckTxnStatus', request, { lockTtl: 0, commitVersion: 0n }, disks(LOCKED, changes)) ||
    damagesData('kvCheckTxnStatus', request, disks(LOCKED, changes));
  expect([isUnsafe(ROLLBACK), isUnsafe([unlocked('k')]), isUnsafe([])]).toEqual([false, true, true]);
});

test('a lost version, a lost lock and a commit at another timestamp are damage, but garbage is not', () => {
  const damages = (changes: WriteBatch, start = 7n): boolean =>
    damagesData('kvCommit', commitOf(start, 9n, 'k'), disks([...OLD, ...LOCKED], changes));
  expect(damages([...COMMIT, removedValue('k', 2n)])).toBe(true);
  expect(damages([unlocked('k')], 6n)).toBe(true);
  expect(damages([unlocked('k'), committed('k', WriteKind.Put, 7n, 8n)])).toBe(true);
  expect(damages([...COMMIT, storedValue('k', 'garbage', 9n), rolledBack('k', 5n)])).toBe(false);
});
