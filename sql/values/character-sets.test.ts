import { bytesOf } from '#kit/bytes';

import { ASCII, LATIN1, UTF8MB3, UTF8MB4 } from './character-sets';
import { printValue, toText } from './convert';

test('latin1 is Windows-1252, and keeps every byte', () => {
  const all = Uint8Array.from({ length: 20_000 }, (_, i) => i % 256);
  expect(LATIN1.encode(LATIN1.decode(all)!)).toEqual(all);
  expect(LATIN1.decode(Uint8Array.of(0x80, 0x81, 0x9f, 0xe9))).toBe('€\x81Ÿé');
});

test('bytes that are not valid in a character set are never replaced', () => {
  expect(UTF8MB4.decode(Uint8Array.of(0x89, 0x50))).toBeUndefined();
  expect(UTF8MB3.decode(bytesOf('😀'))).toBeUndefined();
  expect(ASCII.decode(bytesOf('é'))).toBeUndefined();
  expect(() => toText(Uint8Array.of(0x89, 0x50))).toThrow("Invalid utf8mb4 character string: '\\x89P'");
  expect(printValue(Uint8Array.of(0x89, 0x50))).toBe('\\x89P');
});

test('a byte order mark at the start of a value is kept', () => {
  expect(toText(Uint8Array.of(0xef, 0xbb, 0xbf, 0x61))).toBe('\ufeffa');
});

test('each character set finds the first character that it does not have', () => {
  expect([ASCII, LATIN1, UTF8MB3, UTF8MB4].map((set) => set.indexOfMissing('a€ł😀'))).toEqual([1, 2, 3, -1]);
});
