import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardUserKeys } from '#grader/parts/scenarios/awkward-data';
import type { Data } from '#grader/parts/scenarios/store/simulated-raw-client';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import { bytesOf, equalBytes } from '#kit/bytes';
import type { Lock } from '#kit/mvcc/lock';
import { WriteKind } from '#kit/mvcc/write';
import { MvccRegion } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { committedPut, lockedBy } from '#grader/parts/scenarios/mvcc/records';
import { LARGE } from '#grader/parts/scenarios/mvcc/timestamps';

import { ScriptedTransaction } from './scripted-transaction';

export const VARIED_FIELDS: Setting<boolean> = {
  name: 'variedFields',
  meaning: 'Whether locks and records have every kind and distinct values, and locks have their optional fields.',
  default: false,
  values: [true],
};

/** The fields that only given code sets in a lock. Consecutive positions have each combination of them. */
export function optionalFields(key: Uint8Array, { primary, startTimestamp }: Lock, position: number): Partial<Lock> {
  const hasSecondaries = equalBytes(key, primary) && position % 8 < 4;
  const others = hasSecondaries ? awkwardUserKeys().filter((other) => !equalBytes(other, key)) : [];
  const secondaries = position % 3 === 0 ? others.slice(0, 1) : others;
  return {
    ...(position % 2 === 1 && { asyncCommit: { minCommitTimestamp: startTimestamp + LARGE, secondaries } }),
    ...(position % 4 >= 2 && { origin: 255 - (position % 255) }),
  };
}

export const locks = gradedTest('lab4a', 'locks', {
  title: "getLock returns the key's lock, no matter which transaction holds it. Without a lock, it returns undefined",
  points: 2,
  settings: [VARIED_FIELDS],
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'locks',
  cases: () => [
    testCase("getLock returns the key's own lock, whichever transaction holds it", findsLocks, { isPart: false }),
    testCase('getLock returns all fields of the lock, for keys of any bytes', anyBytes),
  ],
});

async function findsLocks(context: ScenarioContext): Promise<void> {
  const region = await MvccRegion.start(context, [
    ...LOCKS.map(([key, lock]) => lockedBy(key, lock.startTimestamp, lock)),
    ...committedPut('written', 'v', 3n, 4n),
  ]);
  for (const startTimestamp of [1n, 7n, LARGE + 9n]) {
    const transaction = new ScriptedTransaction(region, startTimestamp);
    for (const [key, lock] of LOCKS) await transaction.expectLock(key, lock);
    for (const key of ['a\0', 'abcdefg', 'written', 'z']) await transaction.expectLock(key, undefined);
    // `end` checks all these results again, because a later call must not change a lock that was returned earlier.
    transaction.end();
  }
}

/** Locks of earlier and later transactions, on keys that are prefixes of each other. */
const LOCKS: readonly (readonly [Data, Lock])[] = [
  ['', { primary: bytesOf(''), startTimestamp: 7n, ttlMs: 3000, kind: WriteKind.Put }],
  // Data of an earlier release can have a TTL of 0.
  ['a', { primary: bytesOf('a'), startTimestamp: 5n, ttlMs: 0, kind: WriteKind.Delete }],
  ['ab', { primary: bytesOf('a'), startTimestamp: 9n, ttlMs: 10_000, kind: WriteKind.Lock }],
  ['abcdefgh', { primary: bytesOf('a'), startTimestamp: LARGE + 1n, ttlMs: 3000, kind: WriteKind.Put }],
  [
    Uint8Array.of(0xff, 0x00),
    { primary: Uint8Array.of(0x00), startTimestamp: LARGE, ttlMs: 3000, kind: WriteKind.Put },
  ],
];

/** Each key is locked by a different transaction. */
async function anyBytes(context: ScenarioContext): Promise<void> {
  const all = context.inputs.some('similar keys', awkwardUserKeys()).map((key, i): Lock => {
    const lock = { primary: key, startTimestamp: BigInt(i + 1), ttlMs: 3000, kind: WriteKind.Put };
    return { ...lock, ...(context.setting(VARIED_FIELDS) && optionalFields(key, lock, i)) };
  });
  const region = await MvccRegion.start(
    context,
    all.map((lock) => lockedBy(lock.primary, lock.startTimestamp, lock)),
  );
  const transaction = new ScriptedTransaction(region, 7n);
  for (const lock of all) await transaction.expectLock(lock.primary, lock);
  transaction.end();
}
