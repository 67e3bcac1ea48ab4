import { BinaryWriter } from '@bufbuild/protobuf/wire';
import * as fc from 'fast-check';

import { Entry } from '#kit/wire/raft';

import { NumberWriter } from './number-writer';

const EDGES = [0, 127, 128, 2 ** 32 - 1, 2 ** 32, 2 ** 49 - 1, 2 ** 49, Number.MAX_SAFE_INTEGER];

test('a number has the bytes that the library gives it, and comes back', async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.constantFrom(...EDGES), fc.nat(), fc.maxSafeNat()), (term) => {
      const entry = Entry.create({ term, index: 2 });
      const bytes = Entry.encode(entry, new NumberWriter()).finish();
      expect(bytes).toEqual(Entry.encode(entry, new BinaryWriter()).finish());
      expect(Entry.decode(bytes)).toEqual(entry);
    }),
    { seed: 48, numRuns: 500 },
  );
});

test('a number that is cut off, or too large, is refused', () => {
  const withTerm = (term: bigint): Uint8Array => new BinaryWriter().uint32(16).uint64(term).finish();
  expect(() => Entry.decode(withTerm(2n ** 40n).subarray(0, -1))).toThrow();
  expect(() => Entry.decode(withTerm(2n ** 53n))).toThrow('MAX_SAFE_INTEGER');
});
