import type { Database } from './level-database';
import { LevelSnapshot } from './level-snapshot';

export interface OpenSnapshot {
  readonly snapshot: LevelSnapshot;
  /** Releases the snapshot. Call it once. Reads in flight continue. */
  readonly close: () => void;
}

/** A snapshot is pinned when this many bytes were written since it was opened. Most readers end sooner. */
const PINNED_AFTER_BYTES = 64 * 1024;

/** The open snapshots of a LevelDB. It pins those that stay open during writes: see `LevelSnapshot`. */
export class OpenSnapshots {
  /** For each snapshot, the value of `writtenBytes` when it was opened. */
  private readonly openedAt = new Map<LevelSnapshot, number>();
  private writtenBytes = 0;

  constructor(private readonly database: Database) {}

  /** Opens a snapshot that contains all writes so far. */
  open(): OpenSnapshot {
    const snapshot = new LevelSnapshot(this.database);
    this.openedAt.set(snapshot, this.writtenBytes);
    const close = (): void => {
      this.openedAt.delete(snapshot);
      snapshot.close();
    };
    return { snapshot, close };
  }

  /** @returns a function that tells whether one of the snapshots that are open now is still open */
  watch(): () => boolean {
    const open = [...this.openedAt.keys()];
    return () => open.some((snapshot) => this.openedAt.has(snapshot));
  }

  /** Call it after each write. @param bytes the size of the write */
  written(bytes: number): void {
    this.writtenBytes += bytes;
    for (const [snapshot, at] of this.openedAt) if (this.writtenBytes - at >= PINNED_AFTER_BYTES) snapshot.pin();
  }
}
