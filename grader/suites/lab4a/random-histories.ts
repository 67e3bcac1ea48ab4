/**
 * Goal: the reading functions are correct after any history. Method: run random transactions on a model of the region,
 * with commits, rollbacks and locks, and write the model's records to the disk. Then call each function for each key,
 * at timestamps before, between and after these transactions.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { Draws } from '#grader/scenarios/draws';
import { CLUSTER_INPUTS } from '#grader/scenarios/settings';
import { percolator } from '#grader/suites/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { WriteKind } from '#kit/mvcc/write';
import { Op, PrewriteRequest } from '#kit/wire/kvrpc';

import { MvccRegion } from '#grader/scenarios/mvcc/mvcc-region';
import {
  EMPTY_REGION,
  type RegionModel,
  commit,
  lockOf,
  prewrite,
  recordsOf,
  rollback,
  valueAt,
  writeOf,
  writesOf,
} from '#grader/scenarios/mvcc/region-model';
import { DATA_SETTINGS_WITH_ZERO_TTL, RunData, UNFINISHED_TRANSACTIONS } from '#grader/scenarios/mvcc/settings';
import { unfinishedTransactions } from '#grader/scenarios/mvcc/unfinished-transactions';
import { ScriptedTransaction } from './scripted-transaction';
import { LARGE } from '#grader/scenarios/mvcc/timestamps';

const HISTORY = purpose('random histories');
const TRANSACTIONS = 30;
const READERS = 12;

/** Keys that are prefixes of each other, and keys whose lengths are near the group size of the key encoding. */
const KEYS = [
  EMPTY_BYTES,
  bytesOf('a'),
  bytesOf('a\0'),
  bytesOf('ab'),
  bytesOf('abcdefgh'),
  bytesOf('abcdefgh\0'),
  new Uint8Array(9).fill(0xff),
];

export const randomHistories = gradedTest('lab4a', 'random-histories', {
  title: 'After random transactions, every function returns the same result as a simple model',
  points: 2,
  seeds: 20,
  settings: [...DATA_SETTINGS_WITH_ZERO_TTL, UNFINISHED_TRANSACTIONS, CLUSTER_INPUTS],
  recordsName: true,
  coveragePoints: ['a rollback between two commits', 'a key with five versions', 'timestamps beyond 2^53'],
  references: percolator('section 2.2'),
  docsAnchor: 'the-visible-version',
  async run(context) {
    const draws = new Draws(context, HISTORY);
    const data = new RunData(context);
    const allKeys = KEYS.map((key) => data.key(key));
    const base = data.timestamp(draws.oneIn(2) ? 0n : LARGE);
    if (base > 0n) context.cover('timestamps beyond 2^53');
    const { model, end } = randomRegion(data, draws, allKeys, base);
    for (const kinds of allKeys.map((key) => writesOf(model, key).map(({ kind }) => kind))) {
      if (kinds.slice(1, -1).includes(WriteKind.Rollback)) context.cover('a rollback between two commits');
      if (kinds.length >= 5) context.cover('a key with five versions');
    }
    const region = await MvccRegion.start(context, recordsOf(model));
    const keys = context.inputs.some('keys', allKeys);
    for (const _ of draws.steps('readers', READERS)) {
      const startTimestamp = base + BigInt(draws.below(Number(end - base)));
      await expectReads(region, model, keys, startTimestamp);
    }
    await context.partWith(UNFINISHED_TRANSACTIONS, () => readUnfinished(context, allKeys));
  },
});

async function readUnfinished(context: ScenarioContext, allKeys: readonly Uint8Array[]): Promise<void> {
  const { model, timestamps } = unfinishedTransactions(new RunData(context), new Draws(context, HISTORY, 1), allKeys);
  const region = await MvccRegion.start(context, recordsOf(model));
  const keys = context.inputs.some('neighbouring keys', allKeys);
  for (const timestamp of context.inputs.some('timestamps', timestamps))
    await expectReads(region, model, keys, timestamp);
}

async function expectReads(
  region: MvccRegion,
  model: RegionModel,
  keys: readonly Uint8Array[],
  startTimestamp: bigint,
): Promise<void> {
  const transaction = new ScriptedTransaction(region, startTimestamp);
  for (const key of keys) {
    await transaction.expectLock(key, lockOf(model, key));
    await transaction.expectValue(key, valueAt(model, key, startTimestamp));
    await transaction.expectCurrentWrite(key, writeOf(model, key, startTimestamp));
    await transaction.expectMostRecentWrite(key, writesOf(model, key)[0]);
  }
  transaction.end();
}

/**
 * Builds a region from overlapping transactions. Each commits or rolls back after later ones have begun, or keeps its
 * locks.
 */
function randomRegion(
  data: RunData,
  draws: Draws,
  allKeys: readonly Uint8Array[],
  base: bigint,
): { model: RegionModel; end: bigint } {
  let model = EMPTY_REGION;
  let now = base;
  const open: { keys: Uint8Array[]; startTimestamp: bigint }[] = [];
  const endOne = (): void => {
    const [{ keys, startTimestamp }] = open.splice(draws.below(open.length), 1) as [(typeof open)[number]];
    const committed = commit(model, { keys, startVersion: startTimestamp, commitVersion: ++now });
    if (committed === undefined || draws.oneIn(4)) for (const key of keys) model = rollback(model, key, startTimestamp);
    else model = committed;
  };
  for (const i of draws.steps('transactions', TRANSACTIONS)) {
    const keys = draws.some(allKeys, draws.between(1, 3));
    const startTimestamp = ++now;
    const mutations = keys.map((key) => ({
      key,
      op: draws.oneOf([Op.Put, Op.Put, Op.Put, Op.Del, Op.Lock]),
      value: data.value(`v${i}`),
    }));
    const request = PrewriteRequest.create({
      mutations,
      primaryLock: keys[0]!,
      startVersion: startTimestamp,
      lockTtl: data.ttlMs(),
    });
    model = prewrite(model, request).region;
    open.push({ keys, startTimestamp });
    while (open.length > draws.below(4)) endOne();
  }
  return { model, end: now + 2n };
}
