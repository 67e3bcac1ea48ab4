import { Entry } from '#kit/wire/raft';

import { encodeMessage } from './encode-message';

test('messages have the bytes of the library, whatever was encoded or refused before and after them', () => {
  const entries = [3, 200, 200_000, 0, 5_000].map((bytes) =>
    Entry.create({ term: bytes, data: new Uint8Array(bytes).fill(bytes) }),
  );
  const encoded = entries.map((entry) => {
    expect(() => encodeMessage(Entry, { ...entry, term: 1, index: -1 })).toThrow();
    encodeMessage(Entry, Entry.create({ term: 9 }));
    return encodeMessage(Entry, entry);
  });
  expect(encoded.map((bytes, i) => bytes.equals(Entry.encode(entries[i]!).finish()))).not.toContain(false);
});
