/**
 * Goal: a scan is the same as a `kvGet` of each key. Method: write random records and locks, and scan with a random
 * start key, limit and timestamp. The solution's own `kvGet` gives the expected pairs: see `compareScan`.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { committed, committedPut, lockedBy, rolledBack, storedValue } from '#grader/parts/scenarios/mvcc/records';
import { recordsOf } from '#grader/parts/scenarios/mvcc/region-model';
import { DATA_SETTINGS, RunData, UNFINISHED_TRANSACTIONS } from '#grader/parts/scenarios/mvcc/settings';
import { unfinishedTransactions } from '#grader/parts/scenarios/mvcc/unfinished-transactions';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import type { WriteBatch } from '#kit/engine';
import { WriteKind } from '#kit/mvcc/write';
import { compareBytes } from '#kit/bytes';
import type { KvPair } from '#kit/wire/kvrpc';

import { expectRequest } from './expect-request';
import { HISTORY_LENGTH, LIMIT_OFFSET } from './settings';

const SCANS = purpose('transactions: scans');
/** Some of these keys are prefixes of others. */
const KEYS = ['', 'a', 'aa', 'ab', 'b', 'c'] as const;
/** An upper bound for the timestamps that one record of a history uses. */
const TIMESTAMPS_PER_RECORD = 20;

export const randomScans = gradedTest('lab4c', 'random-scans', {
  title: 'After random transactions, a scan gives the same result as kvGet for every key',
  points: 2,
  seeds: 20,
  settings: [...DATA_SETTINGS, HISTORY_LENGTH, LIMIT_OFFSET, UNFINISHED_TRANSACTIONS],
  recordsName: true,
  coveragePoints: ['a scan had a locked key', 'a scan skipped a key'],
  references: percolator('section 2.2'),
  docsAnchor: 'keys-of-a-scan',
  cases: () => [
    testCase('A scan agrees with kvGet on keys with random histories', scanHistories, { isPart: false }),
    testCase('Scans of unfinished transactions match kvGet', scanUnfinished, { onlyWith: UNFINISHED_TRANSACTIONS }),
  ],
});

async function scanHistories(context: ScenarioContext): Promise<void> {
  const draws = new Draws(context, SCANS);
  const data = new RunData(context);
  const histories = KEYS.map((key) => randomHistory(context, draws, key));
  const region = await CheckedRegion.start(context, context.inputs.some('keys', histories).flat());
  const latest = TIMESTAMPS_PER_RECORD * context.setting(HISTORY_LENGTH);
  for (const _ of draws.steps('scans', 10)) {
    const version = data.timestamp(data.step * BigInt(draws.between(1, latest)));
    await compareScan(context, region, draws, version);
  }
}

async function scanUnfinished(context: ScenarioContext): Promise<void> {
  const draws = new Draws(context, SCANS, 1);
  const data = new RunData(context);
  const keys = KEYS.map((key) => data.key(key));
  const { model, timestamps } = unfinishedTransactions(data, draws, keys);
  const region = await CheckedRegion.start(context, recordsOf(model));
  for (const i of draws.steps('scans', timestamps.length)) await compareScan(context, region, draws, timestamps[i]!);
}

/** Draws the records of one key: those of some finished transactions, and sometimes a lock. */
function randomHistory(context: ScenarioContext, draws: Draws, name: string): WriteBatch {
  const data = new RunData(context);
  const key = data.key(name);
  const batch: WriteBatch[number][] = [];
  let now = 0;
  const next = (): bigint => data.timestamp(data.step * BigInt((now += draws.between(1, 9))));
  for (let i = draws.below(context.setting(HISTORY_LENGTH) + 1); i > 0; i--) {
    const start = next();
    const kind = WriteKind[draws.weighted({ Put: 2, Delete: 1, Rollback: 1, Lock: 1 })];
    if (kind === WriteKind.Put) batch.push(...committedPut(key, data.value(`at ${start}`), start, next()));
    else batch.push(kind === WriteKind.Rollback ? rolledBack(key, start) : committed(key, kind, start, next()));
  }
  if (!draws.oneIn(3)) return batch;
  const start = next();
  return [
    ...batch,
    lockedBy(key, start, { primary: data.key('a'), ttlMs: data.ttlMs() }),
    storedValue(key, data.value(`at ${start}`), start),
  ];
}

async function compareScan(
  context: ScenarioContext,
  region: CheckedRegion,
  draws: Draws,
  version: bigint,
): Promise<void> {
  const data = new RunData(context);
  const startKey = data.key(draws.oneOf(KEYS));
  const limit = draws.between(1, KEYS.length) + context.setting(LIMIT_OFFSET);
  const pairs: KvPair[] = [];
  for (const key of KEYS.map((name) => data.key(name)).filter((other) => compareBytes(other, startKey) >= 0)) {
    const { value, notFound, error } = await region.region.requests.kvGet({ key, version });
    // With an error, `notFound` may have any value.
    if (notFound && error === undefined) context.cover('a scan skipped a key');
    else pairs.push({ key, value, error });
    if (error !== undefined) context.cover('a scan had a locked key');
  }
  const response = { pairs: pairs.slice(0, limit) };
  const why = 'This is what kvGet returns for each key at this timestamp.';
  await expectRequest(region, 'kvScan', { startKey, limit, version }, { property: 'keys of a scan', response, why });
}
