/**
 * A compaction does not verify the tables that it reads, and gives their bytes new checksums. Then it deletes these
 * tables, and with them the only evidence of damage. We cannot verify them first, because LevelDB starts compactions
 * without notice. So we verify them afterwards: LevelDB deletes no table that an iterator can still read, and the guard
 * keeps such an iterator open. If the process ends before the check, `checkFiles` finds the tables at the next start.
 */
import type { Database } from '#kit/engines/level-database';
import { LevelSnapshot } from '#kit/engines/level-snapshot';

import { checkTableFile, MissingFile } from './database-files';
import { Damage } from './file-reader';

/** A table that LevelDB writes and compacts again between two checks is never verified. */
const INTERVAL_MS = 1_000;

/** Tables that LevelDB cannot delete. */
interface HeldTables {
  /** The list of the tables, as LevelDB has reported it. */
  readonly description: string;
  /** The size in bytes of each table, by its number. */
  readonly tables: ReadonlyMap<number, number>;
  readonly release: () => void;
}

/** Keeps the tables that compactions have replaced until they are verified. */
export class CompactionGuard {
  private held: HeldTables;
  private timer: NodeJS.Timeout | undefined;
  private checks = Promise.resolve();

  /** @param found called if a table is damaged. That table is never released */
  constructor(
    private readonly database: Database,
    private readonly found: (damage: Damage) => void,
  ) {
    this.held = holdTables(database);
    this.schedule();
  }

  /** Holds the current tables, then verifies and releases the replaced ones. It never fails. */
  check(): Promise<void> {
    this.checks = this.checks
      .then(() => this.checkReplaced())
      .catch((error: unknown) => {
        // After another error, such as too many open files, the next check tries again.
        if (error instanceof Damage) this.found(error);
      });
    return this.checks;
  }

  /** Makes a last check. The tables stay held until the database closes its iterators. */
  stop(): Promise<void> {
    clearTimeout(this.timer);
    this.timer = undefined;
    return this.check();
  }

  private schedule(): void {
    const run = async (): Promise<void> => {
      await this.check();
      if (this.timer !== undefined) this.schedule();
    };
    this.timer = setTimeout(() => void run(), INTERVAL_MS).unref();
  }

  private async checkReplaced(): Promise<void> {
    if (describeTables(this.database) === this.held.description) return;
    const current = holdTables(this.database);
    try {
      for (const [number, length] of this.held.tables)
        if (!current.tables.has(number))
          await checkTableFile(this.database.location, number, length).catch(unlessMissing);
    } catch (error) {
      current.release();
      throw error;
    }
    this.held.release();
    this.held = current;
  }
}

/** A table that somebody else has deleted can never be verified, so it must not block the later checks. */
function unlessMissing(error: unknown): void {
  if (!(error instanceof MissingFile)) throw error;
}

function holdTables(database: Database): HeldTables {
  for (;;) {
    const description = describeTables(database);
    const tables = tablesIn(description);
    if (tables.size === 0) return { description, tables, release: () => undefined };
    const snapshot = new LevelSnapshot(database);
    snapshot.pin();
    // Try again if a compaction has ended meanwhile, because the iterators may then hold other tables.
    if (describeTables(database) === description) return { description, tables, release: () => snapshot.close() };
    snapshot.close();
  }
}

/** The tables that an open database uses now: the size in bytes of each, by its number. */
export function currentTables(database: Database): Map<number, number> {
  return tablesIn(describeTables(database));
}

function describeTables(database: Database): string {
  return database.getProperty('leveldb.sstables');
}

/** Parses lines such as ` 17:123['a' .. 'd']` (`Version::DebugString`). Line ends in keys are escaped. */
function tablesIn(description: string): Map<number, number> {
  const lines = [...description.matchAll(/^ (\d+):(\d+)\[/gm)];
  return new Map(lines.map(([, number, length]) => [Number(number), Number(length)]));
}
