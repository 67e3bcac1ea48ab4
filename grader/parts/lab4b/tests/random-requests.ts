/**
 * Goal: after any sequence of requests, the next request responds and writes as Percolator specifies. Method: send
 * random requests, and compare each with a simple model of the region. The test rolls back some keys itself, because
 * the rollback request belongs to lab4c.
 *
 * `RandomTransactions` draws the gets, prewrites and commits of four open transactions, in any order. `executeOnModel`
 * applies the contract of lab4b's page to plain lists of locks and records, and gives the expected response and disk.
 * If the page lets a prewrite choose ("Also accepted"), the model follows the solution's choice.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { removedValue, rolledBack, unlocked } from '#grader/parts/scenarios/mvcc/records';
import {
  EMPTY_REGION,
  type RegionModel,
  diskOf,
  lockOf,
  recordsOf,
  rollback,
  writeOf,
} from '#grader/parts/scenarios/mvcc/region-model';
import { DATA_SETTINGS, RunData, UNFINISHED_TRANSACTIONS } from '#grader/parts/scenarios/mvcc/settings';
import { LARGE } from '#grader/parts/scenarios/mvcc/timestamps';
import { unfinishedTransactions } from '#grader/parts/scenarios/mvcc/unfinished-transactions';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { purpose } from '#harness/simulation/choices/choices';
import type { WriteBatch } from '#kit/engine';
import type { KeyError } from '#kit/wire/kvrpc';
import { type AnyRequest, type Executed, executeOnModel } from '#grader/parts/scenarios/transactions/any-request';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { commitOf, getAt, prewriteOf, put } from '#grader/parts/scenarios/transactions/requests';

import { RandomTransactions } from './random-transactions';

const REQUESTS = purpose('random requests');
const STEPS = 60;
/** The first timestamp in runs with small timestamps. It is large enough that reads in the past stay above zero. */
const SMALL = 10n;
const KEYS = ['a', 'ab', ''];
const NEIGHBOURS = [...KEYS, 'b', 'c'];

function errorsOf({ answer }: Executed): readonly KeyError[] {
  if ('errors' in answer) return answer.errors;
  return 'error' in answer && answer.error !== undefined ? [answer.error] : [];
}

/** The property that a wrong result violates. */
function propertyOf(before: RegionModel, { kind }: AnyRequest, expected: Executed): Property {
  const fails = errorsOf(expected).length > 0;
  if (kind === 'get') return fails ? 'reads of locked keys' : 'reads at a timestamp';
  if (kind === 'prewrite' && fails) return 'write conflicts';
  if (!fails && expected.region === before) return 'repeated requests';
  return kind === 'prewrite' ? 'prewrite' : 'commit of a transaction';
}

export const randomRequests = gradedTest('lab4b', 'random-requests', {
  title: 'Random requests have the same results as in a simple model of Percolator. Some requests are repeated or late',
  points: 2,
  seeds: 30,
  settings: [...DATA_SETTINGS, UNFINISHED_TRANSACTIONS, CLUSTER_INPUTS],
  recordsName: true,
  coveragePoints: ['a read of a locked key', 'a write conflict', 'a prewrite after the rollback', 'a repeated commit'],
  references: percolator('figure 6'),
  docsAnchor: 'repeated-requests',
  cases: () => [
    testCase('Random requests respond and write as the model does', sendShortTransactions, { isPart: false }),
    testCase('Requests with more keys match the model', sendWideTransactions, { onlyWith: UNFINISHED_TRANSACTIONS }),
    testCase('Unfinished transactions behave as in the model', readUnfinished, { onlyWith: UNFINISHED_TRANSACTIONS }),
  ],
});

/** Each transaction has one or two keys. */
async function sendShortTransactions(context: ScenarioContext): Promise<void> {
  const draws = new Draws(context, REQUESTS);
  const data = new RunData(context);
  const keys = KEYS.map((key) => data.key(key));
  const transactions = new RandomTransactions(
    draws,
    keys,
    data.timestamp(draws.oneIn(2) ? SMALL * data.step : LARGE),
    data,
  );
  await sendRequests(context, draws, transactions, STEPS);
}

