import { quantity } from '#kit/quantity';

import type { Row } from './row';

/** The maximum length, in rows, of a repeated sequence that is detected. */
const PERIOD_MAX = 24;

/** The minimum number of copies for a repetition to be folded. */
const COPIES_MIN = 3;

/** Keeps the first of several equal sequences of rows, and replaces the others by one row that counts them. */
export function foldRepetitions(rows: readonly Row[]): Row[] {
  const keys = rows.map((row) => keyOf(row, true));
  const result: Row[] = [];
  for (let i = 0; i < rows.length;) {
    const { period, copies } = repetitionAt(keys, i);
    result.push(...rows.slice(i, i + period));
    if (copies > 1) result.push(repeated(rows.slice(i, i + copies * period), period));
    i += period * copies;
  }
  return result;
}

/**
 * Finds the repetition that starts at row `start` and covers the most rows. If nothing repeats, the result has one
 * copy.
 */
function repetitionAt(keys: readonly string[], start: number): { period: number; copies: number } {
  let best = { period: 1, copies: 1 };
  for (let period = 1; period <= PERIOD_MAX && start + period * COPIES_MIN <= keys.length; period++) {
    const copies = copiesOf(keys, start, period);
    if (copies >= COPIES_MIN && copies * period > best.copies * best.period) best = { period, copies };
  }
  return best;
}

function copiesOf(keys: readonly string[], start: number, period: number): number {
  let end = start + period;
  while (end < keys.length && keys[end] === keys[end - period]) end++;
  return Math.floor((end - start) / period);
}

/**
 * Creates the row that stands for the folded copies.
 * @param rows all copies, including the first
 */
function repeated(rows: readonly Row[], period: number): Row {
  const times = rows.length / period - 1;
  const isEqual = rows.every((row, i) => keyOf(row, false) === keyOf(rows[i % period]!, false));
  const what = `${isEqual ? 'the same' : 'similar'}${period === 1 ? '' : ` ${period} rows`}`;
  const next = rows[period]!;
  const actors = [...new Set(next.cells.map(({ actor }) => actor))];
  return {
    ...next,
    folded: true,
    cells: actors.map((actor) => ({ actor, text: `… ${what}, ${quantity(times, 'more time')}` })),
  };
}

/** The key by which rows are compared. Similar rows may differ in the results of iterators and in counts of events. */
function keyOf({ cells, folded }: Row, isOfSimilar: boolean): string {
  return cells
    .map(({ actor, text, essence = text, iterates }) =>
      isOfSimilar && (folded || iterates) ? `${actor} ${folded}` : `${actor} ${essence}`,
    )
    .join('\n');
}
