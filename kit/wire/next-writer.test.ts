/** Goal: messages that share a writer never share bytes. */
import type { BinaryWriter } from '@bufbuild/protobuf/wire';

import type { Entry as EntryMessage } from './raft';

let nextWriter: () => BinaryWriter;
let encode: (data: Uint8Array, term?: number) => BinaryWriter;
let dataOf: (bytes: Uint8Array) => Uint8Array;

beforeAll(async () => {
  // Set the flag first: the module reads it when it is loaded.
  Object.assign(globalThis, { typekvReusesWriters: true });
  ({ nextWriter } = await import('#kit/wire/next-writer'));
  const { Entry } = await import('#kit/wire/raft');
  encode = (data, term = 1) => Entry.encode({ entryType: 0, term, index: 2, data } satisfies EntryMessage);
  dataOf = (bytes) => Entry.decode(bytes).data;
});

test('a writer is used again', () => {
  const first = nextWriter();
  first.finish();
  expect(nextWriter()).toBe(first);
});

test('a later message leaves the bytes of an earlier one intact, even with a nested or unfinished writer', () => {
  const first = encode(Uint8Array.of(1, 1));
  const second = encode(Uint8Array.of(2)).finish();
  const firstBytes = first.finish();
  expect(() => encode(new Uint8Array(), -1)).toThrow();
  nextWriter().uint32(7);
  const third = encode(new Uint8Array(200_000).fill(3)).finish();
  const fourth = encode(Uint8Array.of(4)).finish();
  expect([firstBytes, second, fourth].map((bytes) => [...dataOf(bytes)])).toEqual([[1, 1], [2], [4]]);
  expect(dataOf(third).every((byte) => byte === 3)).toBe(true);
});
