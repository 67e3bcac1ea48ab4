/** Data at the limits: very many items, very large values, and keys at the ends of the key space. */
import { sortedDistinct } from '#grader/parts/scenarios/awkward-data';
import { bytesOf } from '#kit/bytes';
import type { KeyValue, WriteOperation } from '#kit/engine';
import { MAX_KEY_BYTES } from '#kit/limits';
import { raftStateKey, storeIdentKey } from '#kit/store/layout';

export const MIB = 2 ** 20;

/** Small entries, in ascending order of their keys, which begin with the letter `prefix`. No two values are equal. */
export function numberedEntries(prefix: string, count: number): KeyValue[] {
  return Array.from({ length: count }, (_, i) => {
    const key = Uint8Array.of(prefix.charCodeAt(0), i >> 8, i & 0xff);
    return { key, value: key.slice(1) };
  });
}

const CHAIN_LENGTH = 50;

/** Ascending keys that begin with "f". Most are a prefix of the next one, which code that reads in pages can skip. */
export function keysWithPrefixes(count: number): KeyValue[] {
  return Array.from({ length: count }, (_, i) => {
    const [key, chain] = [new Uint8Array(3 + (i % CHAIN_LENGTH)), Math.floor(i / CHAIN_LENGTH)];
    key.set([0x66, chain >> 8, chain & 0xff]);
    return { key, value: Uint8Array.of(i >> 8, i & 0xff) };
  });
}

/** An entry whose value has this length. Values of different lengths differ in most bytes. */
export function largeEntry(key: string, length: number): KeyValue {
  return { key: bytesOf(key), value: new Uint8Array(length).fill(1 + (length % 251)).fill(0xff, -1) };
}

export function putsOf(cf: string, entries: readonly KeyValue[]): WriteOperation[] {
  return entries.map(({ key, value }) => ({ type: 'put', cf, key, value }));
}

/**
 * In ascending order: the empty key, runs of 0x00 and of 0xff up to the longest legal key, and keys that look like a
 * store's own records or like a key with its column family.
 */
export function extremeKeys(): readonly Uint8Array[] {
  const runs = [0, 1, 8, 9, 257, MAX_KEY_BYTES].flatMap((length) =>
    [0x00, 0xff].map((byte) => new Uint8Array(length).fill(byte)),
  );
  return sortedDistinct([...runs, storeIdentKey(), raftStateKey(1), ...['k', 'lock_k', 'lock/k'].map(bytesOf)]);
}
