import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardUserKeys } from '#grader/parts/scenarios/awkward-data';
import { extremeChanges, manyChanges } from '#grader/parts/scenarios/mvcc/extreme-data';
import { ALL_FIELDS, EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING, padding } from '#harness/scenario/padding';
import { WriteKind } from '#kit/mvcc/write';
import { MvccRegion } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { PADDED_EVENTS_MAX } from '#grader/parts/scenarios/mvcc/real-sizes';
import { committed, committedPut, lockedBy, rolledBack } from '#grader/parts/scenarios/mvcc/records';
import { LARGE } from '#grader/parts/scenarios/mvcc/timestamps';

import { readsEveryKey, readsNearVersions } from './extreme-cases';
import { ScriptedTransaction } from './scripted-transaction';

export const newestRecord = gradedTest('lab4a', 'newest-record', {
  title:
    "mostRecentWrite returns the key's newest record. " +
    'The record can have any kind and timestamp, and can belong to any transaction',
  points: 1,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'the-newest-record',
  cases: () => [
    testCase('mostRecentWrite returns the newest record, whatever its kind', newestRecords, { isPart: false }),
    testCase('mostRecentWrite does not return the record of a similar key', (context) =>
      similarKeysApart(context, 'expectMostRecentWrite'),
    ),
  ],
});

/** The result is the same for each transaction, because a prewrite must also find the records after its own start. */
async function newestRecords(context: ScenarioContext): Promise<void> {
  const { Put, Rollback, Delete, Lock } = WriteKind;
  const region = await MvccRegion.start(context, [
    ...committedPut('put', 'v', 3n, 5n),
    ...committedPut('put', 'v', LARGE, LARGE + 1n),
    rolledBack('rollback', 8n),
    committed('rollback', Lock, 2n, 7n),
    committed('delete', Delete, 3n, 9n),
    rolledBack('delete', 6n),
    committed('lock', Lock, 3n, 4n),
    lockedBy('locked', 5n),
  ]);
  for (const startTimestamp of [1n, 6n, LARGE + 9n]) {
    const transaction = new ScriptedTransaction(region, startTimestamp);
    await transaction.expectMostRecentWrite('put', { kind: Put, startTimestamp: LARGE, commitTimestamp: LARGE + 1n });
    await transaction.expectMostRecentWrite('rollback', { kind: Rollback, startTimestamp: 8n, commitTimestamp: 8n });
    await transaction.expectMostRecentWrite('delete', { kind: Delete, startTimestamp: 3n, commitTimestamp: 9n });
    await transaction.expectMostRecentWrite('lock', { kind: Lock, startTimestamp: 3n, commitTimestamp: 4n });
    for (const key of ['locked', 'pu', 'put\0', '']) await transaction.expectMostRecentWrite(key, undefined);
    transaction.end();
  }
}

export const ownRecord = gradedTest('lab4a', 'own-record', {
  title: "currentWrite returns only the transaction's own record. The record can have any kind",
  points: 3,
  settings: [PADDING, EXTREME_KEYS, ALL_FIELDS],
  maxPaddedEvents: PADDED_EVENTS_MAX,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'the-record-of-the-transaction',
  cases: () => [
    testCase('currentWrite finds the record by its start timestamp', ownRecords, { each: [0n, LARGE] }),
    testCase('currentWrite finds the record behind many newer ones', manyNewer, { onlyWith: PADDING }),
    testCase('currentWrite finds a commit that came long after the start', committedLongAfter),
    testCase('currentWrite does not return the record of a similar key', (context) =>
      similarKeysApart(context, 'expectCurrentWrite'),
    ),
    testCase('Reads find the records of extreme keys', (context) => readsEveryKey(context, extremeChanges(context)), {
      onlyWith: EXTREME_KEYS,
    }),
    testCase('One transaction can read thousands of keys', (context) => readsEveryKey(context, manyChanges(context)), {
      onlyWith: PADDING,
    }),
    testCase('Reads keep similar values apart, at extreme timestamps', readsNearVersions, { onlyWith: ALL_FIELDS }),
  ],
});

