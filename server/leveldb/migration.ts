/**
 * Migrates a database of format 1 or 2 to format 3: it writes each value again with a checksum, in key order.
 *
 * A value that is migrated twice would be wrong, and yet have a valid checksum. So each batch also writes the **format
 * record**, which says how far the migration has come. LevelDB applies a batch whole or not at all, so the record is
 * true after a kill, a power failure or a failed write. The file `FORMAT` only keeps earlier releases out.
 */
import { CheckedScan } from './checked-scan';
import { DATA_FORMAT, formatProblem } from './data-format';
import type { CompactionGuard } from './files/compaction-guard';
import { Damage } from './files/file-reader';
import { recordFormat } from './files/format-file';
import { type Database, entriesBytes, type LevelEntry, UNCACHED } from './level-database';
import type { Integrity } from './level-integrity';
import type { LevelWriter } from './level-writer';
import { hasValidChecksum } from './value-checksum';

/**
 * The key of the format record. No column family has the prefix 0. The value is the format in one byte, followed during
 * a migration by the key from which on the values have no checksum yet.
 */
export const FORMAT_KEY = Uint8Array.of(0, 1);

/** The range of the keys of all column families. */
const FIRST_KEY = Uint8Array.of(1);
const END_KEY = Uint8Array.of(0xff);

/** A batch ends with the fetch that brings it to this size. Only one batch is in memory at a time. */
const BATCH_BYTES = 1024 * 1024;
const FETCH_ENTRIES = 1_000;

/** The minimum time between two lines about the progress. */
const REPORT_MS = 5_000;

/** An open database whose files have been checked, and that nobody else uses yet. */
export interface MigrationOptions {
  readonly database: Database;
  readonly writer: LevelWriter;
  readonly guard: CompactionGuard;
  readonly integrity: Integrity;
  /** Prints a line for the user. */
  readonly log?: ((line: string) => void) | undefined;
}

interface Batch {
  readonly entries: readonly LevelEntry[];
  /** The key at which the next batch begins; `undefined` after the last batch. */
  readonly next: Uint8Array | undefined;
}

/**
 * Brings a database to the present format, or continues an interrupted migration. A new database only gets its record.
 * @throws TypeKVError `DiskError`; Damage; Error of LevelDB or the file system
 */
export async function migrate(options: MigrationOptions): Promise<void> {
  const { database, writer, guard, integrity, log } = options;
  const start = firstUnmigratedKey(options);
  recordFormat(database.location);
  if (start === undefined) return;

  // The scan needs no snapshot, because all writes are behind it. So compactions can free the space of replaced values,
  // and LevelDB has no open snapshot during a write: see `LevelSnapshot`.
  const scan = new CheckedScan(database, { gte: start, lt: END_KEY, reverse: false });
  let batch = await readBatch(scan);
  if (batch.entries.length === 0) return writer.putEntries([formatRecord(undefined)]);
  requireUnmigrated(batch);

  const report = await progressReporter(options);
  for (;;) {
    // A table can be damaged after the check at the start. The guard must hold it before a compaction removes it.
    await guard.check();
    integrity.require();
    await writer.putEntries([...batch.entries, formatRecord(batch.next)]);
    if (batch.next === undefined) break;
    await report(batch.next);
    batch = await readBatch(scan);
  }

  // Bytes from a damaged table would have a valid checksum now, so nobody may read before all tables are verified.
  await guard.checkAll();
  integrity.require();
  log?.(`Migrated ${database.location} to data format ${DATA_FORMAT}.`);
}

/** Reads the format record. @returns `undefined` if the migration is complete */
function firstUnmigratedKey({ database, integrity }: MigrationOptions): Uint8Array | undefined {
  const stored = database.getSync(FORMAT_KEY, UNCACHED);
  if (stored === undefined) return FIRST_KEY;
  const record = integrity.verifiedValue(FORMAT_KEY, stored);
  const problem = formatProblem(record[0]!);
  if (problem !== undefined) throw new Error(problem);
  return record.length > 1 ? record.subarray(1) : undefined;
}

function formatRecord(next: Uint8Array | undefined): LevelEntry {
  return [FORMAT_KEY, Buffer.concat([Uint8Array.of(DATA_FORMAT), next ?? new Uint8Array()])];
}

/**
 * Damage can hide the format record, or bring back an older one. The values reveal that, because a value of an earlier
 * format ends in a valid checksum only by a chance of 1 in 2^32.
 */
function requireUnmigrated({ entries }: Batch): void {
  const migrated = entries.filter(([key, stored]) => hasValidChecksum(key, stored));
  if (migrated.length > entries.length / 2)
    throw new Damage('its format record is missing or outdated: the values have checksums already');
}

async function readBatch(scan: CheckedScan): Promise<Batch> {
  const entries: LevelEntry[] = [];
  for (let bytes = 0; bytes < BATCH_BYTES && scan.rest !== undefined;) {
    const fetched = await scan.fetch(FETCH_ENTRIES);
    entries.push(...fetched);
    bytes += entriesBytes(fetched);
  }
  return { entries, next: scan.rest?.gte };
}

/** @returns a function that reports that the migration has reached a key. It compares the sizes on disk */
async function progressReporter({ database, log }: MigrationOptions): Promise<(key: Uint8Array) => Promise<void>> {
  const totalBytes = Math.max(1, await database.approximateSize(FIRST_KEY, END_KEY));
  let reportedAtMs = -Infinity;
  return async (key) => {
    if (performance.now() - reportedAtMs < REPORT_MS) return;
    reportedAtMs = performance.now();
    const restBytes = Math.min(totalBytes, await database.approximateSize(key, END_KEY));
    const percent = Math.floor(100 * (1 - restBytes / totalBytes));
    log?.(`Migrating ${database.location} to data format ${DATA_FORMAT}: ${percent} %`);
  };
}
