import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardUserKeys } from '#grader/parts/scenarios/awkward-data';
import { EACH_LOCK } from '#grader/parts/scenarios/mvcc/each-lock';
import { PADDED_EVENTS_MAX } from '#grader/parts/scenarios/mvcc/real-sizes';
import {
  committed,
  committedPut,
  lockedBy,
  rolledBack,
  storedValue,
  unlocked,
} from '#grader/parts/scenarios/mvcc/records';
import { DATA_SETTINGS, RunData } from '#grader/parts/scenarios/mvcc/settings';
import { MUCH_LATER } from '#grader/parts/scenarios/mvcc/timestamps';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { percolator } from '#grader/parts/scenarios/references';
import { sendWithWriteBeforeLatches } from '#grader/parts/scenarios/transactions/padded-requests';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { WriteKind } from '#kit/mvcc/write';
import { printTimestamp } from '#kit/timestamp';

import { checksEachPrimary } from './each-lock';
import { expectRequest, statusWith } from './expect-request';
import { commitBehindManyRecords } from './padded-cases';

const COMMITTED = statusWith({ commitVersion: 25n });
const ROLLED_BACK = statusWith();
const NEWER: WriteBatch = [...committedPut('a', 'a3', 30n, 35n), lockedBy('a', 40n), storedValue('a', 'a4', 40n)];

type Ending = readonly [records: WriteBatch, response: object, why: string];

const COMMITS: readonly Ending[] = [
  [committedPut('a', 'a1', 20n, 25n), COMMITTED, 'Transaction 20 has committed at 25.'],
  [[committed('a', WriteKind.Delete, 20n, 25n)], COMMITTED, 'Transaction 20 has deleted the key, and committed at 25.'],
  [
    [committed('a', WriteKind.Lock, 20n, 25n)],
    COMMITTED,
    'Transaction 20 has only locked the key, and committed at 25.',
  ],
  [
    [...committedPut('a', 'a1', 20n, 25n), ...NEWER],
    COMMITTED,
    'Transaction 20 has committed at 25. Later, others have written and locked the key.',
  ],
];

const ROLLBACKS: readonly Ending[] = [
  [[rolledBack('a', 20n)], ROLLED_BACK, 'Transaction 20 was rolled back before, so this request does nothing.'],
  [
    [rolledBack('a', 20n), ...NEWER],
    ROLLED_BACK,
    'Transaction 20 was rolled back. Later, others have written and locked the key.',
  ],
];

export const endedTransaction = gradedTest('lab4c', 'ended-transaction', {
  title: 'After a commit or a rollback, a status check reports that outcome and changes nothing',
  points: 2,
  settings: [...DATA_SETTINGS, CLUSTER_INPUTS, PADDING],
  maxPaddedEvents: PADDED_EVENTS_MAX,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'the-status-of-a-transaction',
  cases: () => [
    testCase('A status check after a commit returns the commit timestamp', reportsEnding, { each: COMMITS }),
    testCase('A status check reports an earlier rollback, and writes nothing', reportsEnding, { each: ROLLBACKS }),
    testCase('A status check tells similar primary keys apart', anyPrimaryKey),
    testCase('A status check follows each kind of primary lock to its end', checksEachPrimary, {
      each: EACH_LOCK.filter(({ hasPrimary }) => hasPrimary),
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('A status check reports a commit that came while it waited for its latch', commitsMeanwhile),
    testCase('Each request finds a commit behind many newer records', commitBehindManyRecords, { onlyWith: PADDING }),
  ],
});

async function reportsEnding(context: ScenarioContext, [records, response, why]: Ending): Promise<void> {
  const region = await CheckedRegion.start(context, records);
  // The status must be the same whether the client asks right after the transaction or much later.
  for (const currentTs of [26n, MUCH_LATER]) {
    const request = { primaryKey: bytesOf('a'), lockTs: 20n, currentTs };
    await expectRequest(region, 'kvCheckTxnStatus', request, { property: 'status of a transaction', response, why });
  }
}

async function commitsMeanwhile(context: ScenarioContext): Promise<void> {
  const region = await CheckedRegion.start(context, [lockedBy('a', 20n), storedValue('a', 'a1', 20n)]);
  const request = { primaryKey: bytesOf('a'), lockTs: 20n, currentTs: MUCH_LATER };
  const expected = {
    property: 'status of a transaction',
    response: COMMITTED,
    after: committedPut('a', 'a1', 20n, 25n),
    why: 'The lock has expired, so the request needs a latch. Before it gets that, transaction 20 commits at 25.',
  } as const;
  const changes = [unlocked('a'), committed('a', WriteKind.Put, 20n, 25n)];
  await expectRequest(region, 'kvCheckTxnStatus', request, expected, () =>
    sendWithWriteBeforeLatches(region, 'kvCheckTxnStatus', request, changes),
  );
}

/** Checks binary keys. Each is the primary key of a different transaction. */
async function anyPrimaryKey(context: ScenarioContext): Promise<void> {
  const data = new RunData(context);
  const keys = context.inputs.some('similar keys', awkwardUserKeys()).map((key) => data.key(key));
  const region = await CheckedRegion.start(
    context,
    keys.map((key, i) => committed(key, WriteKind.Delete, data.timestamp(20 + i), data.timestamp(100 + i))),
  );
  for (const [i, primaryKey] of keys.entries())
    await expectRequest(
      region,
      'kvCheckTxnStatus',
      { primaryKey, lockTs: data.timestamp(20 + i), currentTs: data.timestamp(200) },
      {
        property: 'status of a transaction',
        response: statusWith({ commitVersion: data.timestamp(100 + i) }),
        why: `Transaction ${printTimestamp(data.timestamp(20 + i))} has committed its primary key.`,
      },
    );
}
