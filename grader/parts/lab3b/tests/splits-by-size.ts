import { gradedTest } from '#grader/catalogue/define-test';
import { ELECTION_TIMEOUT, HEARTBEAT_INTERVAL, KEY_PREFIX, withPrefix } from '#grader/parts/scenarios/settings';
import { scaledMs } from '#grader/parts/scenarios/store/settings';
import { waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import { LINEARIZABILITY, STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { printValue } from '#harness/checkers/compare';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import { StoreClient } from '#harness/scenario/store/store-client';
import type { StoreGroup } from '#harness/scenario/store/store-group';
import { bytesOf } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { startRegions } from '#grader/parts/scenarios/regions/simulate-regions';

const KEYS = 60;
const VALUE_BYTES = 200;
/** By default, a region holds about twelve keys. Even with the largest value, the keys need `REGIONS_MIN` regions. */
const REGION_MAX_BYTES: Setting<number> = {
  name: 'regionMaxBytes',
  meaning: 'The size at which a region is split.',
  default: 2_500,
  values: [2_000, 3_500],
};
const REGIONS_MIN = 4;

export const splitsBySize = gradedTest('lab3b', 'splits-by-size', {
  ...STORE_DEFAULTS,
  title: 'Large regions are split while clients are writing. A scan still finds every key exactly once',
  points: 1,
  seeds: 8,
  settings: [ELECTION_TIMEOUT, HEARTBEAT_INTERVAL, { ...KEY_PREFIX, values: [40] }, REGION_MAX_BYTES],
  references: LINEARIZABILITY,
  docsAnchor: 'applying-a-split',
  coveragePoints: ['a region was split'],
  async run(context) {
    const config = { regionMaxBytes: context.setting(REGION_MAX_BYTES), splitCheckTicks: 2 };
    const group = await startRegions(context, { stores: 3, config });
    const clients = [1, 2, 3].map(() => new StoreClient(context.simulation, context.client(), group));
    await Promise.all(clients.map((client, i) => putAll(context, client, i, clients.length)));
    await waitUntil(
      context,
      `The regions are split into at least ${REGIONS_MIN}`,
      () => group.newestRegions().length >= REGIONS_MIN,
    );
    await waitUntil(context, 'Every peer applies the committed entries', () => group.isCaughtUp());
    await scanAll(context, group, clients[0]!);
    for (const store of group.stores) group.checkDisk(store.id, `${store.actor} at the end`);
  },
});

async function putAll(context: ScenarioContext, client: StoreClient, first: number, step: number): Promise<void> {
  for (let i = first; i < KEYS; i += step) await put(client, keyOf(context, i), i);
}

/** Retries a put until it is answered. Even without faults, a change of leader can leave its outcome unknown. */
async function put(client: StoreClient, key: Uint8Array, i: number): Promise<void> {
  while ((await client.put(key, new Uint8Array(VALUE_BYTES).fill(i))).kind !== 'answered') continue;
}

async function scanAll(context: ScenarioContext, group: StoreGroup, client: StoreClient): Promise<void> {
  const outcome = await context.within(
    scaledMs(context, 10_000),
    'A scan over all regions is answered',
    client.scan(bytesOf(''), 2 * KEYS),
  );
  const found = outcome.kind === 'answered' ? outcome.response.map(({ key }) => key) : [];
  const expected = Array.from({ length: KEYS }, (_, i) => keyOf(context, i));
  // A scan that fails does no harm, but a wrong answer does.
  const misleadsClient = outcome.kind === 'answered';
  check(
    equalValues(expected, found),
    'scan',
    () => {
      const first = [...expected, undefined].findIndex((key, i) => !equalValues(key, found[i]));
      const [wanted, yours] = printBoth(expected[first], found[first], printValue);
      return (
        `A scan over ${quantity(group.newestRegions().length, 'region')}. Expected the ${KEYS} keys that were put, ` +
        `each once; found ${quantity(found.length, 'key')}, and ${yours} where ${wanted} belongs.`
      );
    },
    () => ({ unsafe: misleadsClient }),
  );
}

function keyOf(context: ScenarioContext, i: number): Uint8Array {
  return withPrefix(context, KEY_PREFIX, bytesOf(`key ${String(i).padStart(3, '0')}`));
}
