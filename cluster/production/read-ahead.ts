import { EMPTY_BYTES, compareBytes, copyBytes, equalBytes } from '#kit/bytes';
import type { EngineIterator, EngineSnapshot, IteratorRange, KeyRange, KeyValue } from '#kit/engine';
import { nextUserKey as nextKey } from '#kit/mvcc/keys';
import { contains, intersection } from '#kit/store/key-range';

import { ReadWindows } from './read-windows';

/**
 * A snapshot that prefetches, for a request that reads many keys in ascending or descending order. Such a request opens
 * an iterator per key, and on a disk each one costs a round trip to another thread. This reader fetches the following
 * entries too, and answers from memory as long as it can.
 */
export class ReadAhead implements EngineSnapshot {
  private readonly families = new Map<string, ReadWindows>();

  /**
   * @param bounds the keys that the request needs. Nothing outside is prefetched, because LevelDB may have to skip many
   *   recently deleted entries there. Default: all keys
   */
  constructor(
    private readonly reader: EngineSnapshot,
    private readonly bounds: KeyRange = {},
  ) {}

  async get(cf: string, key: Uint8Array): Promise<Uint8Array | undefined> {
    // The column family `default` is not prefetched. It holds the values of all versions, so unneeded and possibly
    // large values lie between the needed ones.
    if (cf === 'default' || !contains(this.bounds, key)) return this.reader.get(cf, key);
    const found = this.windowsOf(cf).firstFrom(key);
    const entry = found instanceof Promise ? await found : found;
    return entry !== undefined && equalBytes(entry.key, key) ? copyBytes(entry.value) : undefined;
  }

  iterator(cf: string, range: IteratorRange = {}): EngineIterator {
    if (!this.hasAll(range)) return this.reader.iterator(cf, range);
    const { start = EMPTY_BYTES, end, isDescending = false } = range;
    const windows = this.windowsOf(cf);
    let last: KeyValue | undefined;
    let isOver = false;
    return {
      next: async () => {
        if (isOver) return undefined;
        const next = isDescending
          ? windows.lastBefore(last?.key ?? end)
          : windows.firstFrom(last ? nextKey(last.key) : start);
        last = next instanceof Promise ? await next : next;
        if (last !== undefined && contains(range, last.key))
          return { key: copyBytes(last.key), value: copyBytes(last.value) };
        isOver = true;
        return undefined;
      },
      close: () => (isOver = true),
    };
  }

  close(): void {
    this.reader.close();
  }

  /** Whether the range lies within the bounds. */
  private hasAll({ start = EMPTY_BYTES, end }: KeyRange): boolean {
    const { bounds } = this;
    const isBefore = bounds.start !== undefined && compareBytes(start, bounds.start) < 0;
    const isBehind = bounds.end !== undefined && (end === undefined || compareBytes(end, bounds.end) > 0);
    return !isBefore && !isBehind;
  }

  private windowsOf(cf: string): ReadWindows {
    let windows = this.families.get(cf);
    if (windows === undefined) {
      windows = new ReadWindows((range) => this.reader.iterator(cf, { ...range, ...intersection(range, this.bounds) }));
      this.families.set(cf, windows);
    }
    return windows;
  }
}
