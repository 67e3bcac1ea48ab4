import { evaluateInSlices } from '#sql/limits/sliced-evaluation';
import type { Row } from '#kit/sql/value';

import { GroupTable, type Grouping } from './group-table';
import { type Execution, type PlanLine, type PlanNode, inBatches } from './plan-node';

/** Executes `GROUP BY` and aggregates on the SQL server. The results of the aggregates are appended to the columns. */
export class GroupRows implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line: PlanLine;

  /** @param width the number of values in a row */
  constructor(
    private readonly input: PlanNode,
    private readonly grouping: Grouping,
    private readonly width: number,
  ) {
    this.inputs = [input];
    this.line = { step: grouping.keys.length > 0 ? 'group' : 'aggregate' };
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    const { grouping, width } = this;
    const { interruption } = execution;
    const { keys, aggregates } = grouping;
    const groups = new GroupTable(grouping, execution.memory);
    const subqueries = [...keys, ...aggregates.flatMap(({ operands }) => operands)].flatMap((each) => each.subqueries);
    for await (const batch of this.input.rows(execution))
      for (const row of batch) {
        if (interruption.isDue) await interruption.pause();
        for (const subquery of subqueries) await subquery.run(row);
        const paused = evaluateInSlices(interruption, groups.add, row);
        if (paused !== undefined) await paused;
      }
    yield* inBatches(groups.results(width), execution);
  }
}
