/** The regions of the measured cluster, and which keys they have. */
import { wholeRegion } from '#cluster/keys/whole-region';
import { RAW_KEYS_END, TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import { bytesOf, concatBytes, EMPTY_BYTES } from '#kit/bytes';
import { lockKey } from '#kit/mvcc/keys';
import type { Region } from '#kit/wire/meta';

import { SCANNED_ENTRIES } from './measured-database';

const RAW_REGIONS = 10;
const TRANSACTION_REGIONS = 2;
const KEYS_PER_REGION = 128;

export type Keys = readonly Uint8Array[];

/** The keys of each region with raw data. */
export const RAW_KEYS: readonly Keys[] = keysOf(RAW_REGIONS);

/** The keys of each region with transactional data. */
export const TRANSACTION_KEYS: readonly Keys[] = keysOf(TRANSACTION_REGIONS);

/**
 * The keys that are written before the measurement. There are enough of them that a scan from any key in `RAW_KEYS`
 * finds `SCANNED_ENTRIES` entries.
 */
export const INITIAL_KEYS: Keys = [
  ...RAW_KEYS.flat(),
  ...Array.from({ length: SCANNED_ENTRIES }, (_, i) => keyOf(RAW_REGIONS, i)),
];

function keysOf(regions: number): Keys[] {
  return Array.from({ length: regions }, (_, region) =>
    Array.from({ length: KEYS_PER_REGION }, (_, i) => keyOf(region, i)),
  );
}

function keyOf(region: number, i: number): Uint8Array {
  return bytesOf(`key-${String(region * KEYS_PER_REGION + i).padStart(8, '0')}`);
}

/** The first id of a benchmark's regions. It is far above the ids that the scheduler allocates during a benchmark. */
const FIRST_ID = 1_000_000;

/** The start keys of the regions that have `RAW_KEYS` and `TRANSACTION_KEYS`. */
export const REGION_STARTS: Keys = [
  EMPTY_BYTES,
  ...RAW_KEYS.slice(1).map(([first]) => first!),
  RAW_KEYS_END,
  ...TRANSACTION_KEYS.slice(1).map(([first]) => lockKey(concatBytes(TRANSACTION_PREFIX, first!))),
];

/** The start keys of so many regions. */
export function startsOf(regions: number): Keys {
  return Array.from({ length: regions }, (_, i) => (i === 0 ? EMPTY_BYTES : keyOf(i, 0)));
}

/** The regions of a new cluster. */
export function regionsOn(stores: number, starts: Keys): Region[] {
  const { peers, ...whole } = wholeRegion(stores);
  return starts.map((startKey, i) => {
    const id = FIRST_ID + i * (stores + 1);
    return {
      ...whole,
      id,
      startKey,
      endKey: starts[i + 1] ?? EMPTY_BYTES,
      peers: peers.map((peer) => ({ ...peer, id: id + peer.storeId })),
    };
  });
}
