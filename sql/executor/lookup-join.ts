import type { Row, Value } from '#kit/sql/value';

import { BATCH_ROWS, type Execution, type PlanLine, type PlanNode, withLookupCache } from './plan-node';
import { readRange } from './read-table';
import { filterRows } from './row-filter';
import { type TableScanOptions, placeInRow } from './table-scan';

/**
 * How many index lookups run concurrently. Their answers can arrive together and are then decoded without a pause, so
 * the number adapts to find about one batch of rows at a time.
 */
const AT_ONCE_MAX = 64;
const FIRST_RANGES_AT_ONCE = 2;

/** An index nested-loop join: for each row of the outer side, looks up the matching rows of a table in an index. */
export class LookupJoin implements PlanNode {
  readonly inputs: readonly PlanNode[];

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
    const cached = withLookupCache(execution);
    let atOnce = this.options.readsSingleRows ? AT_ONCE_MAX : FIRST_RANGES_AT_ONCE;
    for await (const batch of this.before.rows(execution)) {
      for (let i = 0; i < batch.length;) {
        const some = batch.slice(i, (i += atOnce));
        const lookups = { ...cached, memory: execution.memory.temporary() };
        const partners = await Promise.all(some.map((row) => this.partnersOf(lookups, row)));
        const count = partners.reduce((sum, { length }) => sum + length, 1);
        atOnce = Math.min(AT_ONCE_MAX, Math.ceil((some.length * BATCH_ROWS) / count));
        yield* this.joined(execution, some, partners);
      }
    }
  }

  private async partnersOf(execution: Execution, row: Row): Promise<Value[][]> {
    const found: Value[][] = [];
    for (const range of this.options.keys(row))
      for await (const batch of readRange(execution, this.options.access, range)) {
        execution.memory.take(batch);
        found.push(...batch);
      }
    return found;
  }

  /** @param partners for each of `rows`, the rows that its lookup has found */
  private async *joined(
    execution: Execution,
    rows: readonly Row[],
    partners: readonly (readonly Row[])[],
  ): AsyncGenerator<readonly Row[]> {
    const { offset, width, filter } = this.options;
    let found: Row[] = [];
    for (const [i, row] of rows.entries()) {
      let hasPartner = false;
      for (let at = 0; at < partners[i]!.length; at += BATCH_ROWS) {
        const candidates = partners[i]!.slice(at, at + BATCH_ROWS).map((values) =>
          placeInRow(values, offset, width, row),
        );
        const joined = await filterRows(execution, filter, candidates);
        hasPartner ||= joined.length > 0;
        if (found.push(...joined) < BATCH_ROWS) continue;
        yield found;
        found = [];
      }
      if (!hasPartner && this.isOuter) found.push(row);
    }
    if (found.length > 0) yield found;
  }
}
