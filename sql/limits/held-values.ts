import { type SqlError, sqlError } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';
import { largeValueBytes } from '#sql/values/memory-size';

import type { MemoryAccount } from './memory-pool';

const MIB = 1024 * 1024;
const BYTES_MAX = 256 * MIB;
/** To compare or encode values needs several times their size, so a statement's values get only a part of a pool. */
const POOL_SHARE = 1 / 4;

/**
 * Counts the large values that the expressions of a statement hold at the same time. Each expression is a **holder** of
 * its latest value, until it computes the next one, or until the operation that uses the value releases it. So the
 * values of a row add up, and so do the operands of a call, but the rows of a table do not.
 */
export class HeldValues {
  private readonly sizes = new Map<object, number>();
  private readonly bytesMax: number;
  private bytes = 0;

  /** @param account counts the values against the limit of the whole process, too */
  constructor(private readonly account?: MemoryAccount) {
    this.bytesMax = Math.min(BYTES_MAX, POOL_SHARE * (account?.pool.bytesMax ?? Infinity));
  }

  get usedBytes(): number {
    return this.bytes;
  }

  /**
   * Replaces the value of a holder.
   * @throws SqlError ER_OUT_OF_SORTMEMORY if the statement or the process has no room for it
   */
  hold(holder: object, value: Value): void {
    this.release(holder);
    const bytes = largeValueBytes(value);
    if (bytes === 0) return;
    if (this.bytes + bytes > this.bytesMax) throw tooManyValues(Math.round(this.bytesMax / MIB));
    this.account?.take(bytes);
    this.bytes += bytes;
    this.sizes.set(holder, bytes);
  }

  release(holder: object): void {
    const bytes = this.bytes === 0 ? undefined : this.sizes.get(holder);
    if (bytes === undefined) return;
    this.account?.adjust(-bytes);
    this.bytes -= bytes;
    this.sizes.delete(holder);
  }

  clear(): void {
    if (this.bytes > 0) for (const holder of this.sizes.keys()) this.release(holder);
  }
}

function tooManyValues(mebibytes: number): SqlError {
  return sqlError(
    'ER_OUT_OF_SORTMEMORY',
    `Out of memory: the statement needs more than ${mebibytes} MiB of values at the same time. Use fewer large values`,
  );
}
