import type { SqlError } from '#kit/sql/errors';

/** The memory that all sessions of a server may use for one purpose. */
export class MemoryPool {
  /** Only `MemoryAccount` changes it. */
  usedBytes = 0;

  /** @param refusal makes the error for a full pool, from its size in MiB */
  constructor(
    readonly bytesMax: number,
    readonly refusal: (mebibytes: number) => SqlError,
  ) {}
}

/** One user's part of a pool. */
export class MemoryAccount {
  private bytes = 0;
  private isClosed = false;

  constructor(readonly pool: MemoryPool) {}

  /** @throws SqlError if the pool has no room. Then nothing is taken */
  take(bytes: number): void {
    const { usedBytes, bytesMax, refusal } = this.pool;
    if (bytes > 0 && usedBytes + bytes > bytesMax) throw refusal(Math.round(bytesMax / 1024 / 1024));
    this.adjust(bytes);
  }

  /** Changes the amount without a check, to give memory back or to undo a change. */
  adjust(bytes: number): void {
    if (this.isClosed) return;
    this.bytes += bytes;
    this.pool.usedBytes += bytes;
  }

  /** Gives all memory back. */
  clear(): void {
    this.adjust(-this.bytes);
  }

  /** Gives all memory back, and counts no more: an interrupted statement can still take some before it ends. */
  close(): void {
    this.clear();
    this.isClosed = true;
  }
}
