import { sqlError } from '#kit/sql/errors';
import type { Row } from '#kit/sql/value';
import type { MemoryAccount } from '#sql/limits/memory-pool';
import { rowBytes } from '#sql/values/memory-size';

/** The memory limit of one statement for sorts, groups and joins, in bytes. */
export const STATEMENT_BYTES_MAX = 256 * 1024 * 1024;

/**
 * Estimates the memory of the rows that a statement holds. A statement over the limit fails, so that the server does
 * not run out of memory.
 */
export class MemoryBudget {
  private left: number;

  /** @param account counts the rows against the limit of the whole server, too */
  constructor(
    private readonly max = STATEMENT_BYTES_MAX,
    private readonly account?: MemoryAccount,
  ) {
    this.left = max;
  }

  get usedBytes(): number {
    return this.max - this.left;
  }

  /** A budget for rows that are dropped before the statement continues. They do not count against this budget. */
  temporary(): MemoryBudget {
    const budget = new MemoryBudget(this.max);
    budget.left = this.left;
    return budget;
  }

  /**
   * Adds the rows to the statement's memory use.
   * @throws SqlError ER_OUT_OF_SORTMEMORY if the limit is exceeded
   */
  take(rows: readonly Row[]): void {
    this.takeBytes(rows.reduce((bytes, row) => bytes + rowBytes(row), 0));
  }

  /** Adds the bytes by which an update makes a row larger. @throws SqlError ER_OUT_OF_SORTMEMORY */
  takeGrowth(old: Row, row: Row): void {
    this.takeBytes(Math.max(0, rowBytes(row) - rowBytes(old)));
  }

  /** @throws SqlError ER_OUT_OF_SORTMEMORY if the limit is exceeded */
  takeBytes(bytes: number): void {
    this.left -= bytes;
    if (this.left >= 0) return this.account?.take(bytes);
    const megabytes = Math.round(this.max / 1024 / 1024);
    throw sqlError(
      'ER_OUT_OF_SORTMEMORY',
      `Out of memory: the statement keeps more than ${megabytes} MiB of rows. Add an index, a condition or a LIMIT`,
    );
  }
}
