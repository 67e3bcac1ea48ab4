import { isUtf8 } from 'node:buffer';

import { decodeWithRawBytes, encodeWithRawBytes, hasRawBytes } from './raw-bytes';

/** The bytes at which the rules of UTF-8 change. */
const EDGES = [0x27, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc1, 0xc2, 0xe0, 0xed, 0xef, 0xf0, 0xf4, 0xf5];

test('any bytes are decoded without loss, and have raw bytes exactly if they are not UTF-8', () => {
  const all = EDGES.flatMap((a) =>
    EDGES.flatMap((b) => [0x27, 0x80, 0xbf].flatMap((c) => [0x27, 0xb2].map((d) => Buffer.of(a, b, c, d)))),
  );
  const wrong = [...all, Buffer.concat(all), Buffer.concat([...all, ...all])].filter((bytes) => {
    const text = decodeWithRawBytes(bytes);
    return !bytes.equals(encodeWithRawBytes(text)) || hasRawBytes(text) === isUtf8(bytes);
  });
  expect(wrong).toEqual([]);
});
