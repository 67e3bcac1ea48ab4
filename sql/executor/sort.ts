import { collationOf } from '#sql/values/collations';
import { type SortKey, orderOfRows } from '#sql/values/compare';
import { isMemberType } from '#sql/values/convert';
import { TEXT } from '#sql/values/sql-type';
import type { Row } from '#kit/sql/value';

import type { Interruption } from './interruption';
import { BATCH_ROWS, type Execution, type PlanLine, type PlanNode, inBatches } from './plan-node';

/** How many rows are sorted without a pause. */
const RUN_ROWS = 256;

/** Sorts all rows. With a limit, it keeps only the first ones in memory. Equal rows keep their order. */
export class Sort implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line: PlanLine;
  private readonly compare: (left: Row, right: Row) => number;
  private readonly collated: readonly SortKey[];

  /**
   * @param keys values that only the sort needs. It replaces a text by its sort key, to compute that only once
   * @param maxRows the maximum number of rows that the caller needs
   */
  constructor(
    private readonly input: PlanNode,
    keys: readonly SortKey[],
    private readonly maxRows: number,
  ) {
    this.inputs = [input];
    this.line = { step: `sort${Number.isFinite(maxRows) ? `, first ${maxRows}` : ''}` };
    this.collated = keys.filter(({ type }) => type.kind === 'text' && type.collation && !isMemberType(type));
    this.compare = orderOfRows(keys.map((key) => (this.collated.includes(key) ? { ...key, type: TEXT } : key)));
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    const { interruption, memory } = execution;
    let found: Row[] = [];
    const enough = this.maxRows * 2 + BATCH_ROWS;
    for await (const batch of this.input.rows(execution)) {
      if (found.length < this.maxRows) memory.take(batch);
      for (const row of batch) {
        if (interruption.isDue) await interruption.pause();
        found.push(this.collated.length > 0 ? this.withSortKeys(row) : row);
      }
      if (found.length > enough) found = await this.sorted(found, interruption);
    }
    yield* inBatches(await this.sorted(found, interruption), execution);
  }

  private withSortKeys(row: Row): Row {
    const values = row.slice();
    for (const { slot, type } of this.collated)
      if (typeof row[slot] === 'string') values[slot] = collationOf(type).sortKey(row[slot]);
    return values;
  }

  /** A merge sort, because the built-in sort cannot pause. It returns the first `maxRows` rows. */
  private async sorted(rows: readonly Row[], interruption: Interruption): Promise<Row[]> {
    if (interruption.isDue) await interruption.pause();
    if (rows.length <= RUN_ROWS) return rows.toSorted(this.compare).slice(0, this.maxRows);
    const middle = rows.length >>> 1;
    const left = await this.sorted(rows.slice(0, middle), interruption);
    const right = await this.sorted(rows.slice(middle), interruption);
    const count = Math.min(left.length + right.length, this.maxRows);
    const merged: Row[] = [];
    for (let i = 0, j = 0; i + j < count;) {
      if ((i + j) % RUN_ROWS === 0 && interruption.isDue) await interruption.pause();
      const isLeft = j === right.length || (i < left.length && this.compare(left[i]!, right[j]!) <= 0);
      merged.push(isLeft ? left[i++]! : right[j++]!);
    }
    return merged;
  }
}
