interface CacheEntry<Key, Value> {
  readonly owner: Map<Key, CacheEntry<Key, Value>>;
  readonly key: Key;
  readonly value: Value;
  readonly bytes: number;
  /** Whether the entry was read since an eviction last looked at it. */
  isUsed: boolean;
}

/** An eviction frees this share of the space, so that only few insertions need one. */
const EVICTED_SHARE = 1 / 4;

/**
 * The bytes that several caches share. It evicts with the second-chance algorithm, which approximates "least recently
 * used", and costs a hit only one flag.
 */
export class CacheSpace {
  /** The oldest is first. */
  private readonly entries = new Set<CacheEntry<unknown, unknown>>();
  private bytes = 0;

  constructor(private readonly bytesMax: number) {}

  /** Does nothing if the entry would take more than half of the space. */
  add(entry: CacheEntry<unknown, unknown>): void {
    if (entry.bytes > this.bytesMax / 2) return;
    if (this.bytes + entry.bytes > this.bytesMax) this.shrinkTo(this.bytesMax * (1 - EVICTED_SHARE) - entry.bytes);
    entry.owner.set(entry.key, entry);
    this.entries.add(entry);
    this.bytes += entry.bytes;
  }

  remove(entry: CacheEntry<unknown, unknown>): void {
    entry.owner.delete(entry.key);
    this.entries.delete(entry);
    this.bytes -= entry.bytes;
  }

  /** Empties all caches of this space. */
  clear(): void {
    for (const entry of this.entries) this.remove(entry);
  }

  private shrinkTo(bytes: number): void {
    for (const entry of this.entries) {
      if (this.bytes <= bytes) return;
      if (entry.isUsed) {
        // The entry moves to the end, where this loop meets it again.
        entry.isUsed = false;
        this.entries.delete(entry);
        this.entries.add(entry);
      } else this.remove(entry);
    }
  }
}

/** A map whose entries can disappear whenever a cache of the same space gets a new one. */
export class BoundedCache<Key, Value> {
  private readonly entries = new Map<Key, CacheEntry<Key, Value>>();

  constructor(private readonly space: CacheSpace) {}

  get(key: Key): Value | undefined {
    const entry = this.entries.get(key);
    if (entry === undefined) return undefined;
    entry.isUsed = true;
    return entry.value;
  }

  /** @param bytes the memory of the key and the value */
  set(key: Key, value: Value, bytes: number): void {
    this.delete(key);
    this.space.add({ owner: this.entries, key, value, bytes, isUsed: false });
  }

  delete(key: Key): void {
    const entry = this.entries.get(key);
    if (entry !== undefined) this.space.remove(entry);
  }

  clear(): void {
    for (const entry of this.entries.values()) this.space.remove(entry);
  }
}
