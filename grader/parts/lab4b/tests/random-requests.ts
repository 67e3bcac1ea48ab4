/**
 * Goal: after any sequence of requests, the next request responds and writes as Percolator specifies. Method: send
 * random requests, and check each against the rules of lab4b's page. The test rolls back some keys itself, because
 * the rollback request belongs to lab4c.
 *
 * `RandomTransactions` draws the gets, prewrites and commits of four open transactions, in any order. `CheckedRegion`
 * judges each by the disk before it, its response, and the disk after it: see request-rules.ts.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { removedValue, rolledBack, unlocked } from '#grader/parts/scenarios/mvcc/records';
import { hasLock, modelOf, modelOfKey, recordsOf, writeOf } from '#grader/parts/scenarios/mvcc/region-model';
import { DATA_SETTINGS, RunData, UNFINISHED_TRANSACTIONS } from '#grader/parts/scenarios/mvcc/settings';
import { LARGE } from '#grader/parts/scenarios/mvcc/timestamps';
import { unfinishedTransactions } from '#grader/parts/scenarios/mvcc/unfinished-transactions';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { purpose } from '#harness/simulation/choices/choices';
import type { WriteBatch } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { type AnyRequest, HANDLER_OF } from '#grader/parts/scenarios/transactions/any-request';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { mustPass } from '#grader/parts/scenarios/transactions/prewrite-errors';
import { isStopped } from '#grader/parts/scenarios/transactions/read-rules';
import { mustFail, mustWrite } from '#grader/parts/scenarios/transactions/request-rules';
import { commitOf, getAt, prewriteOf, put } from '#grader/parts/scenarios/transactions/requests';

import { RandomTransactions } from './random-transactions';

const REQUESTS = purpose('random requests');
const STEPS = 60;
/** The first timestamp in runs with small timestamps. It is large enough that reads in the past stay above zero. */
const SMALL = 10n;
const KEYS = ['a', 'ab', ''];
const NEIGHBOURS = [...KEYS, 'b', 'c'];

/** The property that a wrong result violates. */
function propertyOf(tree: MemTree, { kind, request }: AnyRequest): Property {
  if (kind === 'get') return isStopped({ tree, ...request }) ? 'reads of locked keys' : 'reads at a timestamp';
  const sent = { name: HANDLER_OF[kind], request };
  if (mustFail(tree, sent, undefined)) return kind === 'prewrite' ? 'write conflicts' : 'commit of a transaction';
  if (!mustWrite(tree, sent, undefined)) return 'repeated requests';
  return kind === 'prewrite' ? 'prewrite' : 'commit of a transaction';
}

export const randomRequests = gradedTest('lab4b', 'random-requests', {
  title: 'Random requests follow the rules of Percolator. Some requests are repeated or late',
  points: 2,
  seeds: 30,
  settings: [...DATA_SETTINGS, UNFINISHED_TRANSACTIONS, CLUSTER_INPUTS],
  recordsName: true,
  coveragePoints: ['a read of a locked key', 'a write conflict', 'a prewrite after the rollback', 'a repeated commit'],
  references: percolator('figure 6'),
  docsAnchor: 'repeated-requests',
  cases: () => [
    testCase('Random requests respond and write as the rules require', sendShortTransactions, { isPart: false }),
    testCase('Requests with more keys follow the rules', sendWideTransactions, { onlyWith: UNFINISHED_TRANSACTIONS }),
    testCase('Requests on unfinished transactions follow the rules', readUnfinished, {
      onlyWith: UNFINISHED_TRANSACTIONS,
    }),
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
    await expectByRules(region, { kind: 'get', request: getAt(now, key) });
  for (const { key, request } of asyncLocks) {
    await expectByRules(region, { kind: 'prewrite', request: prewriteOf(now, [put(key, 'later')]) });
    await expectByRules(region, { kind: 'prewrite', request });
  }
  const committing = asyncLocks.find(({ commitVersion }) => commitVersion > 0n);
  if (committing === undefined) return;
  const { key, request, commitVersion } = committing;
  await expectByRules(region, { kind: 'commit', request: commitOf(request.startVersion, commitVersion, key) });
}

async function expectByRules(region: CheckedRegion, request: AnyRequest): Promise<void> {
  await region.expect(request, { property: propertyOf(region.disk, request) });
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
  for (const _ of draws.steps('requests', steps)) {
    const ended = draws.oneIn(10) ? transactions.toRollBack(modelOf(region.disk)) : undefined;
    if (ended !== undefined) await region.write(rollbackOf(region.disk, ended));
    const request = transactions.request(modelOf(region.disk));
    const property = propertyOf(region.disk, request);
    for (const point of coveredBy(region.disk, request, property)) context.cover(point);
    await region.expect(request, { property });
  }
}

/** The operations of a rollback. */
function rollbackOf(disk: MemTree, { key, start }: { readonly key: Uint8Array; readonly start: bigint }): WriteBatch {
  const isLocked = hasLock(modelOfKey(disk, key), key, start);
  return [rolledBack(key, start), ...(isLocked ? [unlocked(key), removedValue(key, start)] : [])];
}

function coveredBy(disk: MemTree, { kind, request }: AnyRequest, property: Property): readonly string[] {
  if (kind === 'get') return property === 'reads of locked keys' ? ['a read of a locked key'] : [];
  if (kind === 'commit') return property === 'repeated requests' ? ['a repeated commit'] : [];
  const start = request.startVersion;
  const keys = request.mutations.map(({ key }) => ({ key, region: modelOfKey(disk, key) }));
  const hasConflict = keys.some(({ key, region }) => region.locks.length === 0 && !mustPass(region, key, start));
  const wasRolledBack = keys.some(({ key, region }) => writeOf(region, key, start) !== undefined);
  return [...(hasConflict ? ['a write conflict'] : []), ...(wasRolledBack ? ['a prewrite after the rollback'] : [])];
}
