import { compareDisks } from '#grader/parts/scenarios/mvcc/compare-records';
import { committedPut, lockedBy, removedValue, rolledBack, storedValue } from '#grader/parts/scenarios/mvcc/records';
import { modelOfKey } from '#grader/parts/scenarios/mvcc/region-model';
import type { Overlooked } from '#harness/verdict/detail';
import { bytesOf } from '#kit/bytes';
import { MemTree } from '#kit/engines/mem-tree';
import { aborted, locked } from '#kit/mvcc/key-errors';

import { hasAllowedErrors } from './prewrite-errors';
import { prewriteOf, remove } from './requests';

const DISK = MemTree.empty().apply([
  lockedBy('a', 3n),
  storedValue('a', 'v', 3n),
  ...committedPut('b', 'v', 8n, 9n),
  rolledBack('c', 5n),
]);

test.each([
  ['the value of a rollback', [storedValue('c', 'v', 5n)], 0],
  ['a value at the commit timestamp', [storedValue('b', 'v', 9n)], 0],
  ['a lost value of a lock', [removedValue('a', 3n)], 1],
  ['a changed value of a commit', [storedValue('b', 'w', 8n)], 2],
  ['another lock with its value', [lockedBy('d', 5n), storedValue('d', 'v', 5n)], 2],
  ['another rollback record', [rolledBack('d', 5n)], 1],
])('a test that overlooks garbage counts %s only if a request can see it', (_, changes, differences) => {
  const found = DISK.apply(changes);
  expect(compareDisks(DISK, found, ['garbage'])).toHaveLength(differences);
  expect(compareDisks(DISK, found)).not.toEqual([]);
});

const REQUEST = prewriteOf(7n, ['a', 'b'].map(remove));
const regionOf = (key: Uint8Array) => modelOfKey(DISK, key);
const at = (conflictTs: bigint) => ({ conflict: { conflictTs } });
const lockError = (disk: MemTree, key: string) => locked(bytesOf(key), modelOfKey(disk, bytesOf(key)).locks[0]!);
const [LOCK, CONFLICT] = [lockError(DISK, 'a'), at(9n)];
const TESTS: Overlooked[] = [[], ['fields of errors']];

test.each([
  ['another order', [CONFLICT, LOCK], [0, 1]],
  ['one of its errors', [CONFLICT], [0, 1]],
  ['another conflictTs', [LOCK, { conflict: { conflictTs: 8n } }], [1]],
  ['a text beside a lock', [{ ...LOCK, retryable: 'locked' }, CONFLICT], [1]],
  ['another TTL of a lock', [{ locked: { ...LOCK.locked, lockTtl: 1 } }, CONFLICT], []],
  ['another kind of error', [LOCK, aborted('conflict')], []],
  ['one error twice', [LOCK, LOCK], []],
  ['no error', [], []],
  ['no list', undefined, []],
])('a prewrite with %s passes only the tests that allow or overlook it', (_, errors, passed) => {
  const passes = (i: number) => hasAllowedErrors(regionOf, REQUEST, { errors }, TESTS[i]);
  expect([...TESTS.keys()].filter(passes)).toEqual(passed);
});

test('a prewrite may report some of its errors, in any order', () => {
  const disk = DISK.apply([lockedBy('d', 4n)]);
  const regionOfKey = (key: Uint8Array) => modelOfKey(disk, key);
  const request = prewriteOf(7n, ['a', 'b', 'd'].map(remove));
  const [first, last] = [lockError(disk, 'a'), lockError(disk, 'd')];
  expect(hasAllowedErrors(regionOfKey, request, { errors: [last, first] })).toBe(true);
});

test('a prewrite may make another choice for each key, even if its conflicts name no key', () => {
  const disk = MemTree.empty().apply([
    ...['a', 'b'].flatMap((key) => [lockedBy(key, 3n), rolledBack(key, 12n)]),
    ...committedPut('c', 'v', 8n, 9n),
    rolledBack('c', 11n),
    rolledBack('d', 11n),
  ]);
  const regionOfKey = (key: Uint8Array) => modelOfKey(disk, key);
  const request = prewriteOf(7n, ['a', 'b', 'c', 'd'].map(remove));
  const [lockOfA, lockOfB] = [lockError(disk, 'a'), lockError(disk, 'b')];
  const isAllowed = (...errors: unknown[]) => hasAllowedErrors(regionOfKey, request, { errors });
  expect(isAllowed(at(12n), lockOfA, at(11n), at(9n))).toBe(true);
  expect(isAllowed(at(12n), lockOfA, lockOfB)).toBe(false);
  expect(isAllowed(at(11n), at(11n), at(9n))).toBe(false);
});
