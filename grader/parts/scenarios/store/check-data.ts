import { compareValues } from '#harness/checkers/compare';
import { check, printValue } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { compareBytes, equalBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { KeyValue } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { printEnds } from '#kit/print-ends';

/** Compares the data of clients in linear time, and names the first key that differs. Every difference is unsafe. */
export function checkSameData(found: MemTree, expected: MemTree, property: Property, what: string): void {
  for (const cf of DATA_COLUMN_FAMILIES) {
    const key = firstDifferentKey(found.cursor(cf), expected.cursor(cf));
    if (key === undefined) continue;
    const [wanted, actual] = [printValue(expected.get(cf, key)), printValue(found.get(cf, key))];
    check(
      false,
      property,
      () => `${what}. At ${cf}/${printEnds(key)}, expected ${wanted}, found ${actual}.`,
      () => ({ key: printEnds(key), comparison: compareValues(wanted, actual, 'value'), unsafe: true }),
    );
  }
}

/** Like `equalBytes`, but several times faster for megabytes, because it compares four bytes at a time. */
export function equalLargeBytes(left: Uint8Array, right: Uint8Array): boolean {
  const { length } = left;
  if (length < 1024 || length !== right.length) return equalBytes(left, right);
  const leftWords = new DataView(left.buffer, left.byteOffset, length);
  const rightWords = new DataView(right.buffer, right.byteOffset, length);
  for (let i = 0; i < length - 4; i += 4)
    if (leftWords.getInt32(i, true) !== rightWords.getInt32(i, true)) return false;
  return leftWords.getInt32(length - 4) === rightWords.getInt32(length - 4);
}

interface Cursor {
  next(): KeyValue | undefined;
}

function firstDifferentKey(leftCursor: Cursor, rightCursor: Cursor): Uint8Array | undefined {
  for (;;) {
    const [left, right] = [leftCursor.next(), rightCursor.next()];
    if (left === undefined || right === undefined) return (left ?? right)?.key;
    const order = compareBytes(left.key, right.key);
    if (order > 0) return right.key;
    if (order < 0 || !equalLargeBytes(left.value, right.value)) return left.key;
  }
}
