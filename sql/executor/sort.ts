import { type SortKey, orderOfRows } from '#sql/values/compare';
import type { Row } from '#kit/sql/value';

import type { Execution, PlanLine, PlanNode } from './plan-node';

/** Sorts all rows. With a limit, it keeps only the first ones in memory. */
export class Sort implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line: PlanLine;
  private readonly compare: (left: Row, right: Row) => number;

  /** @param maxRows the maximum number of rows that the caller needs */
  constructor(
    private readonly input: PlanNode,
    keys: readonly SortKey[],
    private readonly maxRows: number,
  ) {
    this.inputs = [input];
    this.line = { step: `sort${Number.isFinite(maxRows) ? `, first ${maxRows}` : ''}` };
    this.compare = orderOfRows(keys);
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    let found: Row[] = [];
    const enough = this.maxRows * 2 + 1_000;
    for await (const batch of this.input.rows(execution)) {
      if (!Number.isFinite(this.maxRows)) execution.memory.take(batch);
      for (const row of batch) found.push(row);
      if (found.length > enough) found = found.sort(this.compare).slice(0, this.maxRows);
    }
    found.sort(this.compare);
    if (found.length > 0) yield found.slice(0, this.maxRows);
  }
}
