import { hashKeyOf } from '#sql/values/compare';
import { convert } from '#sql/values/convert';
import { keyBytes } from '#sql/values/memory-size';
import type { SqlType } from '#sql/values/sql-type';
import { Decimal } from '#kit/sql/decimal';
import type { Row, Value } from '#kit/sql/value';

import type { Execution, PlanLine, PlanNode } from './plan-node';
import { type RowFilter, filterRows } from './row-filter';

/** Yields one empty row, as the input of a query without a table, such as `SELECT 1`. */
export class OneRow implements PlanNode {
  readonly inputs = [];
  readonly line = { step: 'one row' };

  constructor(private readonly width: number) {}

  async *rows(): AsyncGenerator<readonly Row[]> {
    yield [new Array<null>(this.width).fill(null)];
  }
}

export class Filter implements PlanNode {
  readonly inputs: readonly PlanNode[];

  constructor(
    private readonly input: PlanNode,
    private readonly filter: RowFilter,
    readonly line: PlanLine = { step: 'filter' },
  ) {
    this.inputs = [input];
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    for await (const batch of this.input.rows(execution)) {
      const found = await filterRows(execution, this.filter, batch);
      if (found.length > 0) yield found;
    }
  }
}

export class Limit implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line: PlanLine;
  /** The rows that the last run has skipped or yielded. */
  rowsUsed = 0;

  constructor(
    private readonly input: PlanNode,
    private readonly offset: number,
    private readonly count: number,
  ) {
    this.inputs = [input];
    this.line = { step: `limit ${count}${offset > 0 ? ` after ${offset}` : ''}` };
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    let [skipped, left] = [this.offset, this.count];
    this.rowsUsed = 0;
    if (left <= 0) return;
    for await (const batch of this.input.rows(execution)) {
      const found = batch.slice(skipped, skipped + left);
      skipped = Math.max(0, skipped - batch.length);
      left -= found.length;
      this.rowsUsed = this.offset - skipped + this.count - left;
      if (found.length > 0) yield found;
      if (left <= 0) return;
    }
  }
}

/** `DISTINCT`: drops duplicate rows. */
export class Distinct implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line = { step: 'distinct' };

  /** @param types the types of the leading values of a row, which are compared */
  constructor(
    private readonly input: PlanNode,
    private readonly types: readonly SqlType[],
  ) {
    this.inputs = [input];
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    const { interruption, memory } = execution;
    const hashes = this.types.map((type) => hashKeyOf(type));
    const known = new Set<string>();
    for await (const batch of this.input.rows(execution)) {
      const found: Row[] = [];
      for (const row of batch) {
        if (interruption.isDue) await interruption.pause();
        const key = hashes.map((hash, i) => hash(row[i]!)).join('');
        if (known.size === known.add(key).size) continue;
        memory.takeBytes(keyBytes(key));
        found.push(row);
      }
      if (found.length > 0) yield found;
    }
  }
}

/** Concatenates the rows of its inputs, and converts them to the union's column types. */
export class Union implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line = { step: 'union' };

  /**
   * @param operands each input with the types of its columns
   * @param common the column types of the union
   */
  constructor(
    private readonly operands: readonly { readonly node: PlanNode; readonly types: readonly SqlType[] }[],
    private readonly common: readonly SqlType[],
  ) {
    this.inputs = operands.map(({ node }) => node);
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    for (const { node, types } of this.operands)
      for await (const batch of node.rows(execution))
        yield batch.map((row) => this.common.map((type, column) => unionValue(row[column]!, types[column]!, type)));
  }
}

/** A quotient has more digits than it shows. A union drops them, so that values that look the same are duplicates. */
function unionValue(value: Value, from: SqlType, to: SqlType): Value {
  const converted = convert(value, from, to);
  return converted instanceof Decimal ? converted.round(to.scale ?? 0) : converted;
}
