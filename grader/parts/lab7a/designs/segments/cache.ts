/** The values that were read last. An entry never changes, so its cached value cannot become stale. */
import type { Entry } from './format';

export class ValueCache {
  /** In the order of their last use. */
  private readonly values = new Map<Entry, Uint8Array>();
  private bytes = 0;

  constructor(private readonly capacity: number) {}

  get(entry: Entry): Uint8Array | undefined {
    const value = this.values.get(entry);
    if (value === undefined) return undefined;
    this.values.delete(entry);
    this.values.set(entry, value);
    return value;
  }

  add(entry: Entry, value: Uint8Array): void {
    if (entry.size > this.capacity || this.values.has(entry)) return;
    this.values.set(entry, value);
    this.bytes += entry.size;
    while (this.bytes > this.capacity) {
      const oldest = this.values.keys().next().value!;
      this.values.delete(oldest);
      this.bytes -= oldest.size;
    }
  }
}
