/** The window functions that number rows: `ROW_NUMBER`, `RANK` and `DENSE_RANK`. */
import type { Row } from '#kit/sql/value';
import type { OrderedBy } from '#sql/expressions/aggregates';
import type { Expression } from '#sql/expressions/expression';
import type { WindowNode } from '#sql/parser/ast';
import { type SortKey, rowComparator } from '#sql/values/compare';

import type { Execution, PlanLine, PlanNode } from './plan-node';
import { Project } from './project';
import { Sort } from './sort';

export interface WindowFunction {
  readonly name: WindowNode['name'];
  readonly partition: readonly Expression[];
  readonly order: readonly OrderedBy[];
}

/** Sorts the rows by partition and order, and appends its number to each. */
export class Ranking implements PlanNode {
  readonly inputs: readonly [PlanNode];
  readonly line: PlanLine;
  private readonly keys: readonly SortKey[];

  /** @param width the number of values in a row of `input` */
  constructor(
    input: PlanNode,
    private readonly window: WindowFunction,
    private readonly width: number,
  ) {
    const keys = [...window.partition.map((expression) => ({ expression, isDescending: false })), ...window.order];
    this.keys = keys.map(({ expression: { type }, isDescending }, i) => ({ slot: width + i, type, isDescending }));
    const expressions = keys.map(({ expression }) => expression);
    const withKeys = new Project(input, expressions, width);
    this.inputs = [keys.length > 0 ? new Sort(withKeys, this.keys, Infinity) : withKeys];
    this.line = { step: window.name.toLowerCase() };
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    const { name, partition } = this.window;
    const [byPartition, byAll] = [rowComparator(this.keys.slice(0, partition.length)), rowComparator(this.keys)];
    let previous: Row | undefined;
    let [position, number] = [0n, 0n];
    for await (const batch of this.inputs[0].rows(execution))
      yield batch.map((row) => {
        if (previous !== undefined && byPartition(previous, row) !== 0) [position, number] = [0n, 0n];
        position++;
        if (name === 'ROW_NUMBER' || position === 1n || byAll(previous!, row) !== 0)
          number = name === 'DENSE_RANK' ? number + 1n : position;
        previous = row;
        return [...row.slice(0, this.width), number];
      });
  }
}
