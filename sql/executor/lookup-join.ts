import type { Row, Value } from '#kit/sql/value';

import type { Execution, PlanLine, PlanNode } from './plan-node';
import { readRange } from './read-table';
import { filterRows } from './row-filter';
import { type TableScanOptions, placed } from './table-scan';

/** How many index lookups run concurrently. */
const AT_ONCE = 64;

/** An index nested-loop join: for each row of the outer side, looks up the matching rows of a table in an index. */
export class LookupJoin implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly maxKeys = Infinity;

  /**
   * @param isOuter whether this is a left outer join: a row without a match is kept, with NULL for the table's columns
   */
  constructor(
    private readonly before: PlanNode,
    private readonly options: TableScanOptions,
    private readonly isOuter: boolean,
  ) {
    this.inputs = [before];
  }

  get line(): PlanLine {
    return this.options.line;
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    for await (const batch of this.before.rows(execution)) {
      for (let i = 0; i < batch.length; i += AT_ONCE) {
        const some = batch.slice(i, i + AT_ONCE);
        const partners = await Promise.all(some.map((row) => this.partnersOf(execution, row)));
        const found: Row[] = [];
        for (const [j, row] of some.entries()) found.push(...(await this.join(row, partners[j]!)));
        if (found.length > 0) yield found;
      }
    }
  }

  private async partnersOf({ transaction, memory }: Execution, row: Row): Promise<Value[][]> {
    const found: Value[][] = [];
    for (const range of this.options.keys(row))
      for await (const batch of readRange(transaction, this.options.access, range)) {
        memory.take(batch);
        found.push(...batch);
      }
    return found;
  }

  private async join(row: Row, partners: readonly Value[][]): Promise<readonly Row[]> {
    const { offset, width, filter } = this.options;
    const joined = partners.map((values) => placed(values, offset, width, row));
    const found = await filterRows(filter, joined);
    return found.length === 0 && this.isOuter ? [row] : found;
  }
}
