import type { EngineIterator, EngineSnapshot, KeyRange } from '#kit/engine';
import { TypeKVError } from '#kit/errors';

/** A reader that counts its reads, and can inject a disk error. */
export class CountedReader implements EngineSnapshot {
  /** The number of values requested plus the number of entries found. */
  reads = 0;
  /** Calls of `get`, and of `next` of its iterators. */
  accesses = 0;
  isClosed = false;

  /** @param failingAccess the number of the one access that fails, starting at 1; 0 if none fails */
  constructor(
    private readonly reader: EngineSnapshot,
    private readonly failingAccess = 0,
  ) {}

  /** Whether the injected error has been thrown. */
  get hasFailed(): boolean {
    return this.failingAccess > 0 && this.accesses >= this.failingAccess;
  }

  async get(cf: string, key: Uint8Array): Promise<Uint8Array | undefined> {
    this.access();
    this.reads++;
    return this.reader.get(cf, key);
  }

  iterator(cf: string, range?: KeyRange): EngineIterator {
    const entries = this.reader.iterator(cf, range);
    const next = async (): ReturnType<EngineIterator['next']> => {
      this.access();
      const entry = await entries.next();
      if (entry !== undefined) this.reads++;
      return entry;
    };
    return { next, close: () => entries.close() };
  }

  close(): void {
    this.isClosed = true;
    this.reader.close();
  }

  private access(): void {
    if (++this.accesses === this.failingAccess) throw new TypeKVError('DiskError', 'the disk cannot be read');
  }
}
