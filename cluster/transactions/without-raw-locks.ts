import { compareBytes } from '#kit/bytes';
import type { EngineIterator, EngineSnapshot, IteratorRange } from '#kit/engine';
import { describeMvccRecord } from '#kit/mvcc/describe-mvcc';

/**
 * Hides the raw data in the column family `lock`. `kvResolveLock` reads all locks of a region, and a region can have
 * both raw data and locks. The locks of clients whose keys have no prefix are among the raw keys, so they are told from
 * raw data by their form.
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
