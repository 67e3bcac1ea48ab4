import type { Store } from '#cluster/store/store';
import { bytesOf } from '#kit/bytes';
import { refusal } from '#kit/store/command';
import { epochNotMatch } from '#kit/store/region-errors';
import { RawGetRequest } from '#kit/wire/kvrpc';

import { KvService } from './kv-service';

const [left, right] = ['', 'm'].map((start, i) => ({
  id: i + 1,
  startKey: bytesOf(start),
  endKey: bytesOf(['m', ''][i]!),
  regionEpoch: { confVer: 1, version: 2 },
  peers: [{ id: i + 10, storeId: 1 }],
}));
const store = {
  execute: async () => ({ response: refusal(1, epochNotMatch([left!])) }),
  regionOf: (key: Uint8Array) => (key[0]! < 'm'.charCodeAt(0) ? 1 : 2),
  peer: (id: number) => [left, right].map((region) => ({ region: region! }))[id - 1],
} as unknown as Store;

test.each([
  ['a', [left]],
  ['z', [left, right]],
])(
  'a client without a scheduler, which knows the region before its split, learns which region has key %s now',
  async (key, expected) => {
    const { regionError } = await new KvService(store, undefined, true).rawGet(
      RawGetRequest.create({ key: bytesOf(key) }),
    );
    expect(regionError!.epochNotMatch!.currentRegions).toEqual(expected);
  },
);
