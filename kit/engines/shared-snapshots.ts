import type { Database, LevelSnapshot } from './level-database';

export interface OpenSnapshot {
  readonly snapshot: LevelSnapshot;
  /** Releases the snapshot. Call it once. Reads in flight continue. */
  readonly close: () => void;
}

/**
 * Shares one LevelDB snapshot among all readers that start between two writes. This saves time, because there are many
 * such readers, and creating a snapshot costs as much as a read.
 */
export class SharedSnapshots {
  private current: { readonly snapshot: LevelSnapshot; users: number } | undefined;
  private readonly inUse = new Set<LevelSnapshot>();

  constructor(private readonly database: Database) {}

  /** Opens a snapshot that contains all writes so far. */
  open(): OpenSnapshot {
    const shared = (this.current ??= { snapshot: this.database.snapshot(), users: 0 });
    if (shared.users++ === 0) this.inUse.add(shared.snapshot);
    return {
      snapshot: shared.snapshot,
      close: () => {
        if (--shared.users > 0) return;
        if (this.current === shared) this.current = undefined;
        this.inUse.delete(shared.snapshot);
        void shared.snapshot.close();
      },
    };
  }

  /** @returns a function that tells whether one of the snapshots that are open now is still open */
  watch(): () => boolean {
    const open = [...this.inUse];
    this.current = undefined;
    return () => open.some((snapshot) => this.inUse.has(snapshot));
  }

  /** Call it after each write, so that the next reader gets a new snapshot. */
  written(): void {
    this.current = undefined;
  }
}
