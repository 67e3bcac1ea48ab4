import { ALL_FIELDS, CLUSTER_INPUTS, EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardEntries } from '#grader/parts/scenarios/awkward-data';
import { EACH_LOCK } from '#grader/parts/scenarios/mvcc/each-lock';
import { extremeChanges, manyChanges } from '#grader/parts/scenarios/mvcc/extreme-data';
import { COMMITTED, OWN_DELETE } from '#grader/parts/scenarios/mvcc/padded-keys';
import { PREWRITE_KEYS } from '#grader/parts/scenarios/mvcc/real-sizes';
import {
  committed,
  committedPut,
  lockedBy,
  rolledBack,
  storedValue,
  unlocked,
} from '#grader/parts/scenarios/mvcc/records';
import { DATA_SETTINGS, RunData } from '#grader/parts/scenarios/mvcc/settings';
import { BASES } from '#grader/parts/scenarios/mvcc/timestamps';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING, paddingUpTo } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import { WriteKind } from '#kit/mvcc/write';
import { composeTimestamp } from '#kit/timestamp';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { commitOf } from '#grader/parts/scenarios/transactions/requests';

import { commitsEachLock } from './each-lock';
import { commitsEveryKey, writesNearVersions } from './extreme-cases';
import {
  PARTLY_COMMITTED,
  commitBehindManyRecords,
  commitsTheRest,
  oneKeyCannotCommit,
  rolledBackMeanwhile,
} from './padded-cases';

const REFERENCES = percolator('figure 6');

export const commitWrites = gradedTest('lab4b', 'commit-writes', {
  title: 'kvCommit replaces each lock with a record. The write is then visible at the commit timestamp and later',
  points: 3,
  settings: [EXTREME_KEYS, ALL_FIELDS, paddingUpTo(PREWRITE_KEYS), CLUSTER_INPUTS],
  recordsName: true,
  references: REFERENCES,
  docsAnchor: 'commit',
  cases: () => [
    testCase('kvCommit turns locks into records that readers see', commitsEachKind, { each: BASES, isPart: false }),
    testCase('kvCommit commits each of several similar keys', anyBytes),
    testCase('kvCommit commits extreme keys', commitsEveryKey, { each: [extremeChanges], onlyWith: EXTREME_KEYS }),
    testCase('kvCommit commits thousands of keys', commitsEveryKey, { each: [manyChanges], onlyWith: PADDING }),
    testCase('Transactions work at the lowest and highest timestamps', writesNearVersions, { onlyWith: ALL_FIELDS }),
    testCase('kvCommit commits each kind of lock', commitsEachLock, { each: EACH_LOCK, onlyWith: CLUSTER_INPUTS }),
  ],
});

async function commitsEachKind(context: ScenarioContext, base: bigint): Promise<void> {
  const [start, commit] = [base + 7n, base + 9n];
  const region = await CheckedRegion.start(context, [
    ...committedPut('b', 'old', base + 2n, base + 4n),
    lockedBy('a', start),
    storedValue('a', 'new', start),
    lockedBy('b', start, { primary: 'a', kind: WriteKind.Delete }),
    lockedBy('c', start, { primary: 'a', kind: WriteKind.Lock }),
    lockedBy('d', start, { primary: 'a' }),
    storedValue('d', 'new', start),
    lockedBy('slow', start + 1n, { ttlMs: 10 }),
  ]);
  // Each record gets the kind of its lock. No request names "d", so its lock must stay.
  await region.expectCommit(commitOf(start, commit, 'a'), [
    unlocked('a'),
    committed('a', WriteKind.Put, start, commit),
  ]);
  await region.expectCommit(commitOf(start, commit, 'b', 'c'), [
    unlocked('b'),
    committed('b', WriteKind.Delete, start, commit),
    unlocked('c'),
    committed('c', WriteKind.Lock, start, commit),
  ]);
  const late = start + composeTimestamp({ physicalMs: 1000, logical: 0 });
  await region.expectCommit(
    commitOf(start + 1n, late, 'slow'),
    [unlocked('slow'), committed('slow', WriteKind.Put, start + 1n, late)],
    'commit of a transaction',
    "The lock's TTL has passed. But nobody has rolled it back, so it can commit.",
  );
  await region.expectGet(commit - 1n, 'a', undefined, 'commit of a transaction');
  await region.expectGet(commit, 'a', 'new', 'commit of a transaction');
  await region.expectGet(commit - 1n, 'b', 'old', 'commit of a transaction');
  await region.expectGet(commit, 'b', undefined, 'commit of a transaction');
}

async function anyBytes(context: ScenarioContext): Promise<void> {
  const entries = context.inputs.some('similar keys', awkwardEntries());
  const region = await CheckedRegion.start(
    context,
    entries.flatMap(({ key, value }) => [lockedBy(key, 7n, { primary: 'p' }), storedValue(key, value, 7n)]),
  );
  const keys = entries.map(({ key }) => key);
  const writes = keys.flatMap((key) => [unlocked(key), committed(key, WriteKind.Put, 7n, 9n)]);
  await region.expectCommit(commitOf(7n, 9n, ...keys), writes);
}

export const commitRefused = gradedTest('lab4b', 'commit-refused', {
  title:
    'kvCommit returns the error abort if the transaction has no lock and no commit record. ' +
    'Other transactions keep their locks',
  points: 3,
  settings: [CLUSTER_INPUTS],
  recordsName: true,
  references: REFERENCES,
  docsAnchor: 'commit',
  cases: () => [
    testCase('kvCommit fails without its own lock or commit record', withoutOwnLock, { each: BASES, isPart: false }),
    testCase('kvCommit ignores the lock and records of a neighbour', betweenOwnKeys, { onlyWith: CLUSTER_INPUTS }),
  ],
});

