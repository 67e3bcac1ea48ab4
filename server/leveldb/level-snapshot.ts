/**
 * Reads from one state of a LevelDB, and works around a bug of LevelDB 1.20 (google/leveldb, issue 320).
 *
 * A compaction keeps only the newest version of a key, unless an open snapshot lacks that version. Several versions can
 * end up in two tables of one level. LevelDB may then move only the table with the newest version down a level. From
 * then on, all readers get an older value. An iterator does not have this effect: it keeps the tables that it reads,
 * and compactions ignore it. So a snapshot is **pinned**, which means replaced with iterators, before a write that it
 * lacks can reach a table. `LevelLog` decides when.
 */
import { ignoreError, type MaybePromise } from '#kit/engines/engine-backend';

import {
  type Database,
  FETCH_BYTES,
  type LevelEntries,
  type LevelRange,
  type NativeSnapshot,
  UNCACHED,
} from './level-database';
import { type LevelIterator, PinnedIterators } from './pinned-iterators';

export type { LevelEntries, LevelEntry, LevelRange } from './level-database';

export class LevelSnapshot {
  private pinned: PinnedIterators | undefined;

  /** @param isUnchanged whether a key certainly has the same value in the database as in the snapshot */
  constructor(
    private readonly database: Database,
    private readonly native: NativeSnapshot = database.snapshot(),
    private readonly isUnchanged: (key: Uint8Array) => boolean = () => false,
  ) {}

  /**
   * Reads synchronously if it can, because a round trip to LevelDB's threads takes much longer than a read from memory.
   * Unlike the seek of an iterator, LevelDB's get never steps over the tombstones of other keys.
   */
  get(key: Uint8Array): MaybePromise<Uint8Array | undefined> {
    if (this.pinned === undefined) return this.database.getSync(key, { ...UNCACHED, snapshot: this.native });
    return this.isUnchanged(key) ? this.database.getSync(key, UNCACHED) : this.pinned.get(key);
  }

  entries(range: LevelRange): LevelEntries {
    return this.pinned === undefined ? this.iterator(range) : this.pinned.entries(range);
  }

  /** Releases LevelDB's snapshot before it returns. Reads still see the same state, but some take longer. */
  pin(): void {
    if (this.pinned !== undefined) return;
    this.pinned = new PinnedIterators(this.iterator({ reverse: false }), this.iterator({ reverse: true }));
    ignoreError(this.native.close());
  }

  /** Reads in flight continue. */
  close(): void {
    if (this.pinned === undefined) ignoreError(this.native.close());
    else this.pinned.close();
  }

  /**
   * Opens an iterator that outlives the snapshot. LevelDB needs the snapshot only to create the iterator. But
   * abstract-level calls `ref` for each read, which fails once the snapshot is closed, so it gets a stand-in.
   */
  private iterator(range: Partial<LevelRange>): LevelIterator {
    const snapshot = Object.create(this.native, NO_REFERENCES) as NativeSnapshot;
    return this.database.iterator({ ...range, snapshot, highWaterMarkBytes: FETCH_BYTES });
  }
}

const NO_REFERENCES = { ref: { value: () => undefined }, unref: { value: () => undefined } };
