/**
 * Edge cases of keys and values. A solution that treats bytes as text, or an empty value as a missing one, works with
 * the keys "a" and "b" but fails with these. Each call returns new arrays, so a solution that modifies one cannot
 * affect a later run.
 */
import { bytesOf, compareBytes, concatBytes, equalBytes, printBytes } from '#kit/bytes';
import { crc32c } from '#kit/codec/crc32c';
import type { KeyValue } from '#kit/engine';

import type { Draws } from './draws';

/** The number of bytes that `printBytes` shows before it shortens a value. */
const PRINTED_BYTES_MAX = 32;

/** A length that does not fit into 16 bits. */
const LARGE_VALUE_BYTES = 66_000;

/**
 * Pairs of different keys that a careless comparison takes for equal, or puts into the wrong order. No key is empty.
 */
export function similarKeys(): readonly (readonly [Uint8Array, Uint8Array])[] {
  const long = 'k'.repeat(PRINTED_BYTES_MAX);
  return [
    // Invalid UTF-8: a decoder returns the same replacement character for both.
    [Uint8Array.of(0x80), Uint8Array.of(0x81)],
    [Uint8Array.of(0xff, 0xfe), Uint8Array.of(0xff, 0xff)],
    // One key is a prefix of the other one.
    [bytesOf('a'), bytesOf('ab')],
    [Uint8Array.of(0x00), Uint8Array.of(0x00, 0x00)],
    [Uint8Array.of(0xff), Uint8Array.of(0xff, 0x00)],
    // These keys have the same digits if their bytes are printed without padding, in hexadecimal or in decimal.
    [Uint8Array.of(0x01, 0x11), Uint8Array.of(0x11, 0x01)],
    [Uint8Array.of(1, 11), Uint8Array.of(11, 1)],
    // Some comparisons ignore the case, and some decoders remove a byte order mark.
    [bytesOf('A'), bytesOf('a')],
    [bytesOf('a'), bytesOf('\ufeffa')],
    // JavaScript strings (UTF-16) sort these two in the opposite order to their UTF-8 bytes.
    [bytesOf('\uffee'), bytesOf('😀')],
    // `printBytes` returns the same text for both.
    [bytesOf(`${long}1`), bytesOf(`${long}2`)],
  ];
}

/** All keys of `similarKeys`, each once, in ascending order. */
export function awkwardKeys(): readonly Uint8Array[] {
  return sortedDistinct(similarKeys().flat());
}

/** The keys in ascending order, each once. */
export function sortedDistinct(keys: readonly Uint8Array[]): readonly Uint8Array[] {
  const sorted = [...keys].sort(compareBytes);
  return sorted.filter((key, i) => i === 0 || !equalBytes(key, sorted[i - 1]!));
}

/**
 * `similarKeys`, and pairs with the empty key, with spaces, and with long keys. The longest keys have `lengthMax`
 * bytes, at least 300.
 */
export function similarKeysUpTo(lengthMax: number): readonly (readonly [Uint8Array, Uint8Array])[] {
  const long = [40, 300, lengthMax].flatMap((length) =>
    [0, length >> 1, length - 1].map((position) => differAt(length, position)),
  );
  return [...similarKeys(), [Uint8Array.of(0x00), new Uint8Array(0)], [bytesOf(' '), bytesOf('  ')], ...long];
}

/** Two keys of this length that differ only in the byte at `position`. */
function differAt(length: number, position: number): readonly [Uint8Array, Uint8Array] {
  const keyWith = (byte: number): Uint8Array => new Uint8Array(length).fill(0x61).fill(byte, position, position + 1);
  return [keyWith(0x62), keyWith(0x63)];
}

/**
 * Region bounds that a careless comparison mistakes for an empty range: the pairs of `similarKeys`, smaller key first.
 */
export function awkwardRanges(): readonly (readonly [start: Uint8Array, end: Uint8Array])[] {
  return similarKeys().map(([left, right]) => (compareBytes(left, right) < 0 ? [left, right] : [right, left]));
}

/**
 * `awkwardKeys`, the empty key, and keys of about 8 bytes that are prefixes of each other (the key encoding works in
 * groups of 8 bytes). In ascending order.
 */
export function awkwardUserKeys(): readonly Uint8Array[] {
  return sortedDistinct([...awkwardKeys(), ...['', 'a\0', 'abcdefgh', 'abcdefgh\0', 'abcdefghi'].map(bytesOf)]);
}

/**
 * Each of `awkwardUserKeys` with a value, in ascending order of the keys. Each of `awkwardValues` occurs once, and no
 * two values are equal. So a test notices if a key gets the value of another one.
 */
export function awkwardEntries(): readonly KeyValue[] {
  const values = awkwardValues();
  return awkwardUserKeys().map((key, i) => ({ key, value: values[i] ?? bytesOf(`v${i}`) }));
}

/** An empty value, a zero byte, invalid UTF-8, and a large value. */
export function awkwardValues(): readonly Uint8Array[] {
  return VALUES.map((value) => value());
}

const VALUES: readonly (() => Uint8Array)[] = [
  () => new Uint8Array(0),
  () => Uint8Array.of(0x00),
  () => Uint8Array.of(0xff, 0x00, 0x80),
  () => concatBytes(new Uint8Array(LARGE_VALUE_BYTES - 1).fill(0x76), Uint8Array.of(0xff)),
];

/** `count` different keys of `awkwardKeys`, in ascending order. */
export function drawKeys(draws: Draws, count: number): readonly Uint8Array[] {
  return draws.some(awkwardKeys(), count).sort(compareBytes);
}

/** Draws one of `awkwardValues`. */
export function drawValue(draws: Draws): Uint8Array {
  return draws.oneOf(VALUES)();
}

/**
 * Like `printBytes`, with a checksum if the bytes are shortened. So a message that names several long keys shows which
 * of them are equal. For two values, use `printBoth`, which shows where they differ.
 */
export function printDistinctly(bytes: Uint8Array): string {
  const text = printBytes(bytes, PRINTED_BYTES_MAX);
  return bytes.length > PRINTED_BYTES_MAX ? `${text} (checksum ${crc32c(bytes).toString(16)})` : text;
}
