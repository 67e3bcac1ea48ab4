import { compareBytes } from '#kit/bytes';
import type { EngineIterator, EngineSnapshot, IteratorRange } from '#kit/engine';
import { describeMvccRecord } from '#kit/mvcc/describe-mvcc';

/**
 * A snapshot that hides raw data in the column family `lock`. `kvResolveLock` reads all locks of a region, and would
 * fail on data that the raw API has written there. A client without a key prefix has its locks among the raw keys, so
 * an entry in that range is hidden only if it does not decode as a lock.
 */
export class WithoutRawLocks implements EngineSnapshot {
  /** @param rawEnd the end of the raw keys */
  constructor(
    private readonly reader: EngineSnapshot,
    private readonly rawEnd: Uint8Array,
  ) {}

  get(cf: string, key: Uint8Array): Promise<Uint8Array | undefined> {
    return this.reader.get(cf, key);
  }

  iterator(cf: string, range?: IteratorRange): EngineIterator {
    const entries = this.reader.iterator(cf, range);
    if (cf !== 'lock') return entries;
    const isLock = (key: Uint8Array, value: Uint8Array): boolean =>
      compareBytes(key, this.rawEnd) >= 0 || describeMvccRecord(cf, key, value) !== undefined;
    return {
      async next() {
        let entry = await entries.next();
        while (entry !== undefined && !isLock(entry.key, entry.value)) entry = await entries.next();
        return entry;
      },
      close: () => entries.close(),
    };
  }

  close(): void {
    this.reader.close();
  }
}
