/**
 * Keys and values that ordinary text does not cover. A solution that handles bytes as text, or an empty value as a missing one, works with the keys "a" and
 * "b", and fails with these. Each call returns new arrays, so a solution that changes one cannot affect a later run.
 */
import { bytesOf, compareBytes, concatBytes, equalBytes, printBytes } from '#kit/bytes';
import { crc32c } from '#kit/engines/level-files/crc32c';

import type { Draws } from './draws';

/** `printBytes` shows this many bytes. */
const PRINTED_BYTES_MAX = 32;

/** The length does not fit into two bytes. */
const LARGE_VALUE_BYTES = 66_000;

/** Pairs of different keys that a careless comparison takes for equal, or puts into the wrong order. No key is empty. */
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
    // The same digits, if the bytes are joined without padding: in hexadecimal and in decimal.
    [Uint8Array.of(0x01, 0x11), Uint8Array.of(0x11, 0x01)],
    [Uint8Array.of(1, 11), Uint8Array.of(11, 1)],
    // Some comparisons ignore the case, and some decoders remove a byte order mark.
    [bytesOf('A'), bytesOf('a')],
    [bytesOf('a'), bytesOf('\ufeffa')],
    // Strings have these two in the opposite order.
    [bytesOf('\uffee'), bytesOf('😀')],
    // `printBytes` returns the same text for both.
    [bytesOf(`${long}1`), bytesOf(`${long}2`)],
  ];
}

/** All keys of `similarKeys`, each once, in ascending order. */
export function awkwardKeys(): readonly Uint8Array[] {
  const sorted = similarKeys().flat().sort(compareBytes);
  return sorted.filter((key, i) => i === 0 || !equalBytes(key, sorted[i - 1]!));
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

/** One of `awkwardValues`. */
export function drawValue(draws: Draws): Uint8Array {
  return draws.oneOf(VALUES)();
}

/** Like `printBytes`, with a checksum if the bytes are shortened. So different bytes have different texts, and a test can compare the texts. */
export function printDistinctly(bytes: Uint8Array): string {
  const text = printBytes(bytes, PRINTED_BYTES_MAX);
  return bytes.length > PRINTED_BYTES_MAX ? `${text} (checksum ${crc32c(bytes).toString(16)})` : text;
}
