import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CLUSTER_INPUTS, KEY_PREFIX, VALUE_PREFIX, withPrefix } from '#grader/parts/scenarios/settings';
import { keyValueMapModel } from '#harness/checkers/linearizability/models/key-value-map';
import { chooseBetween, chooseWeighted, purpose } from '#harness/simulation/choices/choices';
import type { ScenarioContext } from '#harness/scenario/context';
import { checkLinearizable } from '#harness/scenario/check-linearizable';
import { History } from '#harness/scenario/history';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { COLUMN_FAMILIES, DEFAULT_COLUMN_FAMILY } from '#kit/column-family';
import { SimulatedRawClient } from '#grader/parts/scenarios/store/simulated-raw-client';

import { HELD_REQUEST, INTERLEAVINGS, holdsOneRequest } from './held-requests';
import { type MapHistory, type MapRequest, sendRequest } from './map-requests';
import { paddedStore } from './padded-store';

const FAMILY = purpose('concurrency: column family');
const KEY = purpose('concurrency: key');
const WHAT = purpose('concurrency: what to do');
const LIMIT = purpose('concurrency: limit');
const PAUSE = purpose('concurrency: pause');

/** Only some seeds have these inputs, because clients in different column families have fewer conflicts. */
const MIXED_CLIENTS = { ...CLUSTER_INPUTS, values: [false, true] };

const KEYS = ['a', 'b', 'c'].map((key) => bytesOf(key));
/** As text, the last two keys are equal. */
const BINARY_KEYS = [EMPTY_BYTES, Uint8Array.of(0xfe), Uint8Array.of(0xff)];
const FAMILIES = ['', ...COLUMN_FAMILIES];
/** With `CLUSTER_INPUTS`, one in this many values is empty. */
const EMPTY_EVERY = 4;
const CLIENTS = 4;
const REQUESTS = 12;
const REQUEST_WEIGHTS = { put: 2, delete: 1, get: 1, scan: 2 };
const FAULTS_UNTIL_MS = 20;

const LINEARIZABILITY = 'Herlihy & Wing, Linearizability (1990), section 2';

export const concurrentRequests = gradedTest('lab1', 'concurrent-requests', {
  title: 'Concurrent requests (put, delete, get and scan) are linearizable',
  points: 7,
  seeds: 100,
  settings: [HELD_REQUEST, MIXED_CLIENTS],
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
 * Each client uses one column family, and each column family is a map of its own.
 */
async function runClients(context: ScenarioContext): Promise<void> {
  const store = paddedStore(context, { usesAllRequests: true });
  await store.start();
  context.injectFaults([store], { untilMs: FAULTS_UNTIL_MS });
  const histories = new Map<string, MapHistory>();
  context.describe = () => printHistories(histories);
  const running = Array.from({ length: CLIENTS }, () => {
    const client = new SimulatedRawClient(context.client(), store);
    const cf = drawFamily(context, client);
    const family = cf || DEFAULT_COLUMN_FAMILY;
    if (!histories.has(family)) histories.set(family, new History(context, keyValueMapModel));
    return runClient(context, client, cf, histories.get(family)!);
  });
  await Promise.all(running);
  for (const history of histories.values()) checkLinearizable(keyValueMapModel, history);
}

function drawFamily(context: ScenarioContext, { id }: SimulatedRawClient): string {
  if (!context.setting(CLUSTER_INPUTS)) return '';
  return FAMILIES[context.simulation.choices.choose(FAMILY, id, 0, FAMILIES.length)]!;
}

function printHistories(histories: ReadonlyMap<string, MapHistory>): string {
  const used = [...histories].filter(([, history]) => history.operations.length > 0);
  if (used.length === 1) return used[0]![1].print();
  return used.map(([cf, history]) => `In the column family "${cf}":\n${history.print()}`).join('\n');
}

async function runClient(
  context: ScenarioContext,
  client: SimulatedRawClient,
  cf: string,
  history: MapHistory,
): Promise<void> {
  const { choices } = context.simulation;
  const hasClusterInputs = context.setting(CLUSTER_INPUTS);
  const keys = hasClusterInputs ? BINARY_KEYS : KEYS;
  for (let i = 1; i <= REQUESTS; i++) {
    const key = withPrefix(context, KEY_PREFIX, keys[choices.choose(KEY, client.id, i, keys.length)]!);
    const isEmpty = hasClusterInputs && i % EMPTY_EVERY === 0;
    const value = withPrefix(context, VALUE_PREFIX, bytesOf(isEmpty ? '' : `${client.id}.${i}`));
    const limit = chooseBetween(choices, LIMIT, client.id, i, 1, 4);
    const requests: Record<MapRequest['kind'], MapRequest> = {
      put: { kind: 'put', key, value },
      delete: { kind: 'delete', key },
      get: { kind: 'get', key },
      scan: { kind: 'scan', start: key, limit },
    };
    const kind = chooseWeighted(REQUEST_WEIGHTS, (bound) => choices.choose(WHAT, client.id, i, bound));
    const outcome = await sendRequest(client, history, requests[kind], cf);
    if (outcome === 'unknown') context.cover('an outcome was unknown');
    await context.simulation.sleep(chooseBetween(choices, PAUSE, client.id, i, 0, 2));
  }
}
