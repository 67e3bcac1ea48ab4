import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardEntries } from '#grader/parts/scenarios/awkward-data';
import { extremeChanges, manyChanges } from '#grader/parts/scenarios/mvcc/extreme-data';
import { PADDED_EVENTS_MAX } from '#grader/parts/scenarios/mvcc/real-sizes';
import { EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';
import { committedPut } from '#grader/parts/scenarios/mvcc/records';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { compareBytes } from '#kit/bytes';
import { quantity } from '#kit/quantity';

import { expectRequest } from './expect-request';
import { scansEveryKey, scansSimilarKeys } from './extreme-cases';
import { scansAmongDeletedKeys, scansAmongLaterLocks } from './padded-cases';

const ENTRIES = awkwardEntries();
const KEYS = ENTRIES.map(({ key }) => key);
/** Start keys for scans that do not exist in the region. They lie before, between and after the existing keys. */
const OTHER_STARTS = ['\0\0\0', 'aa', 'abcdefg', 'c', Uint8Array.of(0xff, 0xff, 0)] as const;

export const scanRange = gradedTest('lab4c', 'scan-range', {
  title: 'A scan begins at the start key and returns keys in ascending order, until it reaches the limit',
  points: 2,
  settings: [EXTREME_KEYS, PADDING],
  maxPaddedEvents: PADDED_EVENTS_MAX,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'keys-of-a-scan',
  cases: () => [
    testCase('A scan returns each key once, in ascending order, up to its limit', limits),
    testCase('A scan begins at its start key, or at the next key if that does not exist', starts),
    testCase('A scan finds each key among many deleted ones', scansAmongDeletedKeys, { onlyWith: PADDING }),
    testCase('A scan returns extreme keys', scansEveryKey, { each: [extremeChanges], onlyWith: EXTREME_KEYS }),
    testCase('A scan returns thousands of keys', scansEveryKey, { each: [manyChanges], onlyWith: PADDING }),
    testCase('A scan passes the many locks of a later transaction', scansAmongLaterLocks, { onlyWith: PADDING }),
    testCase('A scan tells long and similar keys apart', scansSimilarKeys),
  ],
});

async function limits(context: ScenarioContext): Promise<void> {
  const region = await start(context);
  for (const limit of [0, 1, 2, KEYS.length - 1, KEYS.length, KEYS.length + 1, 1000])
    await expectScan(region, '', limit);
}

async function starts(context: ScenarioContext): Promise<void> {
  const region = await start(context);
  for (const key of KEYS) for (const limit of [1, 2]) await expectScan(region, key, limit);
  for (const key of OTHER_STARTS) for (const limit of [1, 2, 1000]) await expectScan(region, key, limit);
}

/** Starts a region in which each key has two versions. A scan must return each key only once. */
function start(context: ScenarioContext): Promise<CheckedRegion> {
  const records = ENTRIES.flatMap(({ key, value }) => [
    ...committedPut(key, 'old', 10n, 11n),
    ...committedPut(key, value, 12n, 13n),
  ]);
  return CheckedRegion.start(context, records);
}

/** Expects the newest values of the first `limit` keys at or after `from`. */
async function expectScan(region: CheckedRegion, from: string | Uint8Array, limit: number): Promise<void> {
  const startKey = dataBytes(from);
  const inRange = ENTRIES.filter(({ key }) => compareBytes(key, startKey) >= 0);
  const pairs = inRange.slice(0, limit);
  const why = `The region has ${quantity(inRange.length, 'key')} from the start key on, and the limit is ${limit}.`;
  const request = { startKey, limit, version: 20n };
  await expectRequest(region, 'kvScan', request, { property: 'keys of a scan', response: { pairs }, why });
}
