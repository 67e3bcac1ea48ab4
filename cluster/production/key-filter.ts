/** The size of the Bloom filter in bits (4 MB). Its false positive rate is 1 % at three million keys. */
const BITS = 2 ** 25;
const BITS_PER_KEY = 7;

/** A Bloom filter of keys. It has false positives, but no false negatives. */
export class KeyFilter {
  private readonly bits = new Uint32Array(BITS / 32);

  add(name: string): void {
    const { first, step } = hashOf(name);
    for (let i = 0, at = first; i < BITS_PER_KEY; i++, at = (at + step) >>> 0)
      this.bits[(at % BITS) >>> 5]! |= 1 << (at & 31);
  }

  /** Whether the key may have been added. `false` means that it certainly was not. */
  mayHave(name: string): boolean {
    const { first, step } = hashOf(name);
    for (let i = 0, at = first; i < BITS_PER_KEY; i++, at = (at + step) >>> 0)
      if ((this.bits[(at % BITS) >>> 5]! & (1 << (at & 31))) === 0) return false;
    return true;
  }
}

/** Two 32-bit hashes for double hashing: FNV-1a, and its result mixed again. */
function hashOf(name: string): { readonly first: number; readonly step: number } {
  let hash = 0x811c9dc5;
  for (let i = 0; i < name.length; i++) hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193);
  let mixed = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return { first: (hash ^ (hash >>> 15)) >>> 0, step: ((mixed ^ (mixed >>> 16)) | 1) >>> 0 };
}
