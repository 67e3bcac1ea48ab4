/**
 * Goal: a request that resolves locks changes only the locks that still exist when it writes.
 * Method: run a second request after the resolve request has read the locks, and before it acquires the latches.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { PADDED_EVENTS_MAX, RESOLVED_LOCKS } from '#grader/parts/scenarios/mvcc/real-sizes';
import {
  committed,
  committedPut,
  lockedBy,
  removedValue,
  rolledBack,
  storedValue,
  unlocked,
} from '#grader/parts/scenarios/mvcc/records';
import { SUCCESS } from '#grader/parts/scenarios/transactions/compare-responses';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { percolator } from '#grader/parts/scenarios/references';
import { sendWithWriteBeforeLatches } from '#grader/parts/scenarios/transactions/padded-requests';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING, paddingUpTo } from '#harness/scenario/padding';
import type { WriteBatch } from '#kit/engine';
import { WriteKind } from '#kit/mvcc/write';

import { expectRequest } from './expect-request';
import { fewOfManyResolvedMeanwhile } from './padded-cases';

export const resolveMeanwhile = gradedTest('lab4c', 'resolve-meanwhile', {
  title: 'kvResolveLock does not change a key that another request has just resolved. A new lock on that key stays',
  points: 2,
  settings: [paddingUpTo(RESOLVED_LOCKS)],
  maxPaddedEvents: PADDED_EVENTS_MAX,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'between-reading-and-latching',
  cases: () => [
    testCase('kvResolveLock skips a key that was just resolved', runMeanwhile, { each: MEANWHILE }),
    testCase('kvResolveLock looks at each of many keys again', fewOfManyResolvedMeanwhile, {
      each: [25n, 0n],
      onlyWith: PADDING,
    }),
  ],
});

interface Meanwhile {
  readonly commitVersion: bigint;
  /**
   * The writes to key "a" that another request makes after the resolve request has read the locks. These writes remove
   * the key's lock.
   */
  readonly changes: WriteBatch;
  readonly why: string;
}

const LOCKS: WriteBatch = ['a', 'b'].flatMap((key) => [
  lockedBy(key, 20n, { primary: 'p' }),
  storedValue(key, `${key}2`, 20n),
]);
const NEXT: WriteBatch = [lockedBy('a', 30n), storedValue('a', 'a3', 30n)];
const A_COMMITTED: WriteBatch = [committed('a', WriteKind.Put, 20n, 25n)];
const A_ROLLED_BACK: WriteBatch = [rolledBack('a', 20n), removedValue('a', 20n)];

const MEANWHILE: readonly Meanwhile[] = [
  { commitVersion: 25n, changes: A_COMMITTED, why: 'another request committed "a"' },
  {
    commitVersion: 25n,
    changes: [...A_COMMITTED, ...NEXT],
    why: 'another request committed "a", and transaction 30 locked it',
  },
  {
    commitVersion: 25n,
    changes: [...A_COMMITTED, ...committedPut('a', 'a3', 30n, 35n)],
    why: 'another request committed "a", and transaction 30 wrote it',
  },
  { commitVersion: 0n, changes: A_ROLLED_BACK, why: 'another request rolled back "a"' },
  {
    commitVersion: 0n,
    changes: [...A_ROLLED_BACK, ...NEXT],
    why: 'another request rolled back "a", and transaction 30 locked it',
  },
];

/** Transaction 20 has locked "a" and "b". The request has seen both locks, but that of "a" is gone when it writes. */
async function runMeanwhile(context: ScenarioContext, { commitVersion, changes, why }: Meanwhile): Promise<void> {
  const region = await CheckedRegion.start(context, LOCKS);
  const request = { startVersion: 20n, commitVersion };
  const resolvedB =
    commitVersion === 0n
      ? [rolledBack('b', 20n), removedValue('b', 20n)]
      : [committed('b', WriteKind.Put, 20n, commitVersion)];
  const expected = {
    property: 'reading and latching',
    response: SUCCESS,
    after: [...LOCKS, unlocked('a'), ...changes, unlocked('b'), ...resolvedB],
    why:
      `After the request had read the locks, and before it got its latches, ${why}. ` +
      'Only "b" must still be resolved.',
  } as const;
  await expectRequest(region, 'kvResolveLock', request, expected, () =>
    sendWithWriteBeforeLatches(region, 'kvResolveLock', request, [unlocked('a'), ...changes]),
  );
}
