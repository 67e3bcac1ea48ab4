import type { Table } from '#kit/sql/table';
import type { TrackedTransaction } from '#sql/catalogue/tracked-transaction';
import type { AutoIdAllocator } from '#sql/catalogue/auto-id-allocator';
import type { SchemaNode } from '#sql/catalogue/schema-node';
import type { Execution } from '#sql/executor/plan-node';
import type { QueryPlanner } from '#sql/planner/query-planner';
import type { SessionSettings } from '#sql/session/settings';

/** Consecutive ids that a statement has allocated. */
export interface AllocatedIds {
  readonly table: Table;
  readonly first: bigint;
  readonly count: bigint;
}

/** The context of a statement that reads or writes rows. */
export interface StatementContext {
  readonly node: SchemaNode;
  readonly tracked: TrackedTransaction;
  readonly planner: QueryPlanner;
  readonly execution: Execution;
  /**
   * Protects the reads of the statement's queries as `FOR UPDATE` does, but locks no rows. Call it after planning a
   * query, and before running it.
   * @returns the context for the query. Subqueries use it by themselves
   */
  readonly protectReads: () => Execution;
  readonly ids: AutoIdAllocator;
  readonly settings: SessionSettings;
  /** Shared by all attempts of the statement, so that a retry gives its rows the same ids. */
  readonly allocatedIds?: AllocatedIds[];
}

/** The result of a statement without rows. */
export interface WriteResult {
  /** Rows that were inserted, changed or deleted. */
  readonly affectedRows: number;
  /** Rows that an UPDATE found, also those that it did not change. */
  readonly matchedRows?: number;
  /** The first id that `AUTO_INCREMENT` generated for an inserted row. It sets `LAST_INSERT_ID()`. */
  readonly insertId?: bigint;
  /** The id that the client gets if there is no `insertId`: that of the last row that was inserted or updated. */
  readonly reportedId?: bigint;
  readonly info?: string;
}
