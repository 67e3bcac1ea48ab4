import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';

import { decodeStream } from './text-lines';

const decoded = (bytes: Buffer): Promise<string> =>
  text(decodeStream(Readable.from([...bytes].map((byte) => Uint8Array.of(byte)))));

test('a character may be divided between chunks', async () => {
  expect(await decoded(Buffer.from('put a 😀\ufffd'))).toBe('put a 😀\ufffd');
});

test('a byte-order mark may be divided between chunks, and an input may be shorter than a mark', async () => {
  const inputs = [Buffer.from('\ufeffget é'), Buffer.from('a'), Buffer.alloc(0)];
  expect(await Promise.all(inputs.map(decoded))).toEqual(['get é', 'a', '']);
});

test.each([
  ['Windows-1252', Buffer.from('get a\nput drink café\n', 'latin1')],
  ['UTF-8 whose last character is cut', Buffer.from('get a\nput price €').subarray(0, -1)],
])('a script in %s is refused, because it would store other values', async (_, bytes) => {
  await expect(decoded(bytes)).rejects.toThrow(/^Line 2 .* not UTF-8.*as UTF-8/);
});
