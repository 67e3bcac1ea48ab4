import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardEntries } from '#grader/parts/scenarios/awkward-data';
import { EACH_LOCK } from '#grader/parts/scenarios/mvcc/each-lock';
import { extremeChanges, manyChanges } from '#grader/parts/scenarios/mvcc/extreme-data';
import { PREWRITE_KEYS } from '#grader/parts/scenarios/mvcc/real-sizes';
import { committed, committedPut, lockedBy, rolledBack, storedValue } from '#grader/parts/scenarios/mvcc/records';
import { CLUSTER_INPUTS, EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { type Data, dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { SUCCESS } from '#grader/parts/scenarios/transactions/compare-responses';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING, paddingUpTo } from '#harness/scenario/padding';
import type { WriteBatch } from '#kit/engine';
import { WriteKind } from '#kit/mvcc/write';

import { rollsBackEachLock } from './each-lock';
import { expectRequest } from './expect-request';
import { rollsBackEveryKey } from './extreme-cases';
import { rollsBackAmongPadding } from './padded-cases';

export const rollback = gradedTest('lab4c', 'rollback', {
  title: "A rollback deletes only its own transaction's lock and value. It also writes a rollback record",
  points: 2,
  settings: [EXTREME_KEYS, paddingUpTo(PREWRITE_KEYS), CLUSTER_INPUTS],
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'rollback',
  cases: () => [
    testCase("A rollback replaces its transaction's lock and value with a rollback record", ownLocks),
    testCase('A rollback writes its record even if the key has no lock', notLocked),
    testCase("A rollback writes its record, and keeps another transaction's lock and value", lockOfAnother),
    testCase('A rollback changes all keys of its request, and no others', severalKeys),
    testCase('A rollback handles each of many keys by its own state', rollsBackAmongPadding, { onlyWith: PADDING }),
    testCase('A rollback handles each of several similar keys', anyBytes),
    testCase('A repeated rollback succeeds and changes nothing', repeated),
    testCase('A rollback handles extreme keys', rollsBackEveryKey, { each: [extremeChanges], onlyWith: EXTREME_KEYS }),
    testCase('A rollback handles thousands of keys', rollsBackEveryKey, {
      each: [manyChanges],
      onlyWith: PADDING,
    }),
    testCase('A rollback removes each kind of lock', rollsBackEachLock, { each: EACH_LOCK, onlyWith: CLUSTER_INPUTS }),
  ],
});

interface Rollback {
  readonly before: WriteBatch;
  readonly keys: readonly Data[];
  readonly after: WriteBatch;
  readonly why: string;
}

/** Starts a region with the records `before`, rolls back transaction 20 on `keys`, and expects the records `after`. */
async function expectRollback(
  context: ScenarioContext,
  { before, keys, after, why }: Rollback,
): Promise<CheckedRegion> {
  const region = await CheckedRegion.start(context, before);
  await repeat(region, { keys, after, why });
  return region;
}

function repeat(region: CheckedRegion, { keys, after, why }: Omit<Rollback, 'before'>): Promise<void> {
  const request = { startVersion: 20n, keys: keys.map(dataBytes) };
  return expectRequest(region, 'kvBatchRollback', request, { property: 'rollback', response: SUCCESS, after, why });
}

const OLD = committedPut('a', 'a1', 1n, 2n);

async function ownLocks(context: ScenarioContext): Promise<void> {
  const why =
    'The lock and the value of the transaction must be gone, and a record of kind Rollback must be at its ' +
    'start timestamp.';
  const before = [...OLD, storedValue('a', 'a2', 20n), lockedBy('a', 20n)];
  await expectRollback(context, { before, keys: ['a'], after: [...OLD, rolledBack('a', 20n)], why });
  const after = [rolledBack('a', 20n)];
  for (const kind of [WriteKind.Delete, WriteKind.Lock])
    await expectRollback(context, { before: [lockedBy('a', 20n, { kind })], keys: ['a'], after, why });
}

async function notLocked(context: ScenarioContext): Promise<void> {
  const why = 'The prewrite of transaction 20 may still be in flight: it must find a record, and fail.';
  await expectRollback(context, { before: [], keys: ['a'], after: [rolledBack('a', 20n)], why });
  await expectRollback(context, { before: OLD, keys: ['a'], after: [...OLD, rolledBack('a', 20n)], why });
  const newer = [...committedPut('a', 'a3', 25n, 30n), rolledBack('a', 40n)];
  await expectRollback(context, { before: newer, keys: ['a'], after: [...newer, rolledBack('a', 20n)], why });
}

async function lockOfAnother(context: ScenarioContext): Promise<void> {
  const why =
    'The lock and the value belong to another transaction. They must stay, and transaction 20 must have a record.';
  for (const other of [10n, 30n]) {
    const before = [lockedBy('a', other), storedValue('a', 'a2', other)];
    await expectRollback(context, { before, keys: ['a'], after: [...before, rolledBack('a', 20n)], why });
  }
}

async function severalKeys(context: ScenarioContext): Promise<void> {
  const others = [
    lockedBy('b', 30n),
    storedValue('b', 'b2', 30n),
    lockedBy('d', 20n, { primary: 'a' }),
    storedValue('d', 'd2', 20n),
  ];
  const own = ['a', 'c'].flatMap((key) => [lockedBy(key, 20n, { primary: 'a' }), storedValue(key, `${key}2`, 20n)]);
  const after = [...others, ...['a', 'b', 'c'].map((key) => rolledBack(key, 20n))];
  const why =
    'The request names "a", "b" and "c". "b" is locked by another transaction, and "d" is not in the request.';
  await expectRollback(context, { before: [...own, ...others], keys: ['a', 'b', 'c'], after, why });
}

async function anyBytes(context: ScenarioContext): Promise<void> {
  const entries = context.inputs.some('similar keys', awkwardEntries());
  const keys = entries.map(({ key }) => key);
  const before = entries.flatMap(({ key, value }) => [
    lockedBy(key, 20n, { primary: 'p' }),
    storedValue(key, value, 20n),
  ]);
  const why =
    'The keys of the request are similar, but all are different. Each must be rolled back, whatever its value is.';
  await expectRollback(context, { before, keys, after: keys.map((key) => rolledBack(key, 20n)), why });
}

async function repeated(context: ScenarioContext): Promise<void> {
  const before = [lockedBy('a', 20n), storedValue('a', 'a2', 20n)];
  const after = [rolledBack('a', 20n), rolledBack('b', 20n)];
  const keys = ['a', 'b'];
  const region = await expectRollback(context, { before, keys, after, why: 'Transaction 20 is rolled back.' });
  await repeat(region, { keys, after, why: 'The request was repeated: it must succeed again and change nothing.' });
  const next = [lockedBy('a', 30n), storedValue('a', 'a3', 30n), committed('b', WriteKind.Delete, 31n, 32n)];
  await region.write(next);
  const why =
    'The request was repeated after other transactions had written the keys: it must succeed and change nothing.';
  await repeat(region, { keys, after: [...after, ...next], why });
}
