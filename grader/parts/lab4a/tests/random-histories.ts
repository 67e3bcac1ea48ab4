/**
 * Goal: the reading functions are correct after any history. Method: draw the records of random transactions,
 * with commits, rollbacks and locks, and write them to the disk. Then call each function for each key,
 * at timestamps before, between and after these transactions. `expectReads` compares each result with these
 * records.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import { EMPTY_BYTES, bytesOf, equalBytes } from '#kit/bytes';
import { MAX_TIMESTAMP } from '#kit/mvcc/keys';
import { WriteKind } from '#kit/mvcc/write';
import { describeBatch } from '#kit/store/describe-record';
import { MvccRegion } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { lockedBy, removedValue, rolledBack, storedValue, unlocked } from '#grader/parts/scenarios/mvcc/records';
import {
  EMPTY_REGION,
  type RegionModel,
  changesBetween,
  difference,
  lockOf,
  recordsOf,
  union,
  writeOf,
  writesOf,
} from '#grader/parts/scenarios/mvcc/region-model';
import { DATA_SETTINGS, RunData, UNFINISHED_TRANSACTIONS } from '#grader/parts/scenarios/mvcc/settings';
import { unfinishedTransactions } from '#grader/parts/scenarios/mvcc/unfinished-transactions';
import { LARGE } from '#grader/parts/scenarios/mvcc/timestamps';
import { mustPass } from '#grader/parts/scenarios/transactions/prewrite-errors';
import { printEnds } from '#kit/print-ends';

import { expectBatch } from './expect-batch';
import { ScriptedTransaction } from './scripted-transaction';

const HISTORY = purpose('random histories');
const TRANSACTIONS = 30;
const READERS = 12;
const KIND_WEIGHTS = { Put: 3, Delete: 1, Lock: 1 };
/** Fewer transactions than this stay open after a step of the history. */
const OPEN_BOUND = 4;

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
  settings: [...DATA_SETTINGS, UNFINISHED_TRANSACTIONS, CLUSTER_INPUTS],
  recordsName: true,
  coveragePoints: ['a rollback between two commits', 'a key with five versions', 'timestamps beyond 2^53'],
  references: percolator('section 2.2'),
  docsAnchor: 'the-visible-version',
  cases: () => [
    testCase('After random transactions, all reads agree with the model', readAfterHistory, { isPart: false }),
    testCase('The functions are correct beside unfinished transactions', readUnfinished, {
      onlyWith: UNFINISHED_TRANSACTIONS,
    }),
    testCase('A read uses its own snapshot, not remembered results', readWhileChanging, { onlyWith: CLUSTER_INPUTS }),
    testCase('One transaction can read many keys in any order', readInAnyOrder, { onlyWith: CLUSTER_INPUTS }),
  ],
});

async function readAfterHistory(context: ScenarioContext): Promise<void> {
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
    const startTimestamp = base + data.step * BigInt(draws.below(Number((end - base) / data.step)));
    await expectReads(region, model, keys, startTimestamp);
  }
  if (data.hasClusterInputs) await readNewest(region, model, keys);
}

/**
 * Repeats the same reads on one store after each step of a history. The solution does not see these steps, as if
 * another leader had taken them, so whatever it remembers gets out of date.
 */
async function readWhileChanging(context: ScenarioContext): Promise<void> {
  const data = new RunData(context);
  const allKeys = KEYS.slice(1, 4).map((key) => data.key(key));
  const draws = new Draws(context, HISTORY, 2);
  const { stages } = randomRegion(data, draws, allKeys, data.timestamp(0), draws.steps('changes', 6));
  const region = await MvccRegion.start(context);
  const keys = context.inputs.some('changing keys', allKeys);
  let before = EMPTY_REGION;
  for (const { model, now } of stages) {
    if (model === before) continue;
    const added = difference(model, before);
    const timestamps = new Set([...added.writes.map(({ startTimestamp }) => startTimestamp), now]);
    if (draws.oneIn(2)) loseBatches(region, added);
    for (const timestamp of timestamps) await expectReads(region, before, keys, timestamp);

    const slow = new ScriptedTransaction(region, now);
    const changes = changesBetween(before, model);
    region.subject('another leader').tell(() => `Another leader writes ${describeBatch(changes)}`);
    await region.write(changes);
    for (const timestamp of [...timestamps].reverse()) await expectReads(region, model, keys.toReversed(), timestamp);
    for (const key of keys) await slow.expectLock(key, lockOf(before, key));
    slow.end();
    before = model;
  }
}

