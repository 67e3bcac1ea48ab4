import * as fc from 'fast-check';

import { BadFrame, FrameReader, HEADER_BYTES, writeHeader } from './frame-codec';

const MAX = 300;
const SEEDED = { seed: 1, numRuns: 1_000 };

function frameOf(payload: Uint8Array): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  writeHeader(header, payload);
  return Buffer.concat([header, payload]);
}

/** Feeds a reader the bytes in chunks of these sizes, in turn. */
function read(bytes: Buffer, sizes: number[]) {
  const reader = new FrameReader(MAX);
  const delivered: Uint8Array[] = [];
  try {
    for (let offset = 0, i = 0; offset < bytes.length; i++)
      reader.push(bytes.subarray(offset, (offset += sizes[i % sizes.length]!)), (payload) =>
        delivered.push(new Uint8Array(payload)),
      );
    return { delivered, isRefused: false };
  } catch (error) {
    expect(error).toBeInstanceOf(BadFrame);
    return { delivered, isRefused: true };
  }
}

const payloads = fc.array(fc.uint8Array({ maxLength: MAX, size: 'max' }), { minLength: 1, maxLength: 6 });
const sizes = fc.array(fc.oneof(fc.integer({ min: 1, max: 9 }), fc.integer({ min: 1, max: 900 })), { minLength: 1 });

/** The payloads of the frames that end within the first `bytes` bytes. */
function within(sent: Uint8Array[], bytes: number): Uint8Array[] {
  let end = 0;
  return sent.filter(({ length }) => (end += HEADER_BYTES + length) <= bytes);
}

test('a stream that is cut anywhere gives exactly its whole frames, however it is divided', async () => {
  const property = fc.property(payloads, sizes, fc.nat(), fc.boolean(), (sent, chunks, position, isWhole) => {
    const bytes = Buffer.concat(sent.map(frameOf));
    const cut = isWhole ? bytes.length : position % bytes.length;
    expect(read(bytes.subarray(0, cut), chunks)).toEqual({ delivered: within(sent, cut), isRefused: false });
  });
  await fc.assert(property, SEEDED);
});

test('a damaged byte lets the frames before it arrive, and no others', async () => {
  const property = fc.property(
    payloads,
    sizes,
    fc.nat(),
    fc.integer({ min: 1, max: 255 }),
    (sent, chunks, at, bits) => {
      const bytes = Buffer.concat(sent.map(frameOf));
      const position = at % bytes.length;
      bytes[position]! ^= bits;
      // More bytes follow, so that a damaged length cannot wait forever.
      const found = read(Buffer.concat([bytes, Buffer.alloc(2 * MAX)]), chunks);
      expect(found).toEqual({ delivered: within(sent, position), isRefused: true });
    },
  );
  await fc.assert(property, SEEDED);
});

test('a frame above the maximum is refused at its header', () => {
  const header = frameOf(new Uint8Array(MAX + 1)).subarray(0, HEADER_BYTES);
  expect(() => new FrameReader(MAX).push(header, () => undefined)).toThrow('a frame has 301 bytes; the maximum is 300');
});
