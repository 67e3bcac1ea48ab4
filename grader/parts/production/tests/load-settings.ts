/** The settings of `production/load`. The defaults are the limits of a real cluster, with fast and near callers. */
import { CLIENT_LIMITS, type ClientLimits, WEIGHT_BYTES_MIN } from '#cluster/client/client-windows';
import { SCAN_BYTES_MAX } from '#cluster/production/read-budget';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';

import type { ProductionOptions } from './production-cluster';

export const WORK: Setting<number> = {
  name: 'workMs',
  meaning: 'How long a transaction works between its read and its write, in milliseconds.',
  default: 0,
  values: [1_100, 1_500],
};

export const SCHEDULER_DISTANCE: Setting<number> = {
  name: 'schedulerDistanceMs',
  meaning: 'The milliseconds that are added to each call of a client to the scheduler.',
  default: 0,
  values: [400, 450],
};

const REQUESTS: Setting<number> = {
  name: 'requestsPerRegion',
  meaning: 'The small requests that a client has in flight to one region.',
  default: 256,
  values: [1, 8],
};

const COMMITS: Setting<number> = {
  name: 'commitsPerRegion',
  meaning: 'The commits that a client has in flight to one region.',
  default: 256,
  values: [2, 4],
};

const LOOK_UPS: Setting<number> = {
  name: 'lookUps',
  meaning: 'The look-ups of regions that a client has in flight.',
  default: 256,
  values: [6, 12],
};

const WAITERS: Setting<number> = {
  name: 'waiters',
  meaning: 'The callers that may wait in one queue of a client.',
  default: 200_000,
  values: [40, 50],
};

const STORE_BYTES: Setting<number> = {
  name: 'storeBudgetBytes',
  meaning: "The limit of a store's requests in progress, and the same for its change feeds.",
  default: 64 * 1024 * 1024,
  values: [6_000, 12_000],
};

const READ_BYTES: Setting<number> = {
  name: 'readBudgetBytes',
  meaning: 'The limit of the values that the requests of a store have read.',
  default: 64 * 1024 * 1024,
  values: [3_000, 5_000],
};

const ENGINE_READS: Setting<number> = {
  name: 'engineReads',
  meaning: 'The gets that a store has at its engine, and the same for iterators.',
  default: 8,
  values: [1, 2],
};

const SMALL_REQUEST_BYTES: Setting<number> = {
  name: 'smallRequestBytes',
  meaning: 'A store counts a request with more bytes as large.',
  default: 64 * 1024,
  values: [4_000, 4_500],
};

const LARGE_BYTES: Setting<number> = {
  name: 'largeBudgetBytes',
  meaning: 'The limit of the large requests in progress at a store.',
  default: 96 * 1024 * 1024,
  values: [6_000, 9_000],
};

const SCAN_BYTES: Setting<number> = {
  name: 'scanBytes',
  meaning: 'The bytes that one scan may read.',
  default: SCAN_BYTES_MAX,
  values: [20_000, 25_000],
};

const LARGE_KEYS: Setting<number> = {
  name: 'largeKeys',
  meaning: 'The keys with large values that an overloaded store remembers.',
  default: 65_536,
  values: [1],
};

const BATCH_WRITES: Setting<number> = {
  name: 'batchWrites',
  meaning: 'The small writes that can share one entry of a log.',
  default: 256,
  values: [1, 2],
};

const HEARTBEATS: Setting<number> = {
  name: 'regionHeartbeats',
  meaning: 'The heartbeats of regions that a store has in flight to the scheduler.',
  default: 32,
  values: [2, 4],
};

export const MERGED_BYTES: Setting<number> = {
  name: 'mergedBytes',
  meaning: 'The limit of the changes that wait for other regions in the reader of a feed.',
  default: 8 * 1024 * 1024,
  values: [3_000, 6_000],
};

export const LOAD_SETTINGS: readonly Setting[] = [
  WORK,
  SCHEDULER_DISTANCE,
  REQUESTS,
  COMMITS,
  LOOK_UPS,
  WAITERS,
  STORE_BYTES,
  READ_BYTES,
  ENGINE_READS,
  MERGED_BYTES,
  SMALL_REQUEST_BYTES,
  LARGE_BYTES,
  SCAN_BYTES,
  LARGE_KEYS,
  BATCH_WRITES,
  HEARTBEATS,
];

/** No client of the test has more callers than this, except in an overload. */
export const CALLERS_MAX = Math.min(...WAITERS.values);

export function clientLimits(context: ScenarioContext): ClientLimits {
  const lanes = CLIENT_LIMITS.commits.total / CLIENT_LIMITS.commits.lane;
  const window = (lane: number) => ({ lane, total: lanes * lane });
  return {
    requestBytes: window(context.setting(REQUESTS) * WEIGHT_BYTES_MIN),
    commits: window(context.setting(COMMITS)),
    lookUps: context.setting(LOOK_UPS),
    waiters: context.setting(WAITERS),
  };
}

export function storeLimits(context: ScenarioContext): NonNullable<ProductionOptions['limits']> {
  const bytes = context.setting(STORE_BYTES);
  return {
    smallBytes: bytes,
    readBytes: context.setting(READ_BYTES),
    feedBytes: bytes,
    engineReads: context.setting(ENGINE_READS),
    smallRequestBytes: context.setting(SMALL_REQUEST_BYTES),
    largeBytes: context.setting(LARGE_BYTES),
    scanBytes: context.setting(SCAN_BYTES),
    largeKeys: context.setting(LARGE_KEYS),
    batchWrites: context.setting(BATCH_WRITES),
    heartbeats: context.setting(HEARTBEATS),
  };
}
