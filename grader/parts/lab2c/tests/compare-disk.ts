import { readData } from '#grader/parts/scenarios/store/read-disk';
import { equalValues } from '#harness/checkers/difference';
import { printValue } from '#harness/scenario/check';
import type { MemTree } from '#kit/engines/mem-tree';
import { printEnds } from '#kit/print-ends';

import { RECORD_ITEMS, readRecords } from './peer-records';

/** The result of comparing a disk with two others. Items are texts: `default/"c" = "old"`, `the applied index = 9`. */
export interface DiskComparison {
  /** Items that differ between the two disks and have the value of the first. */
  readonly old: readonly string[];
  /** Items that differ between the two disks and have the value of the second. */
  readonly new: readonly string[];
  /** Items that have the value of neither disk. */
  readonly neither: readonly string[];
}

/** Compares all data and the records of region 1 with those of two other disks. */
export function compareDisk(disk: MemTree, before: MemTree, after: MemTree): DiskComparison {
  const trees = [disk, before, after];
  const comparison = { old: [] as string[], new: [] as string[], neither: [] as string[] };
  const compare = ([found, old, installed]: readonly unknown[], text: string): void => {
    const isOld = equalValues(found, old);
    const isNew = equalValues(found, installed);
    // An item that is equal on all three disks does not tell them apart.
    if (isOld && isNew) return;
    if (isOld) comparison.old.push(text);
    else if (isNew) comparison.new.push(text);
    else comparison.neither.push(text);
  };
  const records = trees.map((tree) => readRecords(tree, 1));
  for (const { name, read, print } of RECORD_ITEMS) compare(records.map(read), `${name} = ${print(read(records[0]!))}`);
  const allKeys = before.apply([after, disk].flatMap(readData).map((datum) => ({ type: 'put', ...datum })));
  for (const { cf, key } of readData(allKeys)) {
    const values = trees.map((tree) => tree.get(cf, key));
    compare(values, `${cf}/${printEnds(key)} = ${printValue(values[0])}`);
  }
  return comparison;
}