/** Lets the solution add these locks and records to batches that are never written. */
function loseBatches(region: MvccRegion, { locks, writes }: RegionModel): void {
  for (const { key, ...item } of [...locks, ...writes]) {
    const scripted = new ScriptedTransaction(region, item.startTimestamp);
    const { functions, transaction } = scripted;
    if ('primary' in item) functions.putLock(transaction, key, item);
    else functions.putWrite(transaction, key, item.commitTimestamp, item);
    scripted.end();
  }
}

/** The keys of a request can have any order. Most of these keys have no records. */
async function readInAnyOrder(context: ScenarioContext): Promise<void> {
  const data = new RunData(context);
  const allKeys = KEYS.map((key) => data.key(key));
  const draws = new Draws(context, HISTORY, 3);
  const { model, timestamps } = unfinishedTransactions(data, draws, allKeys);
  const region = await MvccRegion.start(context, recordsOf(model));
  const missing = Array.from({ length: 20 }, (_, i) => data.key(`missing ${i}`));
  const keys = context.inputs.some('keys in any order', draws.shuffled([...allKeys, ...missing]));
  await expectReads(region, model, keys, timestamps.at(-1)!);
}

async function readUnfinished(context: ScenarioContext): Promise<void> {
  const data = new RunData(context);
  const allKeys = KEYS.map((key) => data.key(key));
  const { model, timestamps } = unfinishedTransactions(data, new Draws(context, HISTORY, 1), allKeys);
  const region = await MvccRegion.start(context, recordsOf(model));
  const keys = context.inputs.some('neighbouring keys', allKeys);
  for (const timestamp of context.inputs.some('timestamps', timestamps)) {
    const transaction = new ScriptedTransaction(region, timestamp);
    for (const key of keys) await expectReadsOf(transaction, model, key);
    if (data.hasClusterInputs) for (const key of keys) expectWrites(transaction, model, key);
    transaction.end();
  }
  if (data.hasClusterInputs) await readNewest(region, model, keys);
}

/** Whatever the transaction has read of the key, each function that writes must add its operation. */
function expectWrites({ functions, transaction }: ScriptedTransaction, model: RegionModel, key: Uint8Array): void {
  const { startTimestamp: start, batch } = transaction;
  const held = lockOf(model, key);
  const own = held?.startTimestamp === start ? held : { primary: key, startTimestamp: start, kind: WriteKind.Put };
  // If the transaction has the lock already, it extends the TTL.
  const lock = { ...own, ttlMs: (held?.ttlMs ?? 0) + 1 };
  const value = valueAt(model, key, start) ?? EMPTY_BYTES;
  functions.putLock(transaction, key, lock);
  functions.putValue(transaction, key, value.slice());
  functions.deleteValue(transaction, key);
  functions.deleteLock(transaction, key);
  functions.putWrite(transaction, key, start, { kind: WriteKind.Rollback, startTimestamp: start });
  const expected = [
    lockedBy(key, start, lock),
    storedValue(key, value, start),
    removedValue(key, start),
    unlocked(key),
    rolledBack(key, start),
  ];
  const when = `After reading ${printEnds(key)}, the transaction has locked it and rolled it back`;
  expectBatch(batch.splice(0), expected, 'batch of a request', when);
}

/** A client reads the newest version of a key at `MAX_TIMESTAMP`. */
async function readNewest(region: MvccRegion, model: RegionModel, keys: readonly Uint8Array[]): Promise<void> {
  const transaction = new ScriptedTransaction(region, MAX_TIMESTAMP);
  for (const key of keys) {
    await transaction.expectLock(key, lockOf(model, key));
    await transaction.expectValue(key, valueAt(model, key, MAX_TIMESTAMP));
  }
  transaction.end();
}

