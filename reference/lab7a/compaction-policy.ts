/**
 * Size-tiered compaction, like the universal compaction of RocksDB: it merges tables of similar age
 * and size.
 */
import type { TableInfo } from './table-format';

const MERGE_WIDTH_MIN = 3;
/**
 * All tables are merged when the newer ones reach this fraction of the oldest. It bounds the space
 * of old values.
 */
const GARBAGE_RATIO_MAX = 0.5;

/**
 * How many of the newest tables to merge into one; 0 if there is nothing to do.
 * @param tables the newest first
 */
export function countTablesToMerge(tables: readonly TableInfo[]): number {
  if (hasMuchGarbage(tables)) return tables.length;
  // A table joins only if the newer ones together are as large. So each merge at least doubles its
  // size, and an entry is rewritten a logarithmic number of times.
  let [count, newerBytes] = [0, 0];
  for (const [position, { size }] of tables.entries()) {
    if (size <= newerBytes) count = position + 1;
    newerBytes += size;
  }
  return count >= MERGE_WIDTH_MIN ? count : 0;
}

function hasMuchGarbage(tables: readonly TableInfo[]): boolean {
  if (tables.length < 2) return false;
  const oldest = tables.at(-1)!;
  // A tombstone is small, but it frees a whole entry.
  const entryBytes = oldest.size / Math.max(1, oldest.entries);
  const replacedBytes = tables
    .slice(0, -1)
    .reduce((sum, { size, tombstones }) => sum + size + tombstones * entryBytes, 0);
  return replacedBytes >= GARBAGE_RATIO_MAX * oldest.size;
}
