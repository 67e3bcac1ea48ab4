/** The number of ranges that are named. */
const RANGES_MAX = 4;

/**
 * Describes items in their order, and joins only consecutive indexes to a range: `1 to 3, 5, 7 to 9`. If there are many
 * ranges, it counts the items after the first ones: `1, 3, 5, 7 and 20 more`.
 * @param through stands between the ends of a range
 */
export function describeRanges<Item extends { readonly index: number }>(
  items: readonly Item[],
  print: (item: Item) => string,
  through = ' to ',
): string {
  const ranges: Item[][] = [];
  // A solution may have left holes in the array.
  for (const item of items.filter(Boolean)) {
    const range = ranges.at(-1);
    if (range?.at(-1)!.index === item.index - 1) range.push(item);
    else ranges.push([item]);
  }
  const named = ranges
    .slice(0, RANGES_MAX)
    .map((range) => print(range[0]!) + (range.length > 1 ? through + print(range.at(-1)!) : ''));
  const more = ranges.slice(RANGES_MAX).flat().length;
  return named.join(', ') + (more > 0 ? ` and ${more} more` : '');
}
