/** The settings of lab3b and lab3c. Several make numbers as large as in a cluster that has run for years. */
import { ELECTION_TIMEOUT, HEARTBEAT_INTERVAL, KEY_PREFIX } from '#grader/parts/scenarios/settings';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import type { Peer } from '#kit/wire/meta';

/** Multiples of 2^32 are equal in their lower 32 bits, so they also expose a comparison that cuts both sides. */
const FACTORS = [2 ** 32, 2 ** 32 + 1];

/** A number that starts at 1 soon crosses the limit of a signed or an unsigned 32-bit integer. */
const OFFSETS = [2 ** 31 - 3, 2 ** 32 - 3];

export const ID_FACTOR: Setting<number> = {
  name: 'idFactor',
  meaning: 'The ids of regions, peers and stores are multiples of this number.',
  default: 1,
  values: FACTORS,
};

export const SIZE_FACTOR: Setting<number> = {
  name: 'sizeFactor',
  meaning: 'The sizes of regions and stores are multiples of this number.',
  default: 1,
  values: FACTORS,
};

export const EPOCH_OFFSET: Setting<number> = {
  name: 'epochOffset',
  meaning: 'A number that is added to the version and the confVer of a region.',
  default: 0,
  values: OFFSETS,
};

export const EXTRA_PEERS: Setting<number> = {
  name: 'extraPeers',
  meaning: "The number of further peers in a region. They come first in the region's list.",
  default: 0,
  values: [2, 20],
};

/** The peers of `EXTRA_PEERS`. Their ids are below those of the tests' peers, and no test uses their stores. */
export function extraPeers(context: ScenarioContext): readonly Peer[] {
  return Array.from({ length: context.setting(EXTRA_PEERS) }, (_, i) => ({ id: 40 + i, storeId: 39 - i }));
}

export const MAX_REPLICAS: Setting<number> = {
  name: 'maxReplicas',
  meaning: 'The number of peers that a region should have.',
  default: 3,
  values: [2, 4],
};

export const FIRST_ID: Setting<number> = {
  name: 'firstId',
  meaning: 'The first id that the scheduler allocates for a region or a peer.',
  default: 1,
  values: OFFSETS,
};

export const BALANCE_OPERATOR_LIMIT: Setting<number> = {
  name: 'balanceOperatorLimit',
  meaning: 'The maximum number of moves in progress.',
  default: 4,
  values: [1, 8],
};

/** The settings of a simulation with whole stores. */
export const REGIONS_SETTINGS: readonly Setting[] = [ELECTION_TIMEOUT, HEARTBEAT_INTERVAL, KEY_PREFIX];
