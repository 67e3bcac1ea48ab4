import { check } from '#harness/scenario/check';
import { leak, openedAt } from '#harness/simulation/disk/simulated-engine';
import { bytesOf } from '#kit/bytes';
import type { Storage, StorageIterator, StorageReader } from '#kit/storage';

/** The operation at which the storage fails: a write, opening a reader, a read, or advancing an iterator. */
export type Place = 'write' | 'reader' | 'read' | 'second entry';

/** A storage that throws a given error at one kind of operation, and tracks its open readers. */
export class BrokenStorage {
  /** The open readers, each with the stack trace of the call that opened it. */
  private readonly open = new Map<StorageReader, Error>();

  constructor(
    private readonly place: Place,
    private readonly error: Error,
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

  private fail(...places: readonly Place[]): Promise<never> | undefined {
    return places.includes(this.place) ? Promise.reject(this.error) : undefined;
  }

  private throw(...places: readonly Place[]): void {
    if (places.includes(this.place)) throw this.error;
  }

  private reader(): StorageReader {
    this.throw('reader');
    const reader = Object.freeze<StorageReader>({
      get: () => this.fail('read') ?? Promise.resolve(undefined),
      iterator: () => this.iterator(),
      close: () => void this.open.delete(reader),
    });
    this.open.set(reader, new Error());
    return reader;
  }

  private iterator(): StorageIterator {
    this.throw('read');
    let entries = 0;
    return Object.freeze<StorageIterator>({
      next: () =>
        (++entries === 1 ? undefined : this.fail('second entry')) ??
        Promise.resolve({ key: bytesOf('k'), value: bytesOf('v') }),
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
