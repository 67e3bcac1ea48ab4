import { compareBytes, copyBytes } from '#kit/bytes';
import { UINT64_BYTES } from '#kit/codec/uint64';
import type {
  Engine,
  EngineIterator,
  EngineSnapshot,
  IteratorRange,
  KeyValue,
  WriteBatch,
  WriteOperation,
  WriteOptions,
} from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { nextUserKey as after } from '#kit/mvcc/keys';

import { KnownVersions, VERSIONS_MAX, type Versions, nameOf } from './known-versions';

/**
 * The warm-up (the initial scan of all stored keys) gives up after this many versions, because it would take too long.
 * The Bloom filter of keys is then not used.
 */
const STORED_MAX = 5_000_000;
const FETCHED = 1_000;

/**
 * An engine that caches the newest versions of transactional keys. Every read and write of a transaction looks them up
 * with an iterator, which on a disk costs a round trip to another thread.
 */
export class VersionCache implements Engine {
  /** @param start the first transactional key. Raw keys come before it, have no versions, and are not cached */
  constructor(
    private readonly engine: Engine,
    private readonly start: Uint8Array,
    private readonly known = new KnownVersions(),
  ) {}

  async open(): Promise<void> {
    await this.engine.open();
    // The warm-up is optional: the cache is correct without it.
    this.addStoredKeys().catch(() => undefined);
  }

  /**
   * The warm-up: adds all stored keys to the Bloom filter. An insert of a new key then needs no read to find that it
   * has no versions.
   */
  private async addStoredKeys(): Promise<void> {
    const takenAt = this.known.now;
    const snapshot = this.engine.snapshot();
    const versions = snapshot.iterator('write', { start: this.start, expected: FETCHED });
    let [name, newest]: [string, KeyValue[]] = ['', []];
    const addKey = (): void => {
      if (newest.length > 0) this.known.addStored(name, versionsFrom(newest), takenAt);
    };
    try {
      for (let count = 0; count < STORED_MAX; count++) {
        const entry = await versions.next();
        const next = entry === undefined ? '' : nameOf(entry.key);
        if (next !== name) {
          addKey();
          [name, newest] = [next, []];
        }
        if (entry === undefined) return this.known.addedAll();
        if (newest.length < VERSIONS_MAX) newest.push(entry);
      }
    } finally {
      snapshot.close();
    }
  }

  close(): Promise<void> {
    return this.engine.close();
  }

  async write(batch: WriteBatch, options: WriteOptions): Promise<void> {
    const changes = batch.filter((operation) => this.isVersion(operation));
    if (changes.length === 0) return this.engine.write(batch, options);
    const end = this.known.change(changes);
    try {
      await this.engine.write(batch, options);
      end(true);
    } catch (error) {
      end(false);
      throw error;
    }
  }

  private isVersion({ cf, key }: WriteOperation): boolean {
    return cf === 'write' && key.length >= UINT64_BYTES && compareBytes(key, this.start) >= 0;
  }

  snapshot(): EngineSnapshot {
    return new SnapshotWithVersions(this.engine.snapshot(), this.known, this.start);
  }
}

class SnapshotWithVersions implements EngineSnapshot {
  private readonly takenAt: number;
  private isClosed = false;
  /** The reads of this snapshot, by user key. Concurrent lookups of a key share one read. */
  private readonly reading = new Map<string, Promise<Versions>>();

  constructor(
    private readonly snapshot: EngineSnapshot,
    private readonly known: KnownVersions,
    private readonly start: Uint8Array,
  ) {
    this.takenAt = known.now;
  }

  get(cf: string, key: Uint8Array): Promise<Uint8Array | undefined> {
    return this.snapshot.get(cf, key);
  }

  iterator(cf: string, range: IteratorRange = {}): EngineIterator {
    const { start, end } = range;
    if (
      cf !== 'write' ||
      !start ||
      !end ||
      range.isDescending ||
      !isOfOneKey(start, end) ||
      compareBytes(start, this.start) < 0
    )
      return this.snapshot.iterator(cf, range);
    return this.versionsIn({ start, end });
  }

  /** Iterates over the versions of one key: first the cached ones, then the older ones on disk. */
  private versionsIn({ start, end }: { readonly start: Uint8Array; readonly end: Uint8Array }): EngineIterator {
    const name = nameOf(start);
    let versions = this.known.find(name, this.takenAt);
    let position = 0;
    let others: EngineIterator | undefined;
    return {
      next: async () => {
        if (this.isClosed) throw new TypeKVError('ReaderClosed', 'the snapshot was closed: open a new one');
        versions ??= await this.read(name, start);
        const { newest, isComplete } = versions;
        while (position < newest.length && compareBytes(newest[position]!.key, start) < 0) position++;
        const found = newest[position];
        if (found !== undefined) return compareBytes(found.key, end) < 0 ? copyOf(newest[position++]!) : undefined;
        if (isComplete) return undefined;
        others ??= this.snapshot.iterator('write', { start: laterOf(start, after(newest.at(-1)!.key)), end });
        return others.next();
      },
      close: () => others?.close(),
    };
  }

  private read(name: string, key: Uint8Array): Promise<Versions> {
    let reading = this.reading.get(name);
    if (reading === undefined) this.reading.set(name, (reading = this.readNewest(name, key)));
    return reading;
  }

  private async readNewest(name: string, key: Uint8Array): Promise<Versions> {
    const start = copyBytes(key).fill(0, -UINT64_BYTES);
    const end = after(copyBytes(key).fill(0xff, -UINT64_BYTES));
    const entries = this.snapshot.iterator('write', { start, end, expected: VERSIONS_MAX });
    try {
      const newest: KeyValue[] = [];
      while (newest.length < VERSIONS_MAX) {
        const entry = await entries.next();
        if (entry === undefined) break;
        newest.push(entry);
      }
      const versions = versionsFrom(newest);
      this.known.learn(name, versions, this.takenAt);
      return versions;
    } finally {
      entries.close();
    }
  }

  close(): void {
    this.isClosed = true;
    this.snapshot.close();
  }
}

/** @param newest the newest `VERSIONS_MAX` versions, or all if there are fewer */
function versionsFrom(newest: readonly KeyValue[]): Versions {
  return { newest, isComplete: newest.length < VERSIONS_MAX };
}

/** Whether a range contains the versions of a single key, as `versionRange` builds it. */
function isOfOneKey(start: Uint8Array, end: Uint8Array): boolean {
  const length = start.length - UINT64_BYTES;
  if (length < 0 || end.length !== start.length + 1) return false;
  for (let i = 0; i < length; i++) if (start[i] !== end[i]) return false;
  return true;
}

function laterOf(left: Uint8Array, right: Uint8Array): Uint8Array {
  return compareBytes(left, right) < 0 ? right : left;
}

function copyOf({ key, value }: KeyValue): KeyValue {
  return { key: copyBytes(key), value: copyBytes(value) };
}
