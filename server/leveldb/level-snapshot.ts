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
import { TypeKVError } from '#kit/errors';

import { CheckedScan } from './checked-scan';
import {
  type Database,
  FETCH_BYTES,
  type LevelEntries,
  type LevelEntry,
  type LevelRange,
  type NativeSnapshot,
  UNCACHED,
} from './level-database';
import { type LevelIterator, PinnedIterators } from './pinned-iterators';

export type { LevelEntries, LevelEntry, LevelRange } from './level-database';

export class LevelSnapshot {
  private pinned: PinnedIterators | undefined;
  private isClosed = false;
  private readonly getOptions: typeof UNCACHED & { readonly snapshot: NativeSnapshot };

  /** @param isUnchanged whether a key certainly has the same value in the database as in the snapshot */
  constructor(
    private readonly database: Database,
    private readonly native: NativeSnapshot = database.snapshot(),
    private readonly isUnchanged: (key: Uint8Array) => boolean = () => false,
  ) {
    this.getOptions = { snapshot: native, ...UNCACHED };
  }

  /**
   * Reads synchronously if it can, because a round trip to LevelDB's threads takes much longer than a read from memory.
   * Unlike the seek of an iterator, LevelDB's get never steps over the tombstones of other keys.
   */
  get(key: Uint8Array): MaybePromise<Uint8Array | undefined> {
    if (this.pinned === undefined) return this.database.getSync(key, this.getOptions);
    return this.isUnchanged(key) ? this.database.getSync(key, UNCACHED) : this.pinned.get(key);
  }

  /** If the snapshot is pinned during the scan, the pinned iterators read the rest. */
  entries(range: LevelRange): LevelEntries {
    const scan = new CheckedScan(this.database, range, this.standIn());
    let pinnedRest: LevelEntries | undefined;
    const nextv = async (size: number): Promise<LevelEntry[]> => {
      while (scan.rest !== undefined) {
        // With a closed snapshot, the binding would read memory that it has freed.
        if (this.isClosed) throw new TypeKVError('ReaderClosed', 'the snapshot was closed: open a new one');
        if (this.pinned !== undefined) {
          pinnedRest ??= this.pinned.entries(scan.rest);
          return pinnedRest.nextv(size);
        }
        const entries = await scan.fetch(size);
        if (entries.length > 0) return entries;
      }
      return [];
    };
    return { nextv };
  }

  /** Releases LevelDB's snapshot before it returns. Reads still see the same state, but some take longer. */
  pin(): void {
    if (this.pinned !== undefined) return;
    this.pinned = new PinnedIterators(this.iterator({ reverse: false }), this.iterator({ reverse: true }));
    ignoreError(this.native.close());
  }

  /** Reads in flight continue. */
  close(): void {
    this.isClosed = true;
    if (this.pinned === undefined) ignoreError(this.native.close());
    else this.pinned.close();
  }

  private iterator({ reverse }: Pick<LevelRange, 'reverse'>): LevelIterator {
    return this.database.iterator({ reverse, snapshot: this.standIn(), highWaterMarkBytes: FETCH_BYTES });
  }

  /**
   * Lets an iterator outlive the snapshot. LevelDB needs the snapshot only to create the iterator. But abstract-level
   * calls `ref` for each read, which fails once the snapshot is closed, so it gets a stand-in.
   */
  private standIn(): NativeSnapshot {
    return Object.create(this.native, NO_REFERENCES) as NativeSnapshot;
  }
}

const NO_REFERENCES = { ref: { value: () => undefined }, unref: { value: () => undefined } };