/**
 * Reads every key, because a random read rarely meets a lock whose transaction has ended on the next key.
 * Then sends prewrites and a commit to the locks of async commit.
 */
async function readUnfinished(context: ScenarioContext): Promise<void> {
  const data = new RunData(context);
  const keys = NEIGHBOURS.map((key) => data.key(key));
  const { model, timestamps, asyncLocks } = unfinishedTransactions(data, new Draws(context, REQUESTS, 2), keys);
  const region = await CheckedRegion.start(context, recordsOf(model));
  const now = timestamps.at(-1)!;
  for (const key of context.inputs.some('neighbouring keys', keys))
    await expectAsModel(region, model, { kind: 'get', request: getAt(now, key) });
  for (const { key, request } of asyncLocks) {
    await expectAsModel(region, model, { kind: 'prewrite', request: prewriteOf(now, [put(key, 'later')]) });
    await expectAsModel(region, model, { kind: 'prewrite', request });
  }
  const committing = asyncLocks.find(({ commitVersion }) => commitVersion > 0n);
  if (committing === undefined) return;
  const { key, request, commitVersion } = committing;
  await expectAsModel(region, model, { kind: 'commit', request: commitOf(request.startVersion, commitVersion, key) });
}

async function expectAsModel(region: CheckedRegion, model: RegionModel, request: AnyRequest): Promise<void> {
  const expected = executeOnModel(model, request);
  const disk = expected.region === model ? region.disk : diskOf(expected.region);
  await region.expect(request, { response: expected.answer, disk, property: propertyOf(model, request, expected) });
}

/** Each transaction has all keys, and each of its requests names some of them. */
async function sendWideTransactions(context: ScenarioContext): Promise<void> {
  const draws = new Draws(context, REQUESTS, 1);
  const data = new RunData(context);
  const keys = NEIGHBOURS.map((key) => data.key(key));
  const transactions = new RandomTransactions(draws, keys, data.timestamp(SMALL * data.step), data, true);
  await sendRequests(context, draws, transactions, STEPS / 4);
}

async function sendRequests(
  context: ScenarioContext,
  draws: Draws,
  transactions: RandomTransactions,
  steps: number,
): Promise<void> {
  const region = await CheckedRegion.start(context);
  let model = EMPTY_REGION;
  for (const _ of draws.steps('requests', steps)) {
    const ended = draws.oneIn(10) ? transactions.toRollBack(model) : undefined;
    if (ended !== undefined) {
      await region.write(rollbackOf(model, ended));
      model = rollback(model, ended.key, ended.start);
    }
    const request = transactions.request(model);
    const expected = executeOnModel(model, request);
    for (const point of coveredBy(model, request, expected)) context.cover(point);
    const disk = diskOf(expected.region);
    const found = await region.expect(request, {
      response: expected.answer,
      disk,
      property: propertyOf(model, request, expected),
    });
    model = executeOnModel(model, request, found).region;
  }
}

/** The operations of a rollback. */
function rollbackOf(
  region: RegionModel,
  { key, start }: { readonly key: Uint8Array; readonly start: bigint },
): WriteBatch {
  const isLocked = lockOf(region, key)?.startTimestamp === start;
  return [rolledBack(key, start), ...(isLocked ? [unlocked(key), removedValue(key, start)] : [])];
}

function coveredBy(before: RegionModel, { kind, request }: AnyRequest, expected: Executed): readonly string[] {
  const errors = errorsOf(expected);
  if (kind === 'get') return errors.length > 0 ? ['a read of a locked key'] : [];
  if (kind === 'commit') return errors.length === 0 && expected.region === before ? ['a repeated commit'] : [];
  const wasRolledBack = request.mutations.some(({ key }) => writeOf(before, key, request.startVersion) !== undefined);
  return [
    ...(errors.some(({ conflict }) => conflict !== undefined) ? ['a write conflict'] : []),
    ...(wasRolledBack ? ['a prewrite after the rollback'] : []),
  ];
}
