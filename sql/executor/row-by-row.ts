import type { Row } from '#kit/sql/value';

import type { Execution, PlanLine, PlanNode } from './plan-node';

/** Yields batches of one row. So the next steps finish with a row before they begin the next, as `:=` needs it. */
export class RowByRow implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line: PlanLine = { step: 'row by row' };

  constructor(private readonly input: PlanNode) {
    this.inputs = [input];
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    for await (const batch of this.input.rows(execution)) for (const row of batch) yield [row];
  }
}
