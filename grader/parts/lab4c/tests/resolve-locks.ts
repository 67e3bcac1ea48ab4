import { ALL_FIELDS, CLUSTER_INPUTS, EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardEntries } from '#grader/parts/scenarios/awkward-data';
import { EACH_LOCK } from '#grader/parts/scenarios/mvcc/each-lock';
import {
  COMMIT,
  EARLIER,
  FEW_CHANGES,
  START,
  commitsOf,
  extremeChanges,
  locksOf,
  valuesOf,
} from '#grader/parts/scenarios/mvcc/extreme-data';
import { PADDED_EVENTS_MAX } from '#grader/parts/scenarios/mvcc/real-sizes';
import {
  MANY_KEYS,
  committed,
  committedPut,
  lockedBy,
  rolledBack,
  storedValue,
} from '#grader/parts/scenarios/mvcc/records';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { SUCCESS } from '#grader/parts/scenarios/transactions/compare-responses';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING, padding } from '#harness/scenario/padding';
import type { WriteBatch } from '#kit/engine';
import { WriteKind } from '#kit/mvcc/write';

import { resolvesEachLock } from './each-lock';
import { expectRequest } from './expect-request';
import { resolvesNearVersions } from './extreme-cases';
import { resolvesAmongOtherLocks } from './padded-cases';

/**
 * Records that must stay: those of other transactions, and keys without a lock. Two of the locks have the same primary
 * key as transaction 20.
 */
const OTHERS: WriteBatch = [
  ...committedPut('a', 'old', 1n, 2n),
  lockedBy('c', 30n, { primary: 'f' }),
  storedValue('c', 'c3', 30n),
  lockedBy('e', 10n, { primary: 'f' }),
  rolledBack('h', 12n),
];

const PRIMARY_COMMITTED = committedPut('f', 'f2', 20n, 25n);

const VALUES: WriteBatch = [storedValue('', 'first', 20n), storedValue('a', 'a2', 20n), storedValue('g', 'g2', 20n)];

/** The five locks of transaction 20. The locked keys include the first and the last key of the region. */
const LOCKS: WriteBatch = [
  lockedBy('', 20n, { primary: 'f' }),
  lockedBy('a', 20n, { primary: 'f' }),
  lockedBy('b', 20n, { primary: 'f', kind: WriteKind.Delete }),
  lockedBy('g', 20n, { primary: 'f' }),
  lockedBy('z', 20n, { primary: 'f', kind: WriteKind.Lock }),
];

const COMMITS: WriteBatch = [
  committed('', WriteKind.Put, 20n, 25n),
  committed('a', WriteKind.Put, 20n, 25n),
  committed('b', WriteKind.Delete, 20n, 25n),
  committed('g', WriteKind.Put, 20n, 25n),
  committed('z', WriteKind.Lock, 20n, 25n),
];

export const resolveLocks = gradedTest('lab4c', 'resolve-locks', {
  title:
    'kvResolveLock commits or rolls back all locks of one transaction in the region. ' +
    'Other transactions keep their locks',
  points: 2,
  settings: [EXTREME_KEYS, ALL_FIELDS, PADDING, CLUSTER_INPUTS],
  maxPaddedEvents: PADDED_EVENTS_MAX,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'resolving-locks',
  cases: () => [
    testCase('kvResolveLock with a commit timestamp commits all locks of its transaction', commits),
    testCase('kvResolveLock with commitVersion 0 rolls back all locks of its transaction', rollsBack),
    testCase('kvResolveLock succeeds and writes nothing if its transaction has no lock', nothingLocked),
    testCase('kvResolveLock resolves many locks', manyLocks, { onlyWith: PADDING }),
    testCase('kvResolveLock resolves the lock of each of several similar keys', anyBytes),
    testCase('Extreme keys can be resolved', resolvesExtremeKeys, { onlyWith: EXTREME_KEYS }),
    testCase('kvResolveLock finds its locks among many others', resolvesAmongOtherLocks, { onlyWith: PADDING }),
    testCase('Recovery works at the lowest and highest timestamps', resolvesNearVersions, { onlyWith: ALL_FIELDS }),
    testCase('Each kind of lock can be resolved', resolvesEachLock, { each: EACH_LOCK, onlyWith: CLUSTER_INPUTS }),
  ],
});

