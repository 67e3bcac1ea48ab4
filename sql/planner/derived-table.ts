import type { Execution, PlanLine, PlanNode } from '#sql/executor/plan-node';
import { placed } from '#sql/executor/table-scan';
import type { Row } from '#kit/sql/value';

/** A subquery in the `FROM` clause. */
export class DerivedTable implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line: PlanLine;

  /**
   * @param offset the position of the subquery's first value in the rows of the enclosing query
   * @param count the number of the subquery's columns; its rows can have extra values
   * @param width the number of values in the rows of the enclosing query
   */
  constructor(
    private readonly query: PlanNode,
    private readonly alias: string,
    private readonly offset: number,
    private readonly count: number,
    private readonly width = offset + count,
  ) {
    this.inputs = [query];
    this.line = { step: 'derived table', table: alias };
  }

  withWidth(width: number): DerivedTable {
    return new DerivedTable(this.query, this.alias, this.offset, this.count, width);
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    for await (const batch of this.query.rows(execution))
      yield batch.map((row) => placed(row.slice(0, this.count), this.offset, this.width));
  }
}