/** Only every second key has a record, so each key without a record is next to a similar key with a record. */
async function similarKeysApart(
  context: ScenarioContext,
  expect: 'expectCurrentWrite' | 'expectMostRecentWrite',
): Promise<void> {
  const keys = awkwardUserKeys();
  const write = { kind: WriteKind.Delete, startTimestamp: 3n, commitTimestamp: 5n };
  for (const parity of [0, 1]) {
    const written = keys.filter((_, i) => i % 2 === parity);
    const region = await MvccRegion.start(
      context,
      written.map((key) => committed(key, WriteKind.Delete, 3n, 5n)),
    );
    const transaction = new ScriptedTransaction(region, 3n);
    for (const key of keys) await transaction[expect](key, written.includes(key) ? write : undefined);
    transaction.end();
  }
}

/**
 * The key has many newer records, so the transaction's own record is the last one that a search reaches. Transaction 4
 * was rolled back while transaction 3 held the lock.
 */
async function manyNewer(context: ScenarioContext): Promise<void> {
  const kind = WriteKind.Delete;
  const newer = Array.from({ length: padding(context, 'newer records') }, (_, i) => ({
    kind,
    startTimestamp: BigInt(100 + 2 * i),
    commitTimestamp: BigInt(101 + 2 * i),
  }));
  const region = await MvccRegion.start(context, [
    ...committedPut('k', 'v', 3n, 5n),
    rolledBack('k', 4n),
    ...newer.map(({ startTimestamp, commitTimestamp }) => committed('k', kind, startTimestamp, commitTimestamp)),
  ]);
  const transaction = new ScriptedTransaction(region, 3n);
  await transaction.expectCurrentWrite('k', { kind: WriteKind.Put, startTimestamp: 3n, commitTimestamp: 5n });
  await transaction.expectMostRecentWrite('k', newer.at(-1));
  transaction.end();
}

/**
 * A commit can come any time after the start: the client may have waited, or another client may have resolved the
 * transaction.
 */
async function committedLongAfter(context: ScenarioContext): Promise<void> {
  const region = await MvccRegion.start(context, committedPut('k', 'v', 3n, LARGE));
  const transaction = new ScriptedTransaction(region, 3n);
  await transaction.expectCurrentWrite('k', { kind: WriteKind.Put, startTimestamp: 3n, commitTimestamp: LARGE });
  transaction.end();
}

async function ownRecords(context: ScenarioContext, base: bigint): Promise<void> {
  const region = await MvccRegion.start(context, [
    ...committedPut('k', 'v', base + 1n, base + 2n),
    // Transaction 5 was rolled back while transaction 3 held the lock on this key.
    committed('k', WriteKind.Delete, base + 3n, base + 7n),
    rolledBack('k', base + 5n),
    committed('k', WriteKind.Lock, base + 8n, base + 20n),
    rolledBack('k', base + 21n),
    ...committedPut('another key', 'v', base + 9n, base + 10n),
    lockedBy('k', base + 22n),
  ]);
  const records = [
    [1n, WriteKind.Put, 2n],
    [3n, WriteKind.Delete, 7n],
    [5n, WriteKind.Rollback, 5n],
    [8n, WriteKind.Lock, 20n],
    [21n, WriteKind.Rollback, 21n],
  ] as const;
  for (const [start, kind, commit] of records) {
    const transaction = new ScriptedTransaction(region, base + start);
    await transaction.expectCurrentWrite('k', { kind, startTimestamp: base + start, commitTimestamp: base + commit });
    transaction.end();
  }
  // No record must be found for commit timestamps, or for transactions that did not write the key.
  for (const start of [2n, 4n, 7n, 9n, 20n, 22n, 30n]) {
    const transaction = new ScriptedTransaction(region, base + start);
    await transaction.expectCurrentWrite('k', undefined);
    transaction.end();
  }
}
