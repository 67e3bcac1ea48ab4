/**
 * A Bloom filter says that a key is certainly absent, or perhaps present. With ten bits per key, 1%
 * of the absent keys pass.
 */
import { checksum } from '#kit/design/checksum';

const BITS_PER_KEY = 10;
const PROBES = 6;

/** The hash of a key for all filters. A checksum is linear, so a multiplication mixes its bits. */
export function hashKey(key: Uint8Array): number {
  return Math.imul(checksum(key), 0x9e3779b1);
}

/** The filter of the keys with these hashes. */
export function buildFilter(hashes: readonly number[]): Uint8Array {
  const filter = new Uint8Array(Math.ceil((hashes.length * BITS_PER_KEY) / 8) + 1);
  for (const hash of hashes) {
    for (let probe = 0; probe < PROBES; probe++) {
      const bit = bitOf(filter, hash, probe);
      filter[bit >>> 3]! |= 1 << (bit & 7);
    }
  }
  return filter;
}

/**
 * False if the filter was built without `hash`, most of the time. Never false if it was built with
 * it.
 */
export function mayContain(filter: Uint8Array, hash: number): boolean {
  for (let probe = 0; probe < PROBES; probe++) {
    const bit = bitOf(filter, hash, probe);
    if ((filter[bit >>> 3]! & (1 << (bit & 7))) === 0) return false;
  }
  return true;
}

/** Double hashing: one hash gives all probes (Kirsch and Mitzenmacher, 2006). */
function bitOf(filter: Uint8Array, hash: number, probe: number): number {
  const step = (hash >>> 17) | (hash << 15);
  return ((hash + Math.imul(probe, step)) >>> 0) % (filter.length * 8);
}
