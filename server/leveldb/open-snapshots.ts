import type { Database } from './level-database';
import { LevelSnapshot } from './level-snapshot';
import type { WrittenKeys } from './written-keys';

export interface OpenSnapshot {
  readonly snapshot: LevelSnapshot;
  /** Releases the snapshot. Call it once. Reads in flight continue. */
  readonly close: () => void;
}

/** The open snapshots of a LevelDB. */
export class OpenSnapshots {
  private readonly snapshots = new Set<LevelSnapshot>();

  /** @param writtenKeys must hear of every write. Without it, each get of a pinned snapshot uses an iterator */
  constructor(
    private readonly database: Database,
    private readonly writtenKeys?: WrittenKeys,
  ) {}

  /** Opens a snapshot that contains all writes so far. */
  open(): OpenSnapshot {
    const snapshot = new LevelSnapshot(this.database, this.database.snapshot(), this.writtenKeys?.watch());
    this.snapshots.add(snapshot);
    const close = (): void => {
      this.snapshots.delete(snapshot);
      snapshot.close();
    };
    return { snapshot, close };
  }

  /** @returns a function that tells whether one of the snapshots that are open now is still open */
  watch(): () => boolean {
    const open = [...this.snapshots];
    return () => open.some((snapshot) => this.snapshots.has(snapshot));
  }

  /** Pins all open snapshots, so that LevelDB has none when this returns: see `LevelSnapshot`. */
  pin(): void {
    for (const snapshot of this.snapshots) snapshot.pin();
  }

  /**
   * Without a `LevelLog`, call this after each write. It pins the snapshots, which lack that write.
   * @param bytes the size of the write
   */
  written(bytes: number): void {
    if (bytes > 0) this.pin();
  }
}
