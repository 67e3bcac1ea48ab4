import { makeBuffer } from './buffer';

const Released = makeBuffer() as typeof Buffer;

test('a buffer has the methods of Node, and memory of its own', () => {
  const moon = Released.from('moon');
  expect([
    moon.toString('hex'),
    moon.slice(1, 3).toString(),
    moon.readUInt16BE(0),
    moon.equals(Buffer.from('moon')),
  ]).toEqual(['6d6f6f6e', 'oo', 0x6d6f, true]);
  expect(Released.concat([moon, Released.from([33])]).toString()).toBe('moon!');
  expect([moon, Released.from(moon), Released.alloc(4)].map(({ buffer }) => buffer.byteLength)).toEqual([4, 4, 4]);
});

test("no buffer leads to Node's class", () => {
  const moon = Released.from('moon');
  for (const buffer of [moon, moon.slice(1), moon.subarray(1), moon.fill(0), Released.concat([moon])]) {
    expect(buffer.constructor).toBe(Released);
    expect(buffer).not.toBeInstanceOf(Buffer);
  }
});
