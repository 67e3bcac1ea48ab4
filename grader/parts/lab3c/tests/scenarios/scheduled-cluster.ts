import type { ScenarioContext } from '#harness/scenario/context';
import { simulatedScheduler } from '#harness/scenario/scheduler/simulated-scheduler';
import type { StoreGroup, StoreGroupOptions } from '#harness/scenario/store/store-group';
import { makeRegions, startAll } from '#grader/parts/scenarios/regions/simulate-regions';
import { KEY_PREFIX, withPrefix } from '#grader/parts/scenarios/settings';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import type { Region } from '#kit/wire/meta';
import { BALANCE_OPERATOR_LIMIT, FIRST_ID, MAX_REPLICAS } from '#grader/parts/scenarios/regions/settings';

/** The stores that hold the peers of the initial regions. */
const FOUNDERS = [1, 2, 3];

/** Short intervals, so that the scheduler acts often in a short run. */
const SCHEDULER = { balanceIntervalMs: 100, storeDownAfterMs: 2_000, operatorTimeoutMs: 2_000, idBatch: 20 };
const STORES = { reportTicks: 4 };

export interface ScheduledCluster {
  readonly stores: number;
  /** The keys that separate the initial regions. */
  readonly bounds?: readonly string[];
  readonly config?: StoreGroupOptions['config'];
}

/**
 * Starts a scheduler and stores. The initial regions are on three of the stores, and are not yet known to the
 * scheduler.
 */
export async function startScheduled(
  context: ScenarioContext,
  { stores, bounds = [], config }: ScheduledCluster,
): Promise<StoreGroup> {
  const scheduler = simulatedScheduler(context, {
    config: {
      ...SCHEDULER,
      maxReplicas: context.setting(MAX_REPLICAS),
      firstId: context.setting(FIRST_ID),
      balanceOperatorLimit: context.setting(BALANCE_OPERATOR_LIMIT),
    },
  });
  await scheduler.node.start();
  const allocate = async (): Promise<number> =>
    (await scheduler.node.service!.allocID({ header: { clusterId: 1 } })).id;
  const regions: Region[] = [];
  const ends = [...bounds.map((key) => withPrefix(context, KEY_PREFIX, bytesOf(key))), EMPTY_BYTES];
  for (const [i, endKey] of ends.entries()) {
    const [id, peers] = [await allocate(), [] as Region['peers']];
    for (const storeId of FOUNDERS) peers.push({ id: await allocate(), storeId });
    regions.push({
      id,
      startKey: i === 0 ? EMPTY_BYTES : ends[i - 1]!,
      endKey,
      regionEpoch: { confVer: 1, version: 1 },
      peers,
    });
  }
  const group = makeRegions(context, { stores, regions, scheduler, config: { ...STORES, ...config } });
  await startAll(context, group);
  return group;
}
