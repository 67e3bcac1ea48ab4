import type { Expression } from '#sql/expressions/expression';
import { checkpoint, evaluateInSlices } from '#sql/limits/sliced-evaluation';
import { hashKeyOf } from '#sql/values/compare';
import { ARRAY_BYTES, keyBytes } from '#sql/values/memory-size';
import { type SqlType, isString } from '#sql/values/sql-type';
import type { Row } from '#kit/sql/value';

import { BATCH_ROWS, type Execution, type PlanLine, type PlanNode } from './plan-node';
import { type RowFilter, filterRows } from './row-filter';

/** Two expressions that must be equal: one of each side of the join, both converted to the type of the comparison. */
export interface EqualPair {
  readonly before: Expression;
  readonly inner: Expression;
  readonly type: SqlType;
}

export interface HashJoinOptions {
  readonly before: PlanNode;
  readonly inner: PlanNode;
  /** The positions of the inner side's values in the joined row. */
  readonly slots: readonly number[];
  /** The equality conditions, which form the hash key. If there are none, the join is a nested loop. */
  readonly pairs: readonly EqualPair[];
  /** The other conditions of the join. */
  readonly filter: RowFilter;
  /** Whether this is a left outer join: a row without a match is kept, with NULL for the inner side. */
  readonly isOuter: boolean;
}

/** Builds an in-memory hash table of the inner side, and probes it with each row of the other side. */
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
    const { before, pairs, isOuter, filter } = this.options;
    const { interruption } = execution;
    const keyOf = keyFunction(pairs, 'before');
    const known = await this.hashed(execution);
    for await (const batch of before.rows(execution)) {
      let found: Row[] = [];
      for (const row of batch) {
        if (interruption.isDue) await interruption.pause();
        const pending = evaluateInSlices(interruption, keyOf, row);
        const key = pending instanceof Promise ? await pending : pending;
        const candidates = (key === undefined ? undefined : known.get(key)) ?? [];
        let hasPartner = false;
        for (let i = 0; i < candidates.length; i += BATCH_ROWS) {
          const joined = await filterRows(
            execution,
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

  private async hashed(execution: Execution): Promise<ReadonlyMap<string, readonly Row[]>> {
    const { interruption, memory } = execution;
    const known = new Map<string, Row[]>();
    const keyOf = keyFunction(this.options.pairs, 'inner');
    for await (const batch of this.options.inner.rows(execution)) {
      memory.take(batch);
      for (const row of batch) {
        if (interruption.isDue) await interruption.pause();
        const pending = evaluateInSlices(interruption, keyOf, row);
        const key = pending instanceof Promise ? await pending : pending;
        if (key === undefined) continue;
        const same = known.get(key);
        if (same !== undefined) same.push(row);
        else {
          memory.takeBytes(keyBytes(key) + ARRAY_BYTES);
          known.set(key, [row]);
        }
      }
    }
    return known;
  }

  private merged(row: Row, other: Row): Row {
    const merged = row.slice();
    for (const slot of this.options.slots) merged[slot] = other[slot]!;
    return merged;
  }
}

/** Computes the hash keys of one side's rows. A key is `undefined` if a value is NULL, because NULL equals nothing. */
function keyFunction(pairs: readonly EqualPair[], side: 'before' | 'inner'): (row: Row) => string | undefined {
  const parts = pairs.map((pair) => {
    const [{ evaluate }, hash] = [pair[side], hashKeyOf(pair.type)];
    const hashOf = (row: Row): string | undefined => {
      const value = evaluate(row);
      return value === null ? undefined : hash(value);
    };
    return isString(pair.type) ? checkpoint(hashOf) : hashOf;
  });
  return (row) => {
    let key = '';
    for (const hashOf of parts) {
      const part = hashOf(row);
      if (part === undefined) return undefined;
      key += part;
    }
    return key;
  };
}
