import { check } from '#harness/scenario/check';
import { leak, openedAt } from '#harness/simulation/disk/simulated-engine';
import { bytesOf, equalBytes } from '#kit/bytes';
import type { Storage, StorageIterator, StorageReader } from '#kit/storage';
import { contains } from '#kit/store/key-range';

/** The operation at which the storage fails: a write, opening a reader, a read, or advancing an iterator. */
export type Place = 'write' | 'reader' | 'read' | 'second entry';

/** `MANY` of these values have more bytes than the largest batch. */
const OTHER_VALUE = new Uint8Array(16 * 1_024);

/**
 * A storage that throws a given error at one kind of operation, and tracks its open readers. Its first entry is
 * "k"="v".
 */
export class BrokenStorage {
  /** How often a request has reached the operation that fails. */
  failures = 0;
  /** The open readers, each with the stack trace of the call that opened it. */
  private readonly open = new Map<StorageReader, Error>();

  /** @param otherEntries the number of entries that an iterator returns after the first one, before it can fail */
  constructor(
    private readonly place: Place,
    private readonly error: Error,
    private readonly otherEntries = 0,
  ) {}

  /** Returns the object that is passed to the solution. It exposes only the methods of `Storage`. */
  view(): Storage {
    return Object.freeze<Storage>({
      start: () => Promise.resolve(),
      stop: () => Promise.resolve(),
      write: () => this.fail('write') ?? Promise.resolve(),
      reader: () => this.reader(),
    });
  }

  private fail(place: Place): Promise<never> | undefined {
    return this.failsAt(place) ? Promise.reject(this.error) : undefined;
  }

  private throw(place: Place): void {
    if (this.failsAt(place)) throw this.error;
  }

  private failsAt(place: Place): boolean {
    if (place === this.place) this.failures++;
    return place === this.place;
  }

  private reader(): StorageReader {
    this.throw('reader');
    const reader = Object.freeze<StorageReader>({
      get: (_, key) => this.fail('read') ?? Promise.resolve(equalBytes(key, bytesOf('k')) ? bytesOf('v') : undefined),
      iterator: (_, range = {}) => this.iterator(contains(range, bytesOf('k'))),
      close: () => void this.open.delete(reader),
    });
    this.open.set(reader, new Error());
    return reader;
  }

  private iterator(hasEntry: boolean): StorageIterator {
    this.throw('read');
    let entries = 0;
    return Object.freeze<StorageIterator>({
      next: () => {
        if (hasEntry && ++entries === 1) return Promise.resolve({ key: bytesOf('k'), value: bytesOf('v') });
        if (hasEntry && entries <= 1 + this.otherEntries)
          return Promise.resolve({ key: Uint8Array.of(0x6c, entries >> 8, entries), value: OTHER_VALUE });
        return this.fail('second entry') ?? Promise.resolve(undefined);
      },
      close: () => undefined,
    });
  }

  expectNoneOpen(where: string): void {
    const [site] = this.open.values();
    check(
      site === undefined,
      'closed reader',
      () => `${where}: expected that the reader is closed, found it open.${openedAt(site)}`,
      () => leak('open reader', site),
    );
  }
}
