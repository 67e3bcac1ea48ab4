import type { Table } from '#kit/sql/table';
import { rowKey } from '#kit/sql/keys';
import type { Row } from '#kit/sql/value';

import type { Execution, PlanLine, PlanNode } from './plan-node';

export interface LockedHandle {
  readonly table: Table;
  /** The position in each result row of the table's handle, which is the encoded primary key of the stored row. */
  readonly slot: number;
}

/**
 * `FOR UPDATE`: if another transaction changes one of the rows before this one commits, only one of the two commits.
 */
export class LockRows implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line: PlanLine = { step: 'lock rows' };

  constructor(
    private readonly input: PlanNode,
    private readonly handles: readonly LockedHandle[],
  ) {
    this.inputs = [input];
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    for await (const batch of this.input.rows(execution)) {
      for (const row of batch)
        for (const { table, slot } of this.handles) {
          const handle = row[slot];
          // The handle is NULL if an outer join found no match, so there is no row to lock.
          if (handle instanceof Uint8Array) execution.transaction.lock(rowKey(table, handle));
        }
      yield batch;
    }
  }
}
