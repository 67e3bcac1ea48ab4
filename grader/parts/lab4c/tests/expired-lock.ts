import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { PADDED_EVENTS_MAX } from '#grader/parts/scenarios/mvcc/real-sizes';
import { lockedBy, rolledBack, storedValue } from '#grader/parts/scenarios/mvcc/records';
import { RunData, TIMESTAMP_OFFSET, TTL_UNIT } from '#grader/parts/scenarios/mvcc/settings';
import { ALL_FIELDS } from '#grader/parts/scenarios/settings';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import { MemTree } from '#kit/engines/mem-tree';
import { LOGICAL_LIMIT, composeTimestamp } from '#kit/timestamp';
import { Action } from '#kit/wire/kvrpc';

import { expectRequest, statusWith } from './expect-request';
import { lockOutlastsChecks } from './padded-cases';

const LAST = LOGICAL_LIMIT - 1;
/** 2026 in milliseconds since 1970. Timestamps of this time have more than 53 bits. */
const NOW_MS = 1_767_225_600_000;

export const expiredLock = gradedTest('lab4c', 'expired-lock', {
  title: 'A status check rolls back a transaction whose primary lock has expired. The lock stays until it expires',
  points: 2,
  settings: [TIMESTAMP_OFFSET, TTL_UNIT, ALL_FIELDS, PADDING],
  maxPaddedEvents: PADDED_EVENTS_MAX,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'expired-locks',
  cases: (context) => [
    ...[1000, NOW_MS + context.setting(TIMESTAMP_OFFSET)].flatMap((startMs) => [
      testCase('A lock expires when its age exceeds its TTL', () => aroundTheTtl(context, startMs)),
      testCase('Expiry ignores the logical parts of timestamps', () => logicalParts(context, startMs)),
      testCase('A lock whose age is negative has not expired', () => earlierCaller(context, startMs)),
    ]),
    testCase('A status check handles ages and TTLs beyond 32 bits', distantCallers, { onlyWith: ALL_FIELDS }),
    testCase('A status check works at the first and the last millisecond', endsOfTime, { onlyWith: ALL_FIELDS }),
    testCase('A lock that has not expired stays, however often readers ask', lockOutlastsChecks, { onlyWith: PADDING }),
  ],
});

interface Check {
  readonly startMs: number;
  readonly ttlMs: number;
  readonly passedMs: number;
  /** The logical parts of the start timestamp and of `currentTs`. */
  readonly logical?: readonly [start: number, now: number];
}

async function aroundTheTtl(context: ScenarioContext, startMs: number): Promise<void> {
  // Also accepted: a lock whose age equals its TTL has expired.
  for (const ttlMs of [new RunData(context).ttlMs(), 1])
    for (const passedMs of [0, ttlMs - 1, ttlMs, ttlMs + 1, 100 * ttlMs])
      await expectStatus(context, { startMs, ttlMs, passedMs });
}

/** The logical parts make the full timestamps differ by more or by less than their physical parts. */
async function logicalParts(context: ScenarioContext, startMs: number): Promise<void> {
  // The age equals the TTL, so both answers are accepted. One millisecond later, the lock must have expired.
  await expectStatus(context, { startMs, ttlMs: 10, passedMs: 10, logical: [0, LAST] });
  await expectStatus(context, { startMs, ttlMs: 10, passedMs: 11, logical: [LAST, 0] });
}

/**
 * The client that asks for the status got its timestamp before the lock's transaction started. The lock's age is then
 * negative, and it must not count as expired.
 */
async function earlierCaller(context: ScenarioContext, startMs: number): Promise<void> {
  for (const passedMs of [-1, -999]) await expectStatus(context, { startMs, ttlMs: 10, passedMs });
  await expectStatus(context, { startMs, ttlMs: 10, passedMs: 0, logical: [LAST, 0] });
}

/** Ages and TTLs that seem to be small, or to have the other sign, if they are cut to 32 bits. */
async function distantCallers(context: ScenarioContext): Promise<void> {
  for (const ttlMs of [10, 2 ** 32 + 10])
    for (const passedMs of [2 ** 31, 2 ** 32 + 1, 100 - 2 ** 32])
      await expectStatus(context, { startMs: NOW_MS, ttlMs, passedMs });
}

/** Locks and callers at the first and the last millisecond. Some deadlines lie beyond the greatest timestamp. */
async function endsOfTime(context: ScenarioContext): Promise<void> {
  const lastMs = 2 ** 46 - 1;
  for (const ttlMs of [1, lastMs - 1, Number.MAX_SAFE_INTEGER])
    for (const [startMs, passedMs] of [
      [0, lastMs],
      [lastMs, 0],
      [lastMs, -lastMs],
    ] as const)
      await expectStatus(context, { startMs, ttlMs, passedMs, logical: [1, LAST] });
}

/**
 * Locks "a" at `startMs`, and checks its status `passedMs` later. If the age exceeds the TTL, the lock must be rolled
 * back. If the age is less, the lock must stay, and the response has its TTL. If they are equal, both are accepted.
 */
async function expectStatus(
  context: ScenarioContext,
  { startMs, ttlMs, passedMs, logical = [0, 0] }: Check,
): Promise<void> {
  const start = composeTimestamp({ physicalMs: startMs, logical: logical[0] });
  const currentTs = composeTimestamp({ physicalMs: startMs + passedMs, logical: logical[1] });
  const region = await CheckedRegion.start(context, [lockedBy('a', start, { ttlMs }), storedValue('a', 'a1', start)]);
  const isExpired = passedMs > ttlMs;
  const [expired, after] = [statusWith({ action: Action.TTLExpireRollback }), [rolledBack('a', start)]];
  const verdict = passedMs === ttlMs ? 'may count as expired or not' : `is ${isExpired ? '' : 'not '}expired`;
  const passed = passedMs < 0 ? `${-passedMs} ms before the start` : `${passedMs} ms have passed`;
  await expectRequest(
    region,
    'kvCheckTxnStatus',
    { primaryKey: bytesOf('a'), lockTs: start, currentTs },
    {
      property: 'expired locks',
      response: isExpired ? expired : statusWith({ lockTtl: ttlMs }),
      ...(isExpired && { after, ofRecords: 'rollback' }),
      ...(passedMs === ttlMs && { alternative: { response: expired, disk: MemTree.empty().apply(after) } }),
      why:
        `The transaction started at ${startMs} ms (logical part ${logical[0]}), and currentTs is at ` +
        `${startMs + passedMs} ms (logical part ${logical[1]}): ` +
        `${passed}, and the TTL is ${ttlMs} ms. So the lock ${verdict}.`,
    },
  );
}
