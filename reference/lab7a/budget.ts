/** How the engine divides its memory. All sizes are in bytes. */
export interface Budget {
  /**
   * The size at which a memtable is flushed. There are two: one takes writes while the other is
   * flushed.
   */
  readonly memtableBytes: number;
  /** The capacity of the block cache. */
  readonly cacheBytes: number;
  /** The size at which a block of a table ends. A get reads one block. */
  readonly blockBytes: number;
  /** How much a scan or a compaction reads from one table at once. It reads at least one block. */
  readonly readAheadBytes: number;
  /** How much of a new table is written at once. */
  readonly writeBufferBytes: number;
}

/**
 * Gives half of the memory to the memtables, a quarter to the cache, and the rest to the buffers of
 * flushes and compactions.
 */
export function divideMemory(memoryBytes: number): Budget {
  const share = (divisor: number, min: number, max: number): number =>
    Math.min(max, Math.max(min, Math.floor(memoryBytes / divisor)));
  return {
    memtableBytes: memoryBytes / 4,
    cacheBytes: memoryBytes / 4,
    blockBytes: share(32, 128, 4096),
    readAheadBytes: share(64, 0, 256 * 1024),
    writeBufferBytes: share(16, 512, 256 * 1024),
  };
}
