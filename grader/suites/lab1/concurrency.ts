import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { KEY_PREFIX, VALUE_PREFIX, withPrefix } from '#grader/scenarios/settings';
import { keyValueMapModel } from '#harness/checkers/linearizability/models/key-value-map';
import { chooseBetween, chooseWeighted, purpose } from '#harness/simulation/choices/choices';
import type { ScenarioContext } from '#harness/scenario/context';
import { checkLinearizable } from '#harness/scenario/check-linearizable';
import { History } from '#harness/scenario/history';
import { bytesOf } from '#kit/bytes';

import { SimulatedRawClient } from '#grader/scenarios/store/simulated-raw-client';
import { type RawStore, rawStore } from '#grader/scenarios/store/raw-store';

import { HELD_REQUEST, INTERLEAVINGS, holdsOneRequest } from './held-requests';
import { type MapHistory, type MapRequest, sendRequest } from './map-requests';

const KEY = purpose('concurrency: key');
const WHAT = purpose('concurrency: what to do');
const LIMIT = purpose('concurrency: limit');
const PAUSE = purpose('concurrency: pause');

const KEYS = ['a', 'b', 'c'] as const;
const CLIENTS = 4;
const REQUESTS = 12;
const REQUEST_WEIGHTS = { put: 2, delete: 1, get: 1, scan: 2 };
const FAULTS_UNTIL_MS = 20;

const LINEARIZABILITY = 'Herlihy & Wing, Linearizability (1990), section 2';

export const concurrentRequests = gradedTest('lab1', 'concurrent-requests', {
  title: 'Concurrent requests (put, delete, get and scan) are linearizable',
  points: 7,
  seeds: 100,
  settings: [HELD_REQUEST],
  faults: ['slow disk'],
  references: LINEARIZABILITY,
  docsAnchor: 'linearizability',
  cases: () => [
    testCase('Random requests of concurrent clients are linearizable', runClients),
    testCase('Requests are linearizable, even if the engine delays one while others arrive', holdsOneRequest, {
      each: INTERLEAVINGS,
      onlyWith: HELD_REQUEST,
    }),
  ],
});

export const concurrentRequestsInCrashes = gradedTest('lab1', 'concurrent-requests-in-crashes', {
  title: 'Concurrent requests (put, delete, get and scan) are linearizable, even if the store crashes and restarts',
  points: 10,
  seeds: 240,
  settings: [KEY_PREFIX, VALUE_PREFIX],
  faults: ['crash', 'slow disk'],
  coveragePoints: ['a store crashed', 'a batch in flight survived a crash', 'an outcome was unknown'],
  references: LINEARIZABILITY,
  docsAnchor: 'linearizability',
  run: runClients,
});

/**
 * Several clients send random requests for the same few keys. Then the checker searches for an order of the requests in
 * which a map gives the same answers. A request that was answered before another one was sent must come first.
 */
async function runClients(context: ScenarioContext): Promise<void> {
  const store = rawStore(context);
  await store.start();
  context.injectFaults([store], { untilMs: FAULTS_UNTIL_MS });
  const history: MapHistory = new History(context, keyValueMapModel);
  context.describe = () => history.print();
  await Promise.all(Array.from({ length: CLIENTS }, () => runClient(context, store, history)));
  checkLinearizable(keyValueMapModel, history);
}

async function runClient(context: ScenarioContext, store: RawStore, history: MapHistory): Promise<void> {
  const client = new SimulatedRawClient(context.client(), store);
  const { choices } = context.simulation;
  for (let i = 1; i <= REQUESTS; i++) {
    const key = withPrefix(context, KEY_PREFIX, bytesOf(KEYS[choices.choose(KEY, client.id, i, KEYS.length)]!));
    const value = withPrefix(context, VALUE_PREFIX, bytesOf(`${client.id}.${i}`));
    const limit = chooseBetween(choices, LIMIT, client.id, i, 1, 4);
    const requests: Record<MapRequest['kind'], MapRequest> = {
      put: { kind: 'put', key, value },
      delete: { kind: 'delete', key },
      get: { kind: 'get', key },
      scan: { kind: 'scan', start: key, limit },
    };
    const kind = chooseWeighted(REQUEST_WEIGHTS, (bound) => choices.choose(WHAT, client.id, i, bound));
    const outcome = await sendRequest(client, history, requests[kind]);
    if (outcome === 'unknown') context.cover('an outcome was unknown');
    await context.simulation.sleep(chooseBetween(choices, PAUSE, client.id, i, 0, 2));
  }
}
