import type { RawCalls } from '#cluster/services/store-methods';
import type { Store } from '#cluster/store/store';
import { bytesOf } from '#kit/bytes';
import { epochNotMatch } from '#kit/store/region-errors';
import { RawGetRequest, RawGetResponse } from '#kit/wire/kvrpc';

import { withRegionOfKey } from './region-of-key';

const [left, right] = ['', 'm'].map((start, i) => ({
  id: i + 1,
  startKey: bytesOf(start),
  endKey: bytesOf(['m', ''][i]!),
  regionEpoch: { confVer: 1, version: 2 },
  peers: [{ id: i + 10, storeId: 1 }],
}));
const regions = {
  regionOf: (key: Uint8Array) => (key[0]! < 'm'.charCodeAt(0) ? 1 : 2),
  peer: (id: number) => [left, right].map((region) => ({ region: region! }))[id - 1],
} as unknown as Pick<Store, 'regionOf' | 'peer'>;

test.each([
  ['a', [left]],
  ['z', [left, right]],
])(
  'a client without a scheduler, which knows the region before its split, learns which region has key %s now',
  async (key, expected) => {
    const calls = {
      rawGet: async () => RawGetResponse.create({ regionError: epochNotMatch([left!]) }),
    } as Partial<RawCalls> as RawCalls;
    const { regionError } = await withRegionOfKey(calls, regions).rawGet(RawGetRequest.create({ key: bytesOf(key) }));
    expect(regionError!.epochNotMatch!.currentRegions).toEqual(expected);
  },
);
