import type { WriteBatch } from '#kit/engine';
import { CheckedEngine } from '#kit/engines/checked-engine';
import type { BackendView, EngineBackend } from '#kit/engines/engine-backend';
import type { TypeKVError } from '#kit/errors';

import { LevelCompactor } from './files/level-compactor';
import type { Database } from './level-database';
import { isLocked, lacksLocks, levelError } from './level-error';
import { checkFiles } from './files/check-files';
import { CompactionGuard, currentTables } from './files/compaction-guard';
import { currentManifest, restoreFirstManifest } from './files/database-files';
import type { Damage } from './files/file-reader';
import { checkFormat } from './files/format-file';
import { MEMTABLE_BYTES } from './files/level-log';
import type { TableRange } from './files/manifest';
import { openDatabase } from './files/open-database';
import { findRewrites } from './files/split-keys';
import { syncDirectory, syncParents } from './files/sync-directory';
import { readSynced, SyncedFile } from './files/synced-file';
import { patrolTables } from './files/table-patrol';
import { Integrity } from './level-integrity';
import { LevelView } from './level-view';
import { LevelWriter, type SyncEvents } from './level-writer';
import { migrate } from './migration';
import { makePrivateFolder } from '../system/private-files';

export interface LevelEngineOptions {
  /** The directory of the database. Created with its parents if it does not exist. Only one engine can have it open. */
  readonly directory: string;
  /** Called after each write that was synced to disk. Several batches can share one such write. */
  readonly synced?: () => void;
  /** Called before each write that is synced. Only one such write runs at a time. */
  readonly syncs?: () => void;
  /**
   * Write-behind: whether an unsynced write completes before it has reached LevelDB. Readers see it all the same. It is
   * lost if the process is killed in the next few milliseconds; without this option, only if the machine fails. Default
   * false.
   */
  readonly writesBehind?: boolean;
  /**
   * Makes the engine give the space of deleted data back, in the background. It begins when deletes have paused for
   * this many milliseconds, or have added up to 64 MiB. Default: only LevelDB's own compactions free space.
   */
  readonly compactsAfterMs?: number;
  /** Prints the progress if `open` has to migrate the data of an earlier release. */
  readonly log?: (line: string) => void;
  /** Called once if the open engine finds damage. All later reads and writes fail with this error. */
  readonly damaged?: (error: TypeKVError) => void;
}

/**
 * LevelDB maps each open table into memory, where it counts as memory of the process. This is the lowest limit that
 * LevelDB accepts: 64 tables, most of them of 2 MB.
 */
const OPEN_FILES_MAX = 74;

/**
 * An engine on disk, with LevelDB. `open` fails with `DiskError` if the directory cannot be used, and may be called
 * again. It checks all files, and fails if one of them is damaged: the message names the file. Then it migrates data of
 * an earlier format. Each read verifies the checksum of its value. After a failed write, every later write is refused.
 *
 * After a power failure, the engine opens with a prefix of its batches that includes all synced ones: see `LevelLog`. A
 * crash of the process alone loses nothing, unless the engine writes behind.
 */
export class LevelEngine extends CheckedEngine {
  constructor(options: LevelEngineOptions) {
    super(new LevelBackend(options));
  }
}

class LevelBackend implements EngineBackend {
  readonly #directory: string;
  readonly #integrity: Integrity;
  readonly #events: SyncEvents;
  readonly #writesBehind: boolean;
  readonly #compactsAfterMs: number | undefined;
  readonly #log: LevelEngineOptions['log'];
  #isOpen = false;
  #compactor: LevelCompactor | undefined;
  #database: Database | undefined;
  #guard: CompactionGuard | undefined;
  #writer: LevelWriter | undefined;
  #synced: SyncedFile | undefined;
  #patrol = new AbortController();

  constructor({ directory, writesBehind = false, compactsAfterMs, log, damaged, ...events }: LevelEngineOptions) {
    this.#directory = directory;
    this.#integrity = new Integrity(directory, (error) => {
      if (this.#isOpen) damaged?.(error);
    });
    this.#log = log;
    this.#events = events;
    this.#writesBehind = writesBehind;
    this.#compactsAfterMs = compactsAfterMs;
  }

  async open(): Promise<void> {
    try {
      makePrivateFolder(this.#directory);
      checkFormat(this.#directory);
      restoreFirstManifest(this.#directory);
      const { last, tables } = await checkedFiles(this.#directory);
      const database = await openDatabase(this.#directory, {
        keyEncoding: 'view',
        valueEncoding: 'view',
        maxOpenFiles: OPEN_FILES_MAX,
        writeBufferSize: MEMTABLE_BYTES,
      });
      this.#database = database;
      const found = (damage: Damage): void => void this.#integrity.found(damage);
      const guard = new CompactionGuard(database, found);
      this.#guard = guard;
      await guard.start();
      const rewrites = await findRewrites(database, tables);
      this.#synced = new SyncedFile(this.#directory);
      await this.#makeDurable(this.#synced, last);
      this.#writer = new LevelWriter(database, this.#synced, last, this.#events);
      if (rewrites.length > 0) await this.#writer.rewrite(rewrites);
      await migrate({ database, writer: this.#writer, guard, integrity: this.#integrity, log: this.#log });
      if (this.#compactsAfterMs !== undefined)
        this.#compactor = new LevelCompactor(database, this.#writer, this.#compactsAfterMs, () => guard.check());
      this.#patrol = new AbortController();
      void patrolTables(this.#directory, this.#patrol.signal, found, () => currentTables(database));
      this.#isOpen = true;
    } catch (error) {
      await this.close();
      throw levelError(`cannot open the database in ${this.#directory}`, error);
    }
  }

  /** LevelDB has moved its old logs into synced tables, but it does not sync the entry that names its new manifest. */
  async #makeDurable(synced: SyncedFile, last: number): Promise<void> {
    await syncDirectory(this.#directory);
    if (last === 0) await syncParents(this.#directory);
    synced.record(last);
    await synced.sync();
  }

  async write(batch: WriteBatch, sync: boolean): Promise<void> {
    this.#integrity.require();
    this.#compactor?.count(batch);
    await (this.#writesBehind && !sync ? this.#writer!.writeBehind(batch) : this.#writer!.write(batch, sync));
  }

  view(): BackendView {
    return new LevelView(this.#writer!.snapshot(), this.#integrity);
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    this.#patrol.abort();
    try {
      await this.#compactor?.stop();
      await this.#writer?.drain();
      await this.#guard?.stop();
      await this.#database?.close();
      await this.#guard?.release();
      this.#synced?.close();
      this.#database = this.#synced = this.#compactor = this.#guard = undefined;
    } catch (error) {
      throw levelError('cannot close', error);
    }
  }
}

/**
 * Verifies all files in a directory, and returns the sequence number of the last write, and the tables.
 * @throws Damage, LevelError
 */
async function checkedFiles(directory: string): Promise<{ last: number; tables: TableRange[] }> {
  try {
    const last = await checkFiles(directory, readSynced(directory));
    return { last, tables: [...((await currentManifest(directory))?.ranges.values() ?? [])] };
  } catch (error) {
    // The files look inconsistent while another process writes them. Probe for such a process: with these options,
    // LevelDB reports its lock and changes nothing.
    const probe = openDatabase(directory, { errorIfExists: true, createIfMissing: false });
    const refusal: unknown = await probe.catch((reason: unknown) => reason);
    throw isLocked(refusal) || lacksLocks(refusal) ? refusal : error;
  }
}
