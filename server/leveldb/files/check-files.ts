import { existsSync, readdirSync, truncateSync } from 'node:fs';
import { join } from 'node:path';

import { checkDeletedTables } from './compaction-guard';
import { checkRecordedDamage } from './damaged-file';
import { checkTableFile, currentManifest, fileName, MissingFile, readDatabaseFile, tableName } from './database-files';
import { Damage, uint32LittleEndian } from './file-reader';
import { readLog, type UnreadableRest } from './log-file';
import type { Manifest } from './manifest';
import { readSyncedLog } from './synced-file';

/**
 * Verifies every byte that LevelDB would use, before LevelDB opens the database. This is needed because LevelDB, as
 * classic-level opens it, silently skips damaged log records, and returns the bytes of damaged tables. Every start
 * reads all tables, because a failing disk changes neither the size nor the time of a file.
 *
 * If all files pass, it truncates those in which a power failure has left zeros. LevelDB would apply the records after
 * such a hole in a log, and would refuse such a manifest.
 *
 * @param synced the sequence number of the last write that must exist, if it is known
 * @returns the sequence number of the last write that exists; 0 if there is no database
 * @throws Damage that names the file
 */
export async function checkFiles(directory: string, synced: number | undefined): Promise<number> {
  return new FilesCheck(directory, synced).run();
}

class FilesCheck {
  /**
   * The first file that seems to end in an interrupted write. If writes turn out to be missing, this file is reported
   * as the cause.
   */
  private suspicion: string | undefined;
  /** The files with zeros in place of unsynced writes, and the lengths of their readable parts. */
  private readonly holes = new Map<string, number>();

  constructor(
    private readonly directory: string,
    private readonly synced: number | undefined,
  ) {}

  async run(): Promise<number> {
    try {
      checkRecordedDamage(this.directory);
      const manifest = await currentManifest(this.directory);
      if (manifest !== undefined) this.suspect(manifest.name, manifest.rest, false);
      if (manifest !== undefined) await this.checkTables(manifest);
      const lastSequence = manifest?.lastSequence ?? 0;
      // The manifest also counts writes that are only in a log, so its number is used only if the logs have no writes.
      const last = (manifest && (await this.lastLoggedWrite(manifest))) ?? lastSequence;
      if (last < (this.synced ?? 0)) throw new Damage(`${this.synced! - last} of ${this.synced} writes are missing`);
      for (const [name, length] of this.holes) truncateSync(join(this.directory, name), length);
      return Math.max(last, lastSequence);
    } catch (error) {
      throw error instanceof Damage && this.suspicion !== undefined ? new Damage(this.suspicion) : error;
    }
  }

  private async checkTables({ tables, replacedTables }: Manifest): Promise<void> {
    for (const [number, length] of tables) await checkTableFile(this.directory, number, length);
    // A compaction may have copied damage from a table that `CompactionGuard` had not verified yet.
    await checkDeletedTables(this.directory);
    for (const [number, length] of replacedTables)
      if (existsSync(join(this.directory, tableName(this.directory, number))))
        await checkTableFile(this.directory, number, length);
  }

  /** Checks that no write is missing, and returns the sequence number of the last one in the logs. */
  private async lastLoggedWrite({ logNumber, lastSequence }: Manifest): Promise<number | undefined> {
    const numbers = readdirSync(this.directory).flatMap((name) => /^(\d+)\.log$/.exec(name)?.[1] ?? []);
    const inUse = numbers.map(Number).filter((number) => number >= logNumber);
    const syncedLog = readSyncedLog(this.directory);
    const missing = [logNumber, syncedLog].find(
      (number) => number > 0 && number >= logNumber && !inUse.includes(number),
    );
    if (missing !== undefined) throw new MissingFile(`${fileName(missing, 'log')} is missing`);
    let last: number | undefined;
    for (const number of inUse.sort((left, right) => left - right)) {
      const name = fileName(number, 'log');
      const { records, rest } = await readDatabaseFile(this.directory, name, readLog);
      for (const { first, count } of records.map(writesIn)) {
        // The first log file may begin with writes that LevelDB has already moved into its table files.
        const isNext = last === undefined ? first <= lastSequence + 1 : first === last + 1;
        if (!isNext) throw new Damage(`${name} is damaged: the writes before number ${first} are missing`);
        last = first + count - 1;
      }
      // The first record of a log is always synced before the second one is written.
      this.suspect(name, rest, records.length > 0);
      // Sequence numbers do not reveal a log that has lost all of its writes, because they could be in a table. But the
      // engine leaves a log only after a synced write, so each log up to that of the last synced write has a record.
      if (records.length === 0 && number <= syncedLog) throw new Damage(`${name} is damaged: its writes are missing`);
    }
    return last;
  }

  /**
   * Handles the unreadable end of a file. An interrupted write is not damage, because it was never acknowledged.
   * @param mayBeReordered whether this end can consist of several unsynced records
   */
  private suspect(name: string, rest: UnreadableRest | undefined, mayBeReordered: boolean): void {
    if (rest === undefined) return;
    const damage = `${name} is damaged: ${rest.reason}`;
    // Tolerate what looks like a power failure only if the number of the last synced write is known. Without that
    // number, we cannot rule out that the unreadable write had been synced and acknowledged.
    const isPowerFailure = rest.interruptedBy === 'power' || (rest.interruptedBy === 'reordering' && mayBeReordered);
    if (rest.interruptedBy !== 'process' && !(isPowerFailure && this.synced !== undefined)) throw new Damage(damage);
    this.suspicion ??= damage;
    // A file that is only cut off must stay as it is, because another process may be writing it.
    if (!rest.isCutOff) this.holes.set(name, rest.start);
  }
}

/**
 * The sequence numbers of the writes in a log record. The record begins with the first number (8 bytes) and the count
 * (4 bytes).
 */
function writesIn(record: Uint8Array): { readonly first: number; readonly count: number } {
  if (record.length < 12) throw new Damage('a record of a log is too short');
  return {
    first: uint32LittleEndian(record, 0) + 2 ** 32 * uint32LittleEndian(record, 4),
    count: uint32LittleEndian(record, 8),
  };
}
