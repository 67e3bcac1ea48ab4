import type { Table } from '#kit/sql/table';
import type { Expression } from '#sql/expressions/expression';
import type { Scope, ScopeColumn, ScopeSource, SourceColumn } from '#sql/expressions/scope';
import type { PlanNode } from '#sql/executor/plan-node';
import { valueTypeOf } from '#sql/catalogue/column-type';
import { isSameName } from '#sql/catalogue/schema';
import type { TableName } from '#sql/parser/ast';

/** One source of a `FROM` clause: a table, or a derived table. A view counts as a derived table. */
export interface QuerySource extends ScopeSource {
  /** The table. Missing if the source is a derived table. */
  readonly table?: Table;
  /** Plans a derived table, which can omit rows that fail `conditions`. */
  readonly derived?: (conditions: readonly Expression[]) => PlanNode;
  readonly isView?: boolean;
  /** See `PlannedQuery`. */
  readonly keepsNames?: boolean | undefined;
  /** For a `LATERAL` derived table: the scope in which it reads the tables before it, and their bit mask. */
  readonly lateral?: { readonly scope: Scope; readonly uses: number };
  /** The position of the source's first value in the rows of the query. */
  readonly offset: number;
  /** The number of values that the source adds to a row. For a table, these are its columns and the row's handle. */
  readonly width: number;
}

/** How the sources of a query are joined. */
export type JoinTree =
  | { readonly kind: 'source'; readonly source: QuerySource }
  | {
      readonly kind: 'join';
      readonly isOuter: boolean;
      readonly left: JoinTree;
      readonly right: JoinTree;
      readonly conditions: readonly Expression[];
    };

export function sourcesOf(tree: JoinTree): readonly QuerySource[] {
  return tree.kind === 'source' ? [tree.source] : [...sourcesOf(tree.left), ...sourcesOf(tree.right)];
}

/** Finds a source by its alias. If the name has a database, a stored table must be in it. */
export function findSource(sources: readonly QuerySource[], { name, database }: TableName): QuerySource | undefined {
  return sources.find(
    ({ alias, table }) =>
      isSameName(alias, name) &&
      (database === undefined || table === undefined || isSameName(table.database, database)),
  );
}

/** The bit mask of all sources in the tree: see `Expression.uses`. */
export function sourceMask(tree: JoinTree): number {
  return sourcesOf(tree).reduce((mask, { bit }) => mask | bit, 0);
}

export function sourceColumns(source: QuerySource): readonly SourceColumn[] {
  return source.columns.map((column) => ({ source, column }));
}

export function columnsOfTable(table: Table, offset: number): readonly ScopeColumn[] {
  return table.order.map((id) => ({
    name: table.columns[id]!.name,
    type: valueTypeOf(table.columns[id]!.type),
    slot: offset + id,
    origin: { table, column: id },
    isNotNull: !table.columns[id]!.isNullable,
  }));
}
