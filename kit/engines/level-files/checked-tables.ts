import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The file beside LevelDB's own with the tables that were checked. It costs nothing to lose it. */
const NAME = 'CHECKED';

/** A file system can give the same time to two changes that are this close together, in nanoseconds. */
const CLOSE_NS = 1_000_000_000n;

/**
 * Tables that were checked at an earlier start. LevelDB never changes a table. So only new ones, and those that
 * somebody has changed since, are checked again before a start; `patrolTables` checks all of them while the database is
 * open.
 */
export class CheckedTables {
  private readonly before: ReadonlySet<string>;
  private readonly now: string[] = [];

  constructor(private readonly directory: string) {
    this.before = new Set(readLines(join(directory, NAME)));
  }

  /** Calls `check` unless the file is as it was when it passed the last time. */
  async check(file: string, check: () => Promise<void>): Promise<void> {
    const stamp = this.stampOf(file);
    if (stamp === undefined || !this.before.has(stamp)) await check();
    if (stamp !== undefined) this.now.push(stamp);
  }

  /** Every table has passed. */
  save(): void {
    try {
      writeFileSync(join(this.directory, NAME), this.now.map((stamp) => `${stamp}\n`).join(''));
    } catch {
      // The next start checks all tables.
    }
  }

  /** `undefined` if the file does not exist, or has changed just now. */
  private stampOf(file: string): string | undefined {
    const status = statSync(join(this.directory, file), { bigint: true, throwIfNoEntry: false });
    if (status === undefined || BigInt(Date.now()) * 1_000_000n - status.ctimeNs < CLOSE_NS) return undefined;
    return `${file} ${status.size} ${status.ino} ${status.ctimeNs}`;
  }
}

function readLines(path: string): string[] {
  try {
    return readFileSync(path, 'latin1').split('\n');
  } catch {
    return [];
  }
}
