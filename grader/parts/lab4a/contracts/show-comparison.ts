/** Prints an expected value beside that of the solution, so that a reader sees the difference. */
import type { Values } from '#grader/diagnosis/contracts/contract';
import { printFields } from '#grader/parts/scenarios/transactions/compare-responses';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { printObject } from '#harness/scenario/print-object';
import { printBytes } from '#kit/bytes';

/** Prints a value of the solution, which need not have its declared type. */
export function showSafely<Value>(value: Value | undefined, show: (value: Value) => string): string | undefined {
  try {
    return value === undefined ? undefined : show(value);
  } catch {
    return value instanceof Uint8Array ? `the invalid bytes ${printBytes(value)}` : printObject(value);
  }
}

/** Prints `[expected, yours]` for two items of a list. The texts differ exactly if the fields of `select` do. */
export function showItems<Item>(
  expected: Item | undefined,
  yours: Item | undefined,
  select: (item: Item) => object,
  show: (item: Item) => string,
): Values[string] {
  if (expected === undefined || yours === undefined) return [showSafely(expected, show), showSafely(yours, show)];
  return printFields(expected, yours, select, (item) => showSafely(item, show)!);
}

/** Prints `[expected, yours]` or `[expected, yours, before]`. Equal texts also name the place of a difference. */
export function showRow<Value>(
  row: readonly [Value | undefined, Value | undefined, (Value | undefined)?],
  show: (value: Value) => string,
): Values[string] {
  const [expected, yours] = row;
  const texts = row.map((value) => showSafely(value, show));
  const [expectedText, yoursText, beforeText] = texts;
  const hidesDifference = expectedText === yoursText && !equalValues(expected, yours);
  if (!hidesDifference) return texts as [unknown, unknown];

  const both = printBoth(expected, yours, () => expectedText ?? 'nothing');
  return row.length === 2 ? both : [...both, beforeText];
}
