import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { lockKey } from '#kit/mvcc/keys';
import { contains } from '#kit/store/key-range';
import { rangeOf } from '#kit/store/snapshot-data';
import type { Region } from '#kit/wire/meta';

/** Assigns the keys of an exploration to regions. Region 1 is on store 1 and has the first keys. */
export class KeysByRegion {
  private readonly regions: readonly Region[];

  /** @param keys the keys of each region, all in ascending order */
  constructor(readonly keys: readonly (readonly string[])[]) {
    const starts = keys.map((ofRegion, i) => (i === 0 ? EMPTY_BYTES : lockKey(bytesOf(ofRegion[0]!))));
    this.regions = starts.map((startKey, i) => ({
      id: i + 1,
      startKey,
      endKey: starts[i + 1] ?? EMPTY_BYTES,
      regionEpoch: { confVer: 1, version: 1 },
      peers: [{ id: i + 1, storeId: i + 1 }],
    }));
  }

  get all(): readonly string[] {
    return this.keys.flat();
  }

  /** @param key an encoded key, as in the bounds of a region */
  regionOf(key: Uint8Array): Region {
    return this.regions.find((region) => contains(rangeOf(region), key))!;
  }
}
