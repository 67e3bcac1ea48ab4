import type { SimulatedDisk } from '#harness/simulation/disk/disk';
import type { KeyValue } from '#kit/engine';

/** The entries of a column family on a disk, in key order. */
export function entriesIn({ tree }: Pick<SimulatedDisk, 'tree'>, cf: string): readonly KeyValue[] {
  const entries: KeyValue[] = [];
  const cursor = tree.cursor(cf);
  for (let entry = cursor.next(); entry !== undefined; entry = cursor.next()) entries.push(entry);
  return entries;
}
