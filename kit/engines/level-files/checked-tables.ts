import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The file that lists the verified tables, next to LevelDB's own files. It is only a cache, so losing it is harmless.
 */
const NAME = 'CHECKED';

/**
 * The granularity of file times, in nanoseconds: two changes this close together can get the same modification time.
 */
const CLOSE_NS = 1_000_000_000n;

/**
 * A cache of the tables that were verified at an earlier start.
 * @deprecated Use `checkFiles`, which verifies all tables. This cache misses damage that keeps a file's time.
 */
export class CheckedTables {
  private readonly before: ReadonlySet<string>;
  private readonly now: string[] = [];

  constructor(private readonly directory: string) {
    this.before = new Set(readLines(join(directory, NAME)));
  }

  /** Calls `check`, unless the file is unchanged since it last passed. */
  async check(file: string, check: () => Promise<void>): Promise<void> {
    const stamp = this.stampOf(file);
    if (stamp === undefined || !this.before.has(stamp)) await check();
    if (stamp !== undefined) this.now.push(stamp);
  }

  /** Saves the list. Call it after every table has passed. */
  save(): void {
    try {
      writeFileSync(join(this.directory, NAME), this.now.map((stamp) => `${stamp}\n`).join(''));
    } catch {
      // Ignore the error: without the file, the next start verifies all tables.
    }
  }

  /** A fingerprint of the file's metadata. `undefined` if the file does not exist, or has changed too recently. */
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
