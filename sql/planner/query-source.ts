import type { Table } from '#kit/sql/table';
import type { Expression } from '#sql/expressions/expression';
import type { ScopeColumn, ScopeSource } from '#sql/expressions/scope';
import type { PlanNode } from '#sql/executor/plan-node';
import { valueTypeOf } from '#sql/catalogue/column-type';

/** A table, or a query in its place, of a `FROM` clause. */
export interface QuerySource extends ScopeSource {
  /** Missing: a derived table. */
  readonly table?: Table;
  /** The plan of a derived table. Its rows have their values at their places. */
  readonly derived?: PlanNode;
  /** The position of its first value in the rows of the query. */
  readonly offset: number;
  /** The number of its values. Behind the columns of a table, there is the handle of the row. */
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

/** The bits of all sources: see `Expression.uses`. */
export function maskOf(tree: JoinTree): number {
  return sourcesOf(tree).reduce((mask, { bit }) => mask | bit, 0);
}

export function columnsOfTable(table: Table, offset: number): readonly ScopeColumn[] {
  return table.order.map((id) => ({
    name: table.columns[id]!.name,
    type: valueTypeOf(table.columns[id]!.type),
    slot: offset + id,
  }));
}
