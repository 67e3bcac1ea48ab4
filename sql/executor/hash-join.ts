import type { Expression } from '#sql/expressions/expression';
import { hashKey } from '#sql/values/compare';
import type { Row } from '#kit/sql/value';

import { type Execution, type PlanLine, type PlanNode, collectRows } from './plan-node';
import { type RowFilter, filterRows } from './row-filter';

/** Two expressions that must be equal: one of each side of the join, both converted to the type of the comparison. */
export interface EqualPair {
  readonly before: Expression;
  readonly inner: Expression;
}

export interface HashJoinOptions {
  readonly before: PlanNode;
  readonly inner: PlanNode;
  /** Where the values of the inner side are in the rows. */
  readonly slots: readonly number[];
  /** Without any, every row is compared with every other one. */
  readonly pairs: readonly EqualPair[];
  /** The other conditions of the join. */
  readonly filter: RowFilter;
  /** Whether rows without a partner stay, with NULL for all columns. */
  readonly isOuter: boolean;
}

/** Rows that are joined at once, without a pause for other connections. */
const BATCH_ROWS = 1_000;

/** Keeps the rows of one side in memory, and finds them by the values that must be equal. */
export class HashJoin implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line: PlanLine;

  constructor(private readonly options: HashJoinOptions) {
    this.inputs = [options.before, options.inner];
    this.line = {
      step: `${options.pairs.length > 0 ? 'hash join' : 'nested loop'}${options.isOuter ? ' (left)' : ''}`,
    };
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    const { before, inner, pairs, isOuter, filter } = this.options;
    const known = this.hashed(await collectRows(inner, execution));
    for await (const batch of before.rows(execution)) {
      let found: Row[] = [];
      for (const row of batch) {
        const key = keyOf(
          pairs.map((pair) => pair.before),
          row,
        );
        const candidates = (key === undefined ? undefined : known.get(key)) ?? [];
        let hasPartner = false;
        for (let i = 0; i < candidates.length; i += BATCH_ROWS) {
          const joined = await filterRows(
            filter,
            candidates.slice(i, i + BATCH_ROWS).map((other) => this.merged(row, other)),
          );
          hasPartner ||= joined.length > 0;
          found.push(...joined);
          if (found.length < BATCH_ROWS) continue;
          yield found;
          found = [];
        }
        if (!hasPartner && isOuter) found.push(row);
      }
      if (found.length > 0) yield found;
    }
  }

  private hashed(rows: readonly Row[]): ReadonlyMap<string, readonly Row[]> {
    const known = new Map<string, Row[]>();
    const keys = this.options.pairs.map(({ inner }) => inner);
    for (const row of rows) {
      const key = keyOf(keys, row);
      if (key === undefined) continue;
      const same = known.get(key);
      if (same === undefined) known.set(key, [row]);
      else same.push(row);
    }
    return known;
  }

  private merged(row: Row, other: Row): Row {
    const merged = row.slice();
    for (const slot of this.options.slots) merged[slot] = other[slot]!;
    return merged;
  }
}

/** `undefined` if a value is NULL, which equals nothing. */
function keyOf(expressions: readonly Expression[], row: Row): string | undefined {
  let key = '';
  for (const { evaluate } of expressions) {
    const value = evaluate(row);
    if (value === null) return undefined;
    key += hashKey(value);
  }
  return key;
}
