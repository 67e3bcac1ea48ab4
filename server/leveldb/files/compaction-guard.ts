/**
 * A compaction does not verify the tables that it reads, and gives their bytes new checksums. Then it deletes these
 * tables, and with them the only evidence of damage. We cannot verify them first, because LevelDB starts compactions
 * without notice. So we verify them afterwards: the guard **holds** each table with a hard link, which takes no space
 * and outlasts LevelDB's name of the file. If the process ends before the check, `checkFiles` finds the links.
 *
 * If a link cannot be made, as on exFAT and some network drives, an open iterator holds the tables instead. That costs
 * space: LevelDB deletes such tables only after its next compaction, which never comes in an idle database.
 */
import { existsSync, linkSync, readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';

import { makeFolder } from '#server/system/make-folder';

import type { Database } from '../level-database';
import { LevelSnapshot } from '../level-snapshot';
import { checkTableFile, MissingFile, readDatabaseFile, tableName } from './database-files';
import { Damage } from './file-reader';
import { syncDirectory } from './sync-directory';
import { checkTable } from './table-file';

/** A table that LevelDB writes and compacts again between two checks is never verified. */
const INTERVAL_MS = 1_000;

/** The subfolder with the links. LevelDB ignores it. */
const HELD_TABLES = 'held-tables';

/** Tables without a link, and the pinned snapshot whose iterators keep LevelDB from deleting them. */
interface UnlinkedTables {
  readonly tables: ReadonlyMap<number, number>;
  readonly snapshot: LevelSnapshot;
}

/** Keeps the tables that compactions have replaced until they are verified. */
export class CompactionGuard {
  private readonly folder: string;
  /** The size in bytes of each table with a link, by its number. */
  private readonly linked = new Map<number, number>();
  private unlinked: UnlinkedTables | undefined;
  private timer: NodeJS.Timeout | undefined;
  private checks = Promise.resolve();

  /** @param found called if a table is damaged. That table is never released */
  constructor(
    private readonly database: Database,
    private readonly found: (damage: Damage) => void,
  ) {
    this.folder = join(database.location, HELD_TABLES);
  }

  /** Removes the links that an earlier process has left, so `checkFiles` must have passed. It never fails. */
  async start(): Promise<void> {
    await this.inTurn(() => rm(this.folder, { recursive: true, force: true }));
    await this.check();
    this.schedule();
  }

  /** Holds the current tables, then verifies and releases the replaced ones. It never fails. */
  check(): Promise<void> {
    return this.inTurn(() => this.checkReplaced());
  }

  /**
   * Verifies the current tables, too.
   * @throws Damage; Error of the file system, if a table cannot be read for another reason
   */
  checkAll(): Promise<void> {
    const checking = this.checks.then(async () => {
      await this.checkReplaced();
      for (const [number, length] of currentTables(this.database))
        await checkTableFile(this.database.location, number, length).catch(unlessMissing);
      // This verifies the tables that were missing because a compaction has replaced them meanwhile.
      await this.checkReplaced();
    });
    return this.inTurn(() => checking).then(() => checking);
  }

  /** Makes a last check. The tables stay held, because a compaction can still end while the database closes. */
  stop(): Promise<void> {
    clearTimeout(this.timer);
    this.timer = undefined;
    return this.check();
  }

  /** Releases all tables, unless a replaced one is damaged. Call it after the database has closed. It never fails. */
  release(): Promise<void> {
    return this.inTurn(async () => {
      await checkDeletedTables(this.database.location);
      await rm(this.folder, { recursive: true, force: true });
    });
  }

  private inTurn(check: () => Promise<void>): Promise<void> {
    this.checks = this.checks.then(check).catch((error: unknown) => {
      // After another error, such as too many open files, the next check or the next start tries again.
      if (error instanceof Damage) this.found(error);
    });
    return this.checks;
  }

  private schedule(): void {
    const run = async (): Promise<void> => {
      await this.check();
      if (this.timer !== undefined) this.schedule();
    };
    this.timer = setTimeout(() => void run(), INTERVAL_MS).unref();
  }

  private async checkReplaced(): Promise<void> {
    const current = currentTables(this.database);
    const hasNewLinks = this.link(current);
    await this.checkUnlinked(current);
    for (const [number, length] of this.linked) {
      if (current.has(number)) continue;
      await checkTableFile(this.folder, number, length).catch(unlessMissing);
      await rm(join(this.folder, tableName(this.folder, number)), { force: true });
      this.linked.delete(number);
    }
    if (hasNewLinks) await syncDirectory(this.folder);
  }

  /** Holds the current tables that have no link, then verifies and releases the replaced ones. */
  private async checkUnlinked(current: ReadonlyMap<number, number>): Promise<void> {
    const tables = new Map([...current].filter(([number]) => !this.linked.has(number)));
    const next = tables.size > 0 ? { tables, snapshot: new LevelSnapshot(this.database) } : undefined;
    next?.snapshot.pin();
    let released: UnlinkedTables | undefined = next;
    try {
      for (const [number, length] of this.unlinked?.tables ?? [])
        if (!current.has(number)) await checkTableFile(this.database.location, number, length).catch(unlessMissing);
      released = this.unlinked;
      this.unlinked = next;
    } finally {
      released?.snapshot.close();
    }
  }

  /** @returns whether it has made a link */
  private link(tables: ReadonlyMap<number, number>): boolean {
    const { location } = this.database;
    const countBefore = this.linked.size;
    for (const [number, length] of tables) {
      if (this.linked.has(number)) continue;
      const name = tableName(location, number);
      try {
        makeFolder(this.folder);
        linkSync(join(location, name), join(this.folder, name));
        this.linked.set(number, length);
      } catch (error) {
        // A missing table has just been compacted. Otherwise the disk is full, or has no hard links.
        if ((error as NodeJS.ErrnoException).code !== 'ENOENT') break;
      }
    }
    return this.linked.size > countBefore;
  }
}

/** Verifies the tables that LevelDB has deleted, and that a guard still holds. @throws Damage */
export async function checkDeletedTables(directory: string): Promise<void> {
  const folder = join(directory, HELD_TABLES);
  for (const name of existsSync(folder) ? readdirSync(folder) : [])
    if (/^\d+\.(?:ldb|sst)$/.test(name) && !existsSync(join(directory, name)))
      await readDatabaseFile(folder, name, checkTable);
}

/** A table that somebody else has deleted can never be verified, so it must not block the later checks. */
function unlessMissing(error: unknown): void {
  if (!(error instanceof MissingFile)) throw error;
}

/** The tables that an open database uses now: the size in bytes of each, by its number. */
export function currentTables(database: Database): Map<number, number> {
  // The lines look like ` 17:123['a' .. 'd']` (`Version::DebugString`). Line ends in keys are escaped.
  const lines = [...database.getProperty('leveldb.sstables').matchAll(/^ (\d+):(\d+)\[/gm)];
  return new Map(lines.map(([, number, length]) => [Number(number), Number(length)]));
}