/** Starts a region with the records `before`, and sends `kvResolveLock` twice. Each must leave the records `after`. */
async function expectResolved(
  context: ScenarioContext,
  before: WriteBatch,
  commitVersion: bigint,
  after: WriteBatch,
  why: string,
  startVersion = 20n,
): Promise<void> {
  const region = await CheckedRegion.start(context, before);
  for (const reason of [why, 'The request was repeated: it must succeed and change nothing.'])
    await expectRequest(
      region,
      'kvResolveLock',
      { startVersion, commitVersion },
      {
        property: 'resolving locks',
        ofRecords: commitVersion === 0n ? 'rollback' : 'resolving locks',
        response: SUCCESS,
        after,
        why: reason,
      },
    );
}

async function commits(context: ScenarioContext): Promise<void> {
  const why = 'All keys that transaction 20 has locked must be committed at 25, and nothing else may change.';
  const stay = [...OTHERS, ...PRIMARY_COMMITTED, ...VALUES];
  await expectResolved(context, [...stay, ...LOCKS], 25n, [...stay, ...COMMITS], why);
}

async function rollsBack(context: ScenarioContext): Promise<void> {
  const others = [...OTHERS, rolledBack('f', 20n)];
  const rollbacks = ['', 'a', 'b', 'g', 'z'].map((key) => rolledBack(key, 20n));
  const why = 'All keys that transaction 20 has locked must be rolled back, with records, and nothing else may change.';
  await expectResolved(context, [...others, ...VALUES, ...LOCKS], 0n, [...others, ...rollbacks], why);
}

/** Resolves many locks that are interleaved with the locks of another transaction. */
async function manyLocks(context: ScenarioContext): Promise<void> {
  const kind = WriteKind.Delete;
  const names = MANY_KEYS.slice(0, padding(context, 'keys', MANY_KEYS.length));
  const others = names.map((key) => lockedBy(`${key}, another`, 30n, { primary: 'p' }));
  const locks = names.map((key) => lockedBy(key, 20n, { primary: 'f', kind }));
  const why = `All ${names.length} locks of transaction 20 must be resolved, however many there are.`;
  const commits = names.map((key) => committed(key, kind, 20n, 25n));
  await expectResolved(context, [...others, ...locks], 25n, [...others, ...commits], why);
}

async function anyBytes(context: ScenarioContext): Promise<void> {
  const entries = context.inputs.some('similar keys', awkwardEntries());
  const before = entries.flatMap(({ key, value }) => [
    lockedBy(key, 20n, { primary: 'a' }),
    storedValue(key, value, 20n),
  ]);
  const why = 'The locked keys are similar, but all are different. Each must be resolved, whatever its bytes are.';
  const commits = entries.flatMap(({ key, value }) => committedPut(key, value, 20n, 25n));
  await expectResolved(context, before, 25n, commits, why);
  const rollbacks = entries.map(({ key }) => rolledBack(key, 20n));
  await expectResolved(context, before, 0n, rollbacks, why);
}

async function resolvesExtremeKeys(context: ScenarioContext): Promise<void> {
  const changes = extremeChanges(context);
  const other = lockedBy(Uint8Array.of(0xfe), EARLIER, { primary: changes.at(-1)!.key });
  const [locks, values] = [locksOf(changes), valuesOf(changes.slice(0, FEW_CHANGES))];
  const before = [other, ...locks, ...values];
  const why = `All locks of transaction ${START} must be resolved, and no other one.`;
  await expectResolved(context, before, COMMIT, [other, ...values, ...commitsOf(changes)], why, START);
  const few = changes.slice(0, FEW_CHANGES);
  const rollbacks = few.map(({ key }) => rolledBack(key, START));
  await expectResolved(context, [other, ...locksOf(few), ...values], 0n, [other, ...rollbacks], why, START);
}

async function nothingLocked(context: ScenarioContext): Promise<void> {
  const why = 'Transaction 20 has no lock in the region.';
  for (const commitVersion of [0n, 25n])
    for (const records of [[], [...OTHERS, ...PRIMARY_COMMITTED]])
      await expectResolved(context, records, commitVersion, records, why);
}
