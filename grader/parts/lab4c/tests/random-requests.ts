/**
 * Goal: each request follows its contract in every state that transactions can leave behind. Method: send random
 * requests of a few transactions on a few keys. Check each response, and each change of the region.
 *
 * random-stream.ts draws the requests. request-rules.ts has the rules of lab4b and lab4c. `SerialCheck` watches the
 * store, and checks each write and each response against these rules.
 * It also accepts the other choices that the pages allow for a prewrite, a failed commit and `kvResolveLock`.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { REQUEST_KEYS } from '#grader/parts/scenarios/mvcc/real-sizes';
import { DATA_SETTINGS, RunData, UNFINISHED_TRANSACTIONS } from '#grader/parts/scenarios/mvcc/settings';
import { unfinishedTransactions } from '#grader/parts/scenarios/mvcc/unfinished-transactions';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { paddingUpTo } from '#harness/scenario/padding';
import { purpose } from '#harness/simulation/choices/choices';
import { equalBytes } from '#kit/bytes';
import { MAX_TIMESTAMP } from '#kit/mvcc/keys';

import { LAB4C_REQUESTS } from './race-cases';
import { races } from './races';
import { sendRandomRequests } from './random-stream';
import { SerialCheck } from './serial-check';

const ASYNC_LOCKS = purpose('transactions: locks of async commit');
const KEYS = ['', 'a', 'ab', 'b', 'c'];

export const randomRequests = gradedTest('lab4c', 'random-requests', {
  title: 'Random requests produce the right responses and the right stored records',
  points: 3,
  seeds: 40,
  settings: [...DATA_SETTINGS, UNFINISHED_TRANSACTIONS, CLUSTER_INPUTS, paddingUpTo(REQUEST_KEYS)],
  recordsName: true,
  coveragePoints: ['an expired transaction was rolled back', 'a transaction without a lock was rolled back'],
  references: percolator('figure 6 and section 2.2'),
  docsAnchor: 'any-sequence-of-requests',
  cases: () => [
    testCase('Random requests respond and write as the rules require', sendShortRequests, { isPart: false }),
    testCase('Requests with more keys follow the rules', sendWideRequests, { onlyWith: UNFINISHED_TRANSACTIONS }),
    testCase('Requests on locks of async commit follow the rules', endAsyncLocks, { onlyWith: CLUSTER_INPUTS }),
  ],
});

async function sendShortRequests(context: ScenarioContext): Promise<void> {
  const region = await SerialCheck.start(context, 'sequences of requests');
  await sendRandomRequests(context, region, 1, { requests: 80, transactions: 9, keys: KEYS });
}

async function sendWideRequests(context: ScenarioContext): Promise<void> {
  const region = await SerialCheck.start(context, 'sequences of requests');
  await sendRandomRequests(context, region, 2, { requests: 16, transactions: 2, keys: KEYS, requestKeysMax: 5 });
}

/**
 * Scans the locks of async commit, and ends them. Such a lock also gets status checks and rollbacks, because its
 * transaction falls back to two phases if another region could not choose a timestamp.
 */
async function endAsyncLocks(context: ScenarioContext): Promise<void> {
  const draws = new Draws(context, ASYNC_LOCKS);
  const data = new RunData(context);
  const keys = KEYS.map((key) => data.key(key));
  const { model, timestamps, asyncLocks } = unfinishedTransactions(data, draws, keys);
  const { requests } = await SerialCheck.start(context, 'sequences of requests', model);
  const now = timestamps.at(-1)!;
  // The short scan comes first, because its failure is easier to read.
  for (const { key } of asyncLocks.slice(0, 1)) await requests.kvScan({ startKey: key, limit: 1, version: now });
  await requests.kvScan({ startKey: keys[0]!, limit: keys.length, version: now });
  for (const { key, request, commitVersion } of asyncLocks) {
    const { primaryLock: primaryKey, startVersion } = request;
    if (equalBytes(key, primaryKey))
      for (const currentTs of [now, MAX_TIMESTAMP])
        await requests.kvCheckTxnStatus({ primaryKey, lockTs: startVersion, currentTs });
    else if (commitVersion === 0n && draws.oneIn(2)) await requests.kvBatchRollback({ startVersion, keys: [key] });
    else await requests.kvResolveLock({ startVersion, commitVersion });
  }
}

const RACES = races(LAB4C_REQUESTS, 'concurrent requests', 60);

export const concurrentRecovery = gradedTest('lab4c', 'concurrent-recovery', {
  title: 'Concurrent requests on the same keys behave as if they ran one after another',
  points: 3,
  seeds: RACES.seeds,
  settings: [RACES.setting],
  faults: ['slow disk'],
  coveragePoints: ['two requests ran at the same time'],
  references: percolator('section 2.2'),
  docsAnchor: 'any-sequence-of-requests',
  cases: () => [
    testCase('Each random request of five clients behaves as if it ran alone at one moment', sendConcurrently),
    testCase('A request stays correct despite a pause, a failed call or another leader', RACES.run, {
      onlyWith: RACES.setting,
      isPart: false,
    }),
    testCase('A failed read makes a request fail, or does not change its outcome', RACES.failReads, {
      onlyWith: RACES.setting,
      isPart: false,
    }),
    testCase('A large request stays correct despite a pause or a failed call', RACES.runPadded, {
      onlyWith: RACES.setting,
      isPart: false,
    }),
  ],
});

async function sendConcurrently(context: ScenarioContext): Promise<void> {
  const region = await SerialCheck.start(context, 'concurrent requests');
  context.injectFaults([region.store], { untilMs: 100 });
  const clients = Array.from({ length: 5 }, (_, i) =>
    sendRandomRequests(context, region, i + 1, { requests: 16, transactions: 4, keys: ['a', 'b'] }),
  );
  await Promise.all(clients);
}
