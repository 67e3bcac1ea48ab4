import { type Expression, evaluateWithQueries } from '#sql/expressions/expression';
import type { Row } from '#kit/sql/value';

import type { Execution, PlanLine, PlanNode } from './plan-node';

/** Computes the output columns, followed by the extra values that later steps need, such as sort keys. */
export class Project implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line: PlanLine = { step: 'select' };
  private readonly isSimple: boolean;

  /** @param keptWidth the number of an input row's values that stay in front of the computed ones */
  constructor(
    private readonly input: PlanNode,
    private readonly expressions: readonly Expression[],
    private readonly keptWidth = 0,
  ) {
    this.inputs = [input];
    this.isSimple = expressions.every(({ subqueries }) => subqueries.length === 0);
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    const { interruption } = execution;
    for await (const batch of this.input.rows(execution)) {
      let found: Row[] = [];
      for (const row of batch) {
        if (interruption.isDue) {
          // Rows that take long to compute can be large, so the next step gets them now.
          if (found.length > 0) yield found;
          found = [];
          await interruption.pause();
        }
        const values = this.isSimple ? this.expressions.map(({ evaluate }) => evaluate(row)) : await this.slowly(row);
        found.push(this.keptWidth === 0 ? values : [...this.kept(row), ...values]);
      }
      yield found;
    }
  }

  private kept(row: Row): Row {
    return Array.from({ length: this.keptWidth }, (_, slot) => row[slot] ?? null);
  }

  private async slowly(row: Row): Promise<Row> {
    const values = [];
    for (const expression of this.expressions) values.push(await evaluateWithQueries(expression, row));
    return values;
  }
}
