/** 2 MiB. After this many different keys, about a third of the other keys still count as unchanged. */
const SLOTS = 2 ** 18;

/**
 * Tells whether a key is certainly unchanged since some moment, in constant memory. Like a Bloom filter, it errs in
 * only one direction: keys share slots, so an unchanged key can count as changed.
 */
export class WrittenKeys {
  /** For each hash of a key, the number of the last write that had such a key. */
  private readonly slots = new Float64Array(SLOTS);
  private completed = 0;

  /** Call it before the write begins. Writes are numbered from 1 on, in the order in which they run. */
  add(key: Uint8Array, write: number): void {
    this.slots[slotOf(key)] = write;
  }

  /** Call it after a write has ended. */
  complete(write: number): void {
    this.completed = write;
  }

  /** @returns a function that tells whether a key still has the value that it has now. A write in flight is a change */
  watch(): (key: Uint8Array) => boolean {
    const { completed } = this;
    return (key) => this.slots[slotOf(key)]! <= completed;
  }
}

/** FNV-1a, folded to the number of slots. */
function slotOf(key: Uint8Array): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key[i]!, 0x01000193);
  return (hash ^ (hash >>> 16)) & (SLOTS - 1);
}
