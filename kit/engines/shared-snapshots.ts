import type { Database, LevelSnapshot } from './level-database';

export interface OpenSnapshot {
  readonly snapshot: LevelSnapshot;
  /** Called once. Reads in flight continue. */
  readonly close: () => void;
}

/**
 * A snapshot of LevelDB for all who need the same one. Many reads begin between two writes, and each snapshot costs as
 * much as a read.
 */
export class SharedSnapshots {
  private current: { readonly snapshot: LevelSnapshot; users: number } | undefined;

  constructor(private readonly database: Database) {}

  /** A snapshot with everything that is written. */
  open(): OpenSnapshot {
    const shared = (this.current ??= { snapshot: this.database.snapshot(), users: 0 });
    shared.users++;
    return {
      snapshot: shared.snapshot,
      close: () => {
        if (--shared.users > 0) return;
        if (this.current === shared) this.current = undefined;
        void shared.snapshot.close();
      },
    };
  }

  /** Something was written: the next snapshot is a new one. */
  written(): void {
    this.current = undefined;
  }
}
