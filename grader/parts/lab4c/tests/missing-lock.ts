import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { extremeChanges } from '#grader/parts/scenarios/mvcc/extreme-data';
import { committedPut, lockedBy, rolledBack, storedValue } from '#grader/parts/scenarios/mvcc/records';
import { EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { Action } from '#kit/wire/kvrpc';

import { expectRequest, statusWith } from './expect-request';
import { statusOfEveryKey } from './extreme-cases';

type Situation = readonly [records: WriteBatch, why: string];

const SITUATIONS: readonly Situation[] = [
  [[], 'The primary key has nothing of transaction 20: its prewrite was lost or is late.'],
  [committedPut('a', 'a1', 1n, 2n), 'The only record of "a" belongs to transaction 1.'],
  [committedPut('a', 'a3', 30n, 35n), 'The only record of "a" belongs to transaction 30.'],
  [
    [lockedBy('a', 10n), storedValue('a', 'a1', 10n)],
    'The lock of "a" belongs to transaction 10. It says nothing about transaction 20, and must stay.',
  ],
  [
    [lockedBy('a', 30n), storedValue('a', 'a3', 30n)],
    'The lock of "a" belongs to transaction 30. It says nothing about transaction 20, and must stay.',
  ],
  // The transaction has locked only a secondary key.
  [
    [lockedBy('b', 20n, { primary: 'a' })],
    'Transaction 20 has locked "b", but not its primary key "a". Only the primary key decides.',
  ],
];

export const missingLock = gradedTest('lab4c', 'missing-lock', {
  title: 'If a transaction has no lock and no record on its primary key, a status check rolls the transaction back',
  points: 2,
  settings: [EXTREME_KEYS],
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'the-status-of-a-transaction',
  cases: () => [
    testCase('A status check rolls back if it finds no lock and no record', rollsBackMissing, { each: SITUATIONS }),
    testCase('A primary key can be extreme', statusOfEveryKey, { each: [extremeChanges], onlyWith: EXTREME_KEYS }),
  ],
});

/** The prewrite may still be in flight. Without a rollback record, it could succeed after this answer, and commit. */
async function rollsBackMissing(context: ScenarioContext, [records, why]: Situation): Promise<void> {
  const region = await CheckedRegion.start(context, records);
  const request = { primaryKey: bytesOf('a'), lockTs: 20n, currentTs: 21n };
  const after = [...records, rolledBack('a', 20n)];
  const expected = { property: 'status of a transaction', after } as const;
  const response = statusWith({ action: Action.LockNotExistRollback });
  await expectRequest(region, 'kvCheckTxnStatus', request, { ...expected, response, why });
  const repeated = 'The request was repeated. The first one has rolled back transaction 20, so there is nothing to do.';
  await expectRequest(region, 'kvCheckTxnStatus', request, { ...expected, response: statusWith(), why: repeated });
}
