import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { lockedBy, rolledBack } from '#grader/parts/scenarios/mvcc/records';
import { MUCH_LATER } from '#grader/parts/scenarios/mvcc/timestamps';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { ABORT } from '#grader/parts/scenarios/transactions/compare-responses';
import { prewriteOf, put } from '#grader/parts/scenarios/transactions/requests';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { writeConflict } from '#kit/mvcc/key-errors';

import { expectRequest } from './expect-request';

const KEY = bytesOf('a');

export const latePrewrite = gradedTest('lab4c', 'late-prewrite', {
  title: 'After the rollback of a transaction, its late prewrite fails, and its late commit fails too',
  points: 1,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'rollback',
  cases: () => [
    testCase('A late prewrite and a late commit fail after kvBatchRollback', afterRollback),
    testCase('A late prewrite and a late commit fail after a status check found no lock', afterStatus),
    testCase('A late prewrite and a late commit fail after the lock was found expired', afterExpiry),
  ],
});

async function afterRollback(context: ScenarioContext): Promise<void> {
  const region = await CheckedRegion.start(context, []);
  await region.region.requests.kvBatchRollback({ startVersion: 20n, keys: [KEY] });
  await expectLate(region, 'kvBatchRollback has rolled back transaction 20 on "a" before its prewrite arrived.');
}

async function afterStatus(context: ScenarioContext): Promise<void> {
  const region = await CheckedRegion.start(context, []);
  await region.region.requests.kvCheckTxnStatus({ primaryKey: KEY, lockTs: 20n, currentTs: 21n });
  await expectLate(
    region,
    'kvCheckTxnStatus has answered that transaction 20 is rolled back, before its prewrite arrived.',
  );
}

async function afterExpiry(context: ScenarioContext): Promise<void> {
  const region = await CheckedRegion.start(context, [lockedBy('a', 20n, { ttlMs: 1 })]);
  await region.region.requests.kvCheckTxnStatus({ primaryKey: KEY, lockTs: 20n, currentTs: MUCH_LATER });
  await expectLate(region, 'kvCheckTxnStatus has rolled back transaction 20, because its lock was expired.');
}

/**
 * Sends a prewrite and a commit of transaction 20. Its rollback record must make both fail, because others already rely
 * on the rollback. The commit may have the error `abort` or `retryable`.
 */
async function expectLate(region: CheckedRegion, why: string): Promise<void> {
  const after: WriteBatch = [rolledBack('a', 20n)];
  const prewrite = prewriteOf(20n, [put(KEY, 'late')]);
  const conflict = { errors: [writeConflict({ startTs: 20n, conflictTs: 20n, key: KEY, primary: KEY })] };
  await expectRequest(region, 'kvPrewrite', prewrite, { property: 'rollback', response: conflict, after, why });
  const commit = { startVersion: 20n, commitVersion: 25n, keys: [KEY] };
  await expectRequest(region, 'kvCommit', commit, { property: 'rollback', response: ABORT, after, why });
}
