import type { Database, LevelSnapshot } from './level-database';

export interface OpenSnapshot {
  readonly snapshot: LevelSnapshot;
  /** Releases the snapshot. Call it once. Reads in flight continue. */
  readonly close: () => void;
}

/**
 * Shares one snapshot of LevelDB among the readers that begin between two writes.
 * @deprecated Use `LevelEngine.snapshot`. Like every snapshot of classic-level, these must not stay open while LevelDB
 *   compacts later writes: see `level-snapshot`.
 */
export class SharedSnapshots {
  private current: { readonly snapshot: LevelSnapshot; users: number } | undefined;

  constructor(private readonly database: Database) {}

  /** Opens a snapshot that contains all writes so far. */
  open(): OpenSnapshot {
    const shared = (this.current ??= { snapshot: this.database.snapshot(), users: 0 });
    shared.users++;
    const close = (): void => {
      if (--shared.users > 0) return;
      if (this.current === shared) this.current = undefined;
      void shared.snapshot.close();
    };
    return { snapshot: shared.snapshot, close };
  }

  /** Call it after each write, so that the next snapshot is a new one. */
  written(): void {
    this.current = undefined;
  }
}