async function withoutOwnLock(context: ScenarioContext, base: bigint): Promise<void> {
  const region = await CheckedRegion.start(context, [
    rolledBack('rolled back', base + 7n),
    rolledBack('locked after the rollback', base + 7n),
    lockedBy('locked after the rollback', base + 8n, { primary: 'written by others' }),
    lockedBy('earlier lock', base + 6n),
    lockedBy('later lock', base + 8n, { primary: 'written by others' }),
    ...committedPut('written by others', 'v', base + 8n, base + 9n),
    ...committedPut('committed at 7', 'v', base + 5n, base + 7n),
  ]);
  const keys = [
    'rolled back',
    'locked after the rollback',
    'earlier lock',
    'later lock',
    'written by others',
    'committed at 7',
    'missing',
  ];
  // Transaction 7 was rolled back on these keys, or has never locked them.
  // Also accepted: the error `retryable` instead of `abort`.
  for (const key of keys) await region.expectCommitRefused(commitOf(base + 7n, base + 10n, key));
}

async function betweenOwnKeys(context: ScenarioContext): Promise<void> {
  const region = await CheckedRegion.start(context, [
    ...committedPut('b', 'v', 7n, 9n),
    lockedBy('d', 7n, { primary: bytesOf('b') }),
    storedValue('d', 'v', 7n),
  ]);
  // Also accepted: the error `retryable` instead of `abort`.
  for (const key of ['a', 'c', 'e']) await region.expectCommitRefused(commitOf(7n, 9n, key));
}

export const commitRepeated = gradedTest('lab4b', 'commit-repeated', {
  title:
    'A repeated kvCommit succeeds and writes nothing, even if other transactions used the key after the first commit',
  points: 2,
  settings: [...DATA_SETTINGS, PADDING],
  recordsName: true,
  references: REFERENCES,
  docsAnchor: 'commit',
  cases: () => [
    testCase('A repeated commit succeeds, and commits only the remaining keys', repeated, { isPart: false }),
    testCase('A large commit can be repeated only in part', commitsTheRest, {
      each: PARTLY_COMMITTED,
      onlyWith: PADDING,
    }),
    testCase('A commit and a get find a record behind many newer ones', commitBehindManyRecords, { onlyWith: PADDING }),
  ],
});

async function repeated(context: ScenarioContext): Promise<void> {
  const data = new RunData(context);
  const [a, b, c, d] = [data.key('a'), data.key('b'), data.key('c'), data.key('d')];
  const [start, commit] = [data.timestamp(7), data.timestamp(9)];
  const region = await CheckedRegion.start(context, [
    ...committedPut(a, 'v', start, commit),
    ...committedPut(b, 'v', start, commit),
    lockedBy(b, commit + 1n, { primary: c }),
    committed(c, WriteKind.Delete, start, commit),
    ...committedPut(c, 'v', commit + 1n, commit + 2n),
    rolledBack(c, commit + 3n),
    lockedBy(d, start, { primary: a }),
  ]);
  // Each key has the transaction's commit record. On "b" and "c", later transactions have left a lock or records.
  for (const key of [a, b, c]) await region.expectCommit(commitOf(start, commit, key), [], 'repeated requests');
  // A repeated commit must finish key "d", although the first attempt has already committed the other keys.
  const rest = [unlocked(d), committed(d, WriteKind.Put, start, commit)];
  await region.expectCommit(commitOf(start, commit, a, b, c, d), rest, 'repeated requests');
}

export const commitAllOrNothing = gradedTest('lab4b', 'commit-all-or-nothing', {
  title: 'If kvCommit cannot commit one of its keys, it commits none of them',
  points: 1,
  recordsName: true,
  references: '',
  docsAnchor: 'all-or-nothing',
  cases: () => [
    testCase('A commit with a key that fails writes nothing', someKeysFail, { isPart: false }),
    testCase('One of many keys makes a commit fail', oneKeyCannotCommit, {
      each: [OWN_DELETE, COMMITTED],
      onlyWith: PADDING,
    }),
    testCase('A large commit checks its keys while it holds their latches', rolledBackMeanwhile, { onlyWith: PADDING }),
  ],
});

async function someKeysFail(context: ScenarioContext): Promise<void> {
  const region = await CheckedRegion.start(context, [
    lockedBy('a', 7n),
    storedValue('a', 'v', 7n),
    lockedBy('b', 8n),
    lockedBy('c', 7n, { primary: 'a' }),
    storedValue('c', 'v', 7n),
    rolledBack('d', 7n),
  ]);
  // Only "a" and "c" have a lock of transaction 7, so each of these requests has a key that fails.
  // Also accepted: the error `retryable` instead of `abort`.
  for (const keys of [
    ['a', 'b', 'c'],
    ['a', 'c', 'd'],
    ['d', 'a'],
    ['missing', 'c'],
  ])
    await region.expectCommitRefused(commitOf(7n, 9n, ...keys), 'all or nothing');
  const writes = ['a', 'c'].flatMap((key) => [unlocked(key), committed(key, WriteKind.Put, 7n, 9n)]);
  await region.expectCommit(commitOf(7n, 9n, 'a', 'c'), writes, 'all or nothing');
}
