/**
 * Finds writes that change nothing. They are invisible in the data but not free: each batch is replicated through the
 * region's log and synced by every store.
 */
import { equalBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { MemTree } from '#kit/engines/mem-tree';
import { describeRecord } from '#kit/store/describe-record';

/** The writes between two versions of a disk that did not change it, one per line. Empty if there are none. */
export function needlessWrites(before: MemTree, after: MemTree): readonly string[] {
  if (before === after) return [];
  const again: string[] = [];
  let kept = 0;
  for (const cf of DATA_COLUMN_FAMILIES) {
    const cursor = before.cursor(cf);
    for (let entry = cursor.next(); entry !== undefined; entry = cursor.next()) {
      const value = after.shared(cf, entry.key);
      // If no batch has written a value, both versions of the disk hold the same array object for it.
      if (value === before.shared(cf, entry.key)) kept++;
      else if (value !== undefined && equalBytes(value, entry.value))
        again.push(`written again, unchanged: ${describeRecord(cf, entry.key, entry.value)}`);
    }
  }
  const isSame = kept === before.size && kept === after.size;
  return isSame ? ['a batch that only deletes records that do not exist'] : again;
}
