import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { OWN_DELETE, UNUSED } from '#grader/parts/scenarios/mvcc/padded-keys';
import { committed, committedPut, lockedBy, storedValue } from '#grader/parts/scenarios/mvcc/records';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { ABORT } from '#grader/parts/scenarios/transactions/compare-responses';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { WriteKind } from '#kit/mvcc/write';

import { expectRequest } from './expect-request';
import { committedMeanwhile, oneKeyIsCommitted } from './padded-cases';

export const committedStays = gradedTest('lab4c', 'committed-stays', {
  title: "A rollback fails and writes nothing if the transaction has already committed one of the request's keys",
  points: 1,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'committed-transactions',
  cases: () => [
    testCase('A rollback of a committed key fails, whatever the kind of its record is', oneKey),
    testCase('A rollback of a committed key fails, even if the key has newer records', newerRecords),
    testCase('A rollback changes none of its keys if one of them is committed', severalKeys),
    testCase('One of many keys makes a rollback fail', oneKeyIsCommitted, {
      each: [OWN_DELETE, UNUSED],
      onlyWith: PADDING,
    }),
    testCase('A large rollback checks its keys while it holds their latches', committedMeanwhile, {
      onlyWith: PADDING,
    }),
  ],
});

/**
 * Checks that a request to roll back transaction 20 on `keys` is refused. `before` holds the region's initial records.
 */
async function expectRefused(
  context: ScenarioContext,
  before: WriteBatch,
  keys: readonly string[],
  why: string,
): Promise<void> {
  const region = await CheckedRegion.start(context, before);
  const request = { startVersion: 20n, keys: keys.map(bytesOf) };
  await expectRequest(region, 'kvBatchRollback', request, {
    property: 'committed transactions',
    response: ABORT,
    why,
  });
}

async function oneKey(context: ScenarioContext): Promise<void> {
  const why = 'Transaction 20 has committed "a" at 25, which nobody can undo.';
  await expectRefused(context, committedPut('a', 'a1', 20n, 25n), ['a'], why);
  for (const kind of [WriteKind.Delete, WriteKind.Lock])
    await expectRefused(context, [committed('a', kind, 20n, 25n)], ['a'], why);
}

async function newerRecords(context: ScenarioContext): Promise<void> {
  const newer = [...committedPut('a', 'a2', 30n, 35n), lockedBy('a', 40n), storedValue('a', 'a3', 40n)];
  const why = 'Transaction 20 has committed "a" at 25. The newer record and the lock belong to other transactions.';
  await expectRefused(context, [...committedPut('a', 'a1', 20n, 25n), ...newer], ['a'], why);
}

async function severalKeys(context: ScenarioContext): Promise<void> {
  const locked = ['a', 'c'].flatMap((key) => [lockedBy(key, 20n, { primary: 'b' }), storedValue(key, `${key}1`, 20n)]);
  const why = 'Transaction 20 has committed "b" at 25, so it must not be rolled back on the other keys either.';
  await expectRefused(context, [...committedPut('b', 'b1', 20n, 25n), ...locked], ['a', 'b', 'c'], why);
}
