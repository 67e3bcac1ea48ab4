import type { TransactionUse } from '#sql/catalogue/transaction-use';
import type { IdAllocator } from '#sql/catalogue/id-allocator';
import type { SchemaNode } from '#sql/catalogue/schema-node';
import type { Execution } from '#sql/executor/plan-node';
import type { Planner } from '#sql/planner/planner';

/** The context of a statement that reads or writes rows. */
export interface StatementContext {
  readonly node: SchemaNode;
  readonly use: TransactionUse;
  readonly planner: Planner;
  readonly execution: Execution;
  readonly ids: IdAllocator;
}

/** The result of a statement without rows. */
export interface WriteResult {
  /** Rows that were inserted, changed or deleted. */
  readonly affectedRows: number;
  /** Rows that an UPDATE found, also those that it did not change. */
  readonly matchedRows?: number;
  /** The first id that `AUTO_INCREMENT` generated for the statement. */
  readonly insertId?: bigint;
  readonly info?: string;
}
