import type { Accumulator, Aggregate } from '#sql/expressions/aggregates';
import type { Expression } from '#sql/expressions/expression';
import { checkpoint, passCheckpoint } from '#sql/limits/sliced-evaluation';
import { hashKeyOf } from '#sql/values/compare';
import { ARRAY_BYTES, keyBytes, rowBytes } from '#sql/values/memory-size';
import type { Row, Value } from '#kit/sql/value';

import type { MemoryBudget } from './memory-budget';

/** An accumulator consists of several closures. */
const ACCUMULATOR_BYTES = 400;

/** The grouping keys and the aggregates of a query. */
export interface Grouping {
  /** The expressions of `GROUP BY`. If there are none, all rows form one group. */
  readonly keys: readonly Expression[];
  readonly aggregates: readonly Aggregate[];
}

export interface Group {
  /** The first row of the group: columns that are the same in the whole group are read from it. */
  readonly first: Row;
  readonly accumulators: readonly Accumulator[];
}

/** Hash aggregation: groups rows by the values of `GROUP BY`. The groups are in the order of their first rows. */
export class GroupTable {
  private readonly groups = new Map<string, Group>();
  private readonly keys: readonly ((row: Row) => string)[];
  private readonly keep = (bytes: number): void => this.memory.takeBytes(bytes);

  constructor(
    private readonly grouping: Grouping,
    private readonly memory: MemoryBudget,
  ) {
    this.keys = grouping.keys.map(({ evaluate, type }) => {
      const hash = hashKeyOf(type);
      return checkpoint((row) => hash(evaluate(row)));
    });
  }

  /** Adding to an accumulator must not be repeated, so it is a checkpoint: see `evaluateInSlices`. */
  readonly add = (row: Row): void => {
    for (const accumulator of this.groupOf(row).accumulators) passCheckpoint(accumulator, accumulator.add, row);
  };

  /**
   * Merges a partial group that a store has aggregated.
   * @param states the concatenated states of the group's accumulators
   */
  merge(first: Row, states: readonly Value[]): void {
    let at = 0;
    for (const [i, { partial }] of this.groupOf(first).accumulators.entries()) {
      const end = at + this.grouping.aggregates[i]!.stateLength!;
      partial!.merge(states.slice(at, end));
      at = end;
    }
  }

  /** The groups that have rows. */
  all(): readonly Group[] {
    return [...this.groups.values()];
  }

  /**
   * One row per group: the group's first row, followed by the results of its aggregates. Without `GROUP BY` there is
   * exactly one group, even if there are no rows.
   * @param width the number of values in an input row
   */
  *results(width: number): Generator<Row> {
    const isEmpty = this.groups.size === 0 && this.grouping.keys.length === 0;
    const groups = isEmpty ? [this.start(new Array<null>(width).fill(null))] : this.groups.values();
    for (const { first, accumulators } of groups)
      yield [...first.slice(0, width), ...accumulators.map((each) => each.result())];
  }

  private groupOf(row: Row): Group {
    let key = '';
    for (const keyOf of this.keys) key += keyOf(row);
    let group = this.groups.get(key);
    if (group === undefined) {
      const accumulatorBytes = ACCUMULATOR_BYTES * this.grouping.aggregates.length;
      this.memory.takeBytes(rowBytes(row) + keyBytes(key) + ARRAY_BYTES + accumulatorBytes);
      this.groups.set(key, (group = this.start(row)));
    }
    return group;
  }

  private start(first: Row): Group {
    return { first, accumulators: this.grouping.aggregates.map((aggregate) => aggregate.start(this.keep)) };
  }
}
