import { type Expression, toBoolean } from '#sql/expressions/expression';
import { evaluateInSlices } from '#sql/limits/sliced-evaluation';
import type { Row } from '#kit/sql/value';

import type { Execution } from './plan-node';

/** Conditions that must all be true. */
export type RowFilter = readonly Expression[];

export async function filterRows(
  { interruption }: Execution,
  filter: RowFilter,
  rows: readonly Row[],
): Promise<readonly Row[]> {
  if (interruption.isDue) await interruption.pause();
  let found = rows;
  for (const { subqueries, evaluate } of filter) {
    const kept: Row[] = [];
    for (const row of found) {
      if (interruption.isDue) await interruption.pause();
      for (const subquery of subqueries) await subquery.run(row);
      const value = evaluateInSlices(interruption, evaluate, row);
      if (toBoolean(value instanceof Promise ? await value : value) === true) kept.push(row);
    }
    found = kept;
  }
  return found;
}
