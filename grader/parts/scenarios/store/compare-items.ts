import { compareLists } from '#harness/checkers/compare';
import { printBoth } from '#harness/checkers/difference';
import type { ComparedValues } from '#harness/verdict/subject';

/** Like `compareLists`, for items that are not printed yet. Items that differ get different texts. */
export function compareItems<Item>(
  expected: readonly Item[],
  found: readonly Item[],
  print: (item: Item) => string,
): ComparedValues[] {
  const pairs = expected.slice(0, found.length).map((item, i) => printBoth(item, found[i]!, print));
  const texts = (items: readonly Item[], side: 0 | 1): string[] =>
    items.map((item, i) => pairs[i]?.[side] ?? print(item));
  return compareLists(texts(expected, 0), texts(found, 1));
}
