import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardUserKeys } from '#grader/parts/scenarios/awkward-data';
import { EACH_LOCK } from '#grader/parts/scenarios/mvcc/each-lock';
import { committed, committedPut, lockedBy, storedValue } from '#grader/parts/scenarios/mvcc/records';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { WriteKind } from '#kit/mvcc/write';
import type { KvPair } from '#kit/wire/kvrpc';

import { scansEachLock } from './each-lock';
import { expectRequest } from './expect-request';
import { lockedPair, pair } from './pairs';

const LOCKS: WriteBatch = [
  ...committedPut('a', 'a1', 1n, 2n),
  // A new key: it has only a lock and a value, and no write record.
  lockedBy('b', 10n, { primary: 'a' }),
  storedValue('b', 'b1', 10n),
  ...committedPut('c', 'c1', 1n, 2n),
  lockedBy('c', 20n, { kind: WriteKind.Delete, ttlMs: 500 }),
  ...committedPut('d', 'd1', 1n, 2n),
  lockedBy('d', 30n),
  storedValue('d', 'd2', 30n),
  // Deleted, and locked again.
  committed('e', WriteKind.Delete, 3n, 4n),
  lockedBy('e', 12n, { kind: WriteKind.Lock }),
  ...committedPut('f', 'f1', 1n, 2n),
  // The last key of the region has only a lock, and no column family has a record after it.
  lockedBy('g', 15n, { primary: 'b' }),
];

const B = lockedPair('b', 10n, { primary: 'a' });
const C = lockedPair('c', 20n, { ttlMs: 500 });
const D = lockedPair('d', 30n);
const E = lockedPair('e', 12n);
const G = lockedPair('g', 15n, { primary: 'b' });

interface Scan {
  readonly version: bigint;
  readonly limit: number;
  readonly start: string;
  readonly pairs: readonly KvPair[];
  readonly why: string;
}

const EARLIER =
  'A lock whose transaction started at 25 or before is an error of its key, and the scan continues after it.';
const COUNTS = 'A locked key counts for the limit.';

const SCANS: readonly Scan[] = [
  {
    version: 25n,
    limit: 100,
    start: '',
    pairs: [pair('a', 'a1'), B, C, pair('d', 'd1'), E, pair('f', 'f1'), G],
    why: EARLIER,
  },
  { version: 25n, limit: 2, start: '', pairs: [pair('a', 'a1'), B], why: COUNTS },
  { version: 25n, limit: 3, start: 'b', pairs: [B, C, pair('d', 'd1')], why: COUNTS },
  { version: 25n, limit: 1, start: 'e', pairs: [E], why: COUNTS },
  {
    version: 25n,
    limit: 5,
    start: 'g',
    pairs: [G],
    why: '"g" has a lock and no record: it may be committed soon, with a timestamp before 25.',
  },
  {
    version: 20n,
    limit: 100,
    start: 'c',
    pairs: [C, pair('d', 'd1'), E, pair('f', 'f1'), G],
    why: 'The transaction that reads has locked "c" itself: kvGet answers locked for it, too.',
  },
  {
    version: 11n,
    limit: 100,
    start: '',
    pairs: [pair('a', 'a1'), B, pair('c', 'c1'), pair('d', 'd1'), pair('f', 'f1')],
    why: 'A lock whose transaction started after 11 does not matter: it cannot commit before 11.',
  },
  {
    version: 30n,
    limit: 2,
    start: 'd',
    pairs: [D, E],
    why: 'The lock of "d" has the start timestamp 30, which is not later than 30.',
  },
];

export const scanLocks = gradedTest('lab4c', 'scan-locks', {
  title: 'A scan reports the same locks as kvGet, and continues after a locked key',
  points: 2,
  settings: [CLUSTER_INPUTS],
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'locks-in-a-scan',
  cases: () => [
    testCase('A scan reports each lock that blocks it, and continues after it', scanLockedKeys, { isPart: false }),
    testCase('A scan returns locked and committed keys in key order', similarKeysInOrder, { each: [0, 1] }),
    testCase('No kind of lock lets a later scan pass', scansEachLock, { each: EACH_LOCK, onlyWith: CLUSTER_INPUTS }),
  ],
});

/** Sends each of the `SCANS` to a region with the records `LOCKS`. Each has its reason in `why`. */
async function scanLockedKeys(context: ScenarioContext): Promise<void> {
  const region = await CheckedRegion.start(context, LOCKS);
  for (const { version, limit, start, pairs, why } of SCANS) {
    const request = { startKey: bytesOf(start), limit, version };
    await expectRequest(region, 'kvScan', request, { property: 'locks in a scan', response: { pairs }, why });
  }
}

/**
 * Scans keys that are easy to confuse. Every second key has only a lock, and the others have only a committed version,
 * so the scan has to merge two column families in key order.
 * @param parity 0 locks the keys at even positions, and 1 those at odd positions
 */
async function similarKeysInOrder(context: ScenarioContext, parity: number): Promise<void> {
  const all = awkwardUserKeys().map((key, i) => ({ key, isLocked: i % 2 === parity }));
  const keys = context.inputs.some(`similar keys ${parity}`, all);
  const records = keys.flatMap(({ key, isLocked }) =>
    isLocked ? [lockedBy(key, 10n, { primary: 'p' })] : committedPut(key, 'v', 1n, 2n),
  );
  const pairs = keys.map(({ key, isLocked }) => (isLocked ? lockedPair(key, 10n, { primary: 'p' }) : pair(key, 'v')));
  const why =
    'Some keys are locked, and the others have a value. The scan must return all of them, in the order of their bytes.';
  const request = { startKey: bytesOf(''), limit: 100, version: 25n };
  const region = await CheckedRegion.start(context, records);
  await expectRequest(region, 'kvScan', request, { property: 'locks in a scan', response: { pairs }, why });
}
