import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardEntries } from '#grader/parts/scenarios/awkward-data';
import { EACH_LOCK } from '#grader/parts/scenarios/mvcc/each-lock';
import { extremeChanges, manyChanges } from '#grader/parts/scenarios/mvcc/extreme-data';
import { committed, committedPut, lockedBy, rolledBack } from '#grader/parts/scenarios/mvcc/records';
import { BASES } from '#grader/parts/scenarios/mvcc/timestamps';
import { CLUSTER_INPUTS, EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import { MAX_TIMESTAMP } from '#kit/mvcc/keys';
import { WriteKind } from '#kit/mvcc/write';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';

import { readsEachLock } from './each-lock';
import { readsEveryKey } from './extreme-cases';

export const getVersions = gradedTest('lab4b', 'get-versions', {
  title: "kvGet returns the newest value committed at or before the read's timestamp. A key with an empty value exists",
  points: 2,
  settings: [EXTREME_KEYS],
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'reads',
  cases: () => [
    testCase('kvGet returns the newest put or delete that was committed by its timestamp', versions, { each: BASES }),
    testCase('kvGet tells similar keys apart, and returns any bytes unchanged', anyBytes),
    testCase('kvGet reads extreme keys', readsEveryKey, { each: [extremeChanges], onlyWith: EXTREME_KEYS }),
    testCase('kvGet reads hundreds of large values', readsEveryKey, { each: [manyChanges], onlyWith: PADDING }),
  ],
});

async function anyBytes(context: ScenarioContext): Promise<void> {
  const entries = context.inputs.some('similar keys', awkwardEntries());
  const region = await CheckedRegion.start(
    context,
    entries.flatMap(({ key, value }) => committedPut(key, value, 2n, 4n)),
  );
  for (const { key, value } of entries) await region.expectGet(5n, key, value);
}

async function versions(context: ScenarioContext, base: bigint): Promise<void> {
  const region = await CheckedRegion.start(context, [
    ...committedPut('k', 'first', base + 2n, base + 4n),
    rolledBack('k', base + 5n),
    ...committedPut('k', '', base + 6n, base + 8n),
    committed('k', WriteKind.Delete, base + 10n, base + 12n),
    ...committedPut('k', 'last', base + 13n, base + 15n),
    committed('k', WriteKind.Lock, base + 16n, base + 17n),
    ...committedPut('kk', 'of another key', base + 1n, base + 2n),
  ]);
  // A value is visible from its commit timestamp on. The records of kind Rollback and Lock do not change it.
  const expected: readonly (readonly [version: bigint, value: string | undefined])[] = [
    [1n, undefined],
    [3n, undefined],
    [4n, 'first'],
    [7n, 'first'],
    [8n, ''],
    [11n, ''],
    [12n, undefined],
    [14n, undefined],
    [15n, 'last'],
    [99n, 'last'],
  ];
  for (const [version, value] of expected) await region.expectGet(base + version, 'k', value);
  await region.expectGet(MAX_TIMESTAMP, 'k', 'last');
  for (const missing of ['', 'j', 'k\0']) await region.expectGet(base + 99n, missing, undefined);
}

export const getLocked = gradedTest('lab4b', 'get-locked', {
  title: "kvGet reports a lock that started at or before the read's timestamp. It ignores a lock that started later",
  points: 3,
  settings: [CLUSTER_INPUTS],
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'reads-of-locked-keys',
  cases: () => [
    testCase('kvGet reports a lock unless it started after the read', lockedReads, { each: BASES }),
    testCase('No kind of lock lets a later read pass', readsEachLock, { each: EACH_LOCK, onlyWith: CLUSTER_INPUTS }),
  ],
});

async function lockedReads(context: ScenarioContext, base: bigint): Promise<void> {
  const lock = { primary: bytesOf('p'), startTimestamp: base + 7n, ttlMs: 5000, kind: WriteKind.Put };
  const region = await CheckedRegion.start(context, [
    ...committedPut('k', 'v', base + 2n, base + 4n),
    lockedBy('k', base + 7n, lock),
    lockedBy('new', base + 7n, { ...lock, kind: WriteKind.Delete }),
    ...committedPut('n', 'not locked', base + 2n, base + 4n),
  ]);
  // Transaction 7 may still commit before a later read. Its lock also blocks a read at its own start timestamp.
  for (const version of [7n, 8n, 99n]) {
    await region.expectLocked(base + version, 'k', lock);
    await region.expectLocked(base + version, 'new', lock);
  }
  // Transaction 7 can only commit after 7, so its locks do not matter for an earlier read.
  for (const version of [4n, 6n]) {
    await region.expectGet(base + version, 'k', 'v', 'reads of locked keys');
    await region.expectGet(base + version, 'new', undefined, 'reads of locked keys');
  }
  await region.expectGet(base + 99n, 'n', 'not locked', 'reads of locked keys');
}
