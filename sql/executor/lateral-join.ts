import type { Row } from '#kit/sql/value';
import type { Scope } from '#sql/expressions/scope';

import { type Execution, type PlanLine, type PlanNode, collectRows, inBatches } from './plan-node';
import { type RowFilter, filterRows } from './row-filter';
import { placeInRow } from './table-scan';

export interface LateralJoinOptions {
  readonly before: PlanNode;
  readonly query: PlanNode;
  /** The scope through which `query` reads the current row of `before`. */
  readonly scope: Scope;
  /** The place of the query's columns in a joined row. */
  readonly source: { readonly alias: string; readonly offset: number; readonly width: number };
  readonly filter: RowFilter;
  readonly isOuter: boolean;
}

/** Joins a `LATERAL` derived table: its query runs once for each row of the tables before it. */
export class LateralJoin implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line: PlanLine;

  constructor(private readonly options: LateralJoinOptions) {
    this.inputs = [options.before, options.query];
    this.line = { step: options.isOuter ? 'lateral join (left)' : 'lateral join', table: options.source.alias };
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    for await (const batch of this.options.before.rows(execution))
      for (const row of batch) yield* this.joined(execution, row);
  }

  private async *joined(execution: Execution, row: Row): AsyncGenerator<readonly Row[]> {
    const { query, scope, source, filter, isOuter } = this.options;
    if (execution.interruption.isDue) await execution.interruption.pause();
    const own = { ...execution, memory: execution.memory.temporary() };
    const partners = await scope.withRow(row, () => collectRows(query, own));
    let hasPartner = false;
    for await (const batch of inBatches(partners, execution)) {
      const candidates = batch.map((values) =>
        placeInRow(values.slice(0, source.width), source.offset, row.length, row),
      );
      const found = await filterRows(execution, filter, candidates);
      hasPartner ||= found.length > 0;
      if (found.length > 0) yield found;
    }
    if (!hasPartner && isOuter) yield [row];
  }
}
