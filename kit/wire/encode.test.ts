import { makeEntry } from '#kit/raft/message';

import { encode } from './encode';
import { Entry } from './raft';

const entryOf = (length: number): Entry => ({ ...makeEntry(2, 3), data: new Uint8Array(length).fill(length) });

test('messages of any size have the bytes of a new writer, and keep them', () => {
  const entries = [5, 300, 0, 100_000, 7].map(entryOf);
  expect(entries.map((entry) => encode(Entry, entry))).toEqual(entries.map((entry) => Entry.encode(entry).finish()));
});

test('a message that is refused halfway leaves nothing in the next one', () => {
  expect(() => encode(Entry, { ...entryOf(1), index: -1 })).toThrow();
  expect(Entry.decode(encode(Entry, { ...entryOf(1), term: 0 })).term).toBe(0);
});
