import type { Database } from './level-database';
import { LevelSnapshot } from './level-snapshot';

export interface OpenSnapshot {
  readonly snapshot: LevelSnapshot;
  /** Releases the snapshot. Call it once. Reads in flight continue. */
  readonly close: () => void;
}

/** A snapshot is pinned when this many bytes were written since it was opened. Most readers end sooner. */
const PINNED_AFTER_BYTES = 64 * 1024;

interface Shared {
  readonly snapshot: LevelSnapshot;
  users: number;
  writtenBytes: number;
}

/**
 * Shares one LevelDB snapshot among all readers that start between two writes. This saves time, because there are many
 * such readers, and creating a snapshot costs as much as a read.
 */
export class SharedSnapshots {
  private current: Shared | undefined;
  private readonly inUse = new Set<Shared>();

  constructor(private readonly database: Database) {}

  /** Opens a snapshot that contains all writes so far. */
  open(): OpenSnapshot {
    const shared = (this.current ??= { snapshot: new LevelSnapshot(this.database), users: 0, writtenBytes: 0 });
    if (shared.users++ === 0) this.inUse.add(shared);
    return {
      snapshot: shared.snapshot,
      close: () => {
        if (--shared.users > 0) return;
        if (this.current === shared) this.current = undefined;
        this.inUse.delete(shared);
        shared.snapshot.close();
      },
    };
  }

  /** @returns a function that tells whether one of the snapshots that are open now is still open */
  watch(): () => boolean {
    const open = [...this.inUse];
    this.current = undefined;
    return () => open.some((shared) => this.inUse.has(shared));
  }

  /** Call it after each write, so that the next reader gets a new snapshot. @param bytes the size of the write */
  written(bytes: number): void {
    this.current = undefined;
    for (const shared of this.inUse) if ((shared.writtenBytes += bytes) >= PINNED_AFTER_BYTES) shared.snapshot.pin();
  }
}
