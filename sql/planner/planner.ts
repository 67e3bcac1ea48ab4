import type { Schema, View } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import type { Execution, PlanNode } from '#sql/executor/plan-node';
import type { CompileContext, SessionContext } from '#sql/expressions/compile-context';
import type { Expression } from '#sql/expressions/expression';
import type { ColumnOrigin, Scope, ScopeSource, SourceColumn } from '#sql/expressions/scope';
import type { ExpressionNode, LimitNode, OutputNode, QueryNode, SourceNode, TableName } from '#sql/parser/ast';
import type { SqlType } from '#sql/values/sql-type';

import type { PlanCache } from './plan-cache';

/** A column of a result. */
export interface ResultColumn {
  readonly name: string;
  readonly type: SqlType;
  /** The alias of the table from which the column comes. */
  readonly table?: string;
  /** The stored column whose values these are. Missing for a computed column. */
  readonly origin?: ColumnOrigin;
  /** Whether no value is NULL. An outer join makes a `NOT NULL` column nullable. Default: false. */
  readonly isNotNull?: boolean;
}

/** An executable query. Its rows can have extra values after the result columns, such as sort keys. */
export interface PlannedQuery {
  readonly columns: readonly ResultColumn[];
  readonly node: PlanNode;
  /** Whether a selected column can have its own spelling in the result: see `UPPER_CASE_RESULTS`. */
  readonly keepsNames?: boolean;
  /**
   * Plans the query again with more conditions. Missing if they would change the other rows, as with a limit.
   * @param conditionsOn builds the conditions from the expressions of the columns
   */
  readonly filtered?: (conditionsOn: (outputs: readonly Expression[]) => readonly Expression[]) => PlanNode;
  /** The tables of `FROM`. Missing for a union and for groups, whose rows are no rows of the tables. */
  readonly from?: {
    readonly sources: readonly ScopeSource[];
    readonly hasWindows: boolean;
    /** Plans the query again, with the values of these columns after those of the result. */
    withColumns(columns: readonly SourceColumn[]): PlanNode;
  };
}

/** Learns what the names in the text of a query mean. */
export interface NameObserver {
  star(node: OutputNode & { readonly kind: 'all' }, columns: readonly SourceColumn[]): void;
  table(node: SourceNode & { readonly kind: 'table' }, database: string): void;
  /** Is called for each view that the query reads, also through other views. */
  view(view: View): void;
}

/** What a query can use besides the tables of the schema. */
export interface PlannerEnvironment {
  readonly schema: Schema;
  readonly session: SessionContext;
  /**
   * The values of the `?` placeholders. They are missing, and count as NULL, while a statement is only being prepared.
   */
  readonly parameters: readonly Expression[];
  /** The plan cache, and the settings that its plans depend on. Without it, each execution is planned again. */
  readonly cache?: { readonly plans: PlanCache; readonly settings: object };
  /** Returns the context in which subqueries run. */
  readonly execution: () => Execution;
  /** See `TrackedTransaction`. Missing if the statement has no transaction that commits. */
  readonly willDependOn?: ((table: Table) => void) | undefined;
  /** Tables that are computed, such as those of `information_schema`. */
  readonly virtualTable: (database: string, name: string) => PlannedQuery | undefined;
}

/** The interface through which the sub-planners (for `SELECT`, `UNION` and `FROM`) call back into the query planner. */
export interface Planner {
  readonly environment: PlannerEnvironment;
  readonly names: NameObserver | undefined;
  /** The tables that the planned queries read, also through views and subqueries. */
  readonly tables: Set<Table>;
  /**
   * Makes the transaction depend on all of `tables`. After a change of a table, its new rows could have keys outside of
   * the ranges that `FOR UPDATE` protects.
   */
  noteLockingRead(): void;
  databaseOf(table: TableName): string;
  /** @throws SqlError ER_NO_SUCH_TABLE if there is no such table, ER_NOT_SUPPORTED_YET if it is a view */
  tableToWrite(table: TableName): Table;
  findView(table: TableName): View | undefined;
  /** @throws SqlError ER_VIEW_INVALID if the view refers to a table or column that no longer exists */
  planView(view: View): PlannedQuery;
  virtualTable(table: TableName): PlannedQuery | undefined;
  /** @param around the scope of the enclosing query, if this is a subquery in an expression */
  plan(query: QueryNode, around?: Scope): PlannedQuery;
  /** Returns the cached plan of a whole statement, or else calls `make`. `make` must not defer any planning. */
  cachedPlan<Plan>(statement: object, make: () => Plan): Plan;
  context(scope: Scope, place?: string): CompileContext;
  /** Splits a condition at its top-level `AND`s, and compiles each part. */
  conditions(
    node: ExpressionNode | undefined,
    scope: Scope,
    place: string,
    isOuterJoin?: boolean,
  ): readonly Expression[];
  /** @returns `undefined` if there is no limit */
  limitOf(node: LimitNode | undefined): { readonly count: number; readonly offset: number } | undefined;
}

export type { ColumnOrigin };