async function expectReads(
  region: MvccRegion,
  model: RegionModel,
  keys: readonly Uint8Array[],
  startTimestamp: bigint,
): Promise<void> {
  const transaction = new ScriptedTransaction(region, startTimestamp);
  for (const key of keys) await expectReadsOf(transaction, model, key);
  transaction.end();
}

async function expectReadsOf(scripted: ScriptedTransaction, model: RegionModel, key: Uint8Array): Promise<void> {
  const { startTimestamp } = scripted.transaction;
  await scripted.expectLock(key, lockOf(model, key));
  await scripted.expectValue(key, valueAt(model, key, startTimestamp));
  await scripted.expectCurrentWrite(key, writeOf(model, key, startTimestamp));
  await scripted.expectMostRecentWrite(key, writesOf(model, key)[0]);
}

/** The value of the newest version up to `timestamp`. */
function valueAt(region: RegionModel, key: Uint8Array, timestamp: bigint): Uint8Array | undefined {
  const changes = writesOf(region, key).filter(({ kind }) => kind === WriteKind.Put || kind === WriteKind.Delete);
  const visible = changes.find(({ commitTimestamp }) => commitTimestamp <= timestamp);
  if (visible?.kind !== WriteKind.Put) return undefined;
  return region.values.find((stored) => equalBytes(stored.key, key) && stored.startTimestamp === visible.startTimestamp)
    ?.value;
}

/** A transaction that has not ended. It has locked all of its keys, or none. */
interface OpenTransaction {
  readonly items: RegionModel;
  readonly rollbacks: RegionModel['writes'];
}

/** The region after one step of a history, and the newest timestamp at that time. */
interface Stage {
  readonly model: RegionModel;
  readonly now: bigint;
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
  steps = draws.steps('transactions', TRANSACTIONS),
): { model: RegionModel; end: bigint; stages: readonly Stage[] } {
  const stages: Stage[] = [];
  let model = EMPTY_REGION;
  let now = base;
  const open: OpenTransaction[] = [];
  const endOne = (): void => {
    const { items, rollbacks } = open.splice(draws.below(open.length), 1)[0]!;
    now += data.step;
    if (items.locks.length === 0 || draws.oneIn(4)) {
      model = union(difference(model, items), { writes: rollbacks });
    } else {
      const writes = items.locks.map(({ key, kind, startTimestamp }) => ({
        key,
        kind,
        startTimestamp,
        commitTimestamp: now,
      }));
      model = union(difference(model, { ...items, values: [] }), { writes });
    }
    stages.push({ model, now });
  };
  for (const i of steps) {
    const keys = draws.some(allKeys, draws.between(1, 3));
    const startTimestamp = (now += data.step);
    const drawn = keys.map((key) => ({
      key,
      kind: WriteKind[draws.weighted(KIND_WEIGHTS)],
      value: i % 4 === 3 ? EMPTY_BYTES : data.value(`v${i}`),
    }));
    const ttlMs = data.ttlMs();
    const locks = drawn.map(({ key, kind }) => ({ key, primary: keys[0]!, startTimestamp, ttlMs, kind }));
    const values = drawn.flatMap(({ key, kind, value }) =>
      kind === WriteKind.Put ? { key, startTimestamp, value } : [],
    );
    const rollbacks = keys.map((key) => ({
      key,
      kind: WriteKind.Rollback,
      startTimestamp,
      commitTimestamp: startTimestamp,
    }));
    const areFree = keys.every((key) => mustPass(model, key, startTimestamp));
    const items = areFree ? { locks, writes: [], values } : EMPTY_REGION;
    if (areFree) model = union(model, items);
    stages.push({ model, now });
    open.push({ items, rollbacks });
    while (open.length > draws.below(OPEN_BOUND)) endOne();
  }
  return { model, end: now + 2n * data.step, stages };
}
