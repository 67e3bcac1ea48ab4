import { SqlError, unsupported } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';
import { tableNamed } from '#sql/catalogue/schema';
import { compared } from '#sql/expressions/conditions';
import type { Expression } from '#sql/expressions/expression';
import { Scope, type ScopeColumn, type ScopeSource } from '#sql/expressions/scope';
import type { ExpressionNode, SourceNode, TableName } from '#sql/parser/ast';
import type { Table } from '#kit/sql/table';

import { DerivedTable } from './derived-table';
import type { PlannedQuery, Planner } from './planner';
import { type JoinTree, type QuerySource, columnsOfTable } from './query-source';

/** The maximum number of tables in a join. Each table needs a bit in `Expression.uses`. */
const SOURCES_MAX = 30;

/** The resolved `FROM` clause of a query. */
export interface BuiltSources {
  readonly tree: JoinTree;
  readonly sources: readonly QuerySource[];
  readonly scope: Scope;
  /** The number of values in the rows of the query. */
  readonly width: number;
  /** The columns of `SELECT *`, in their order. */
  readonly shown: readonly ShownColumn[];
}

export interface ShownColumn {
  readonly source: ScopeSource;
  readonly column: ScopeColumn;
}

/** Reads the `FROM` clause of one query. */
export class SourceBuilder {
  private readonly sources: QuerySource[] = [];
  private width = 0;
  /** The columns that `USING` has merged with a column of the other table. */
  private readonly merged = new Set<ScopeColumn>();

  constructor(
    private readonly planner: Planner,
    private readonly schema: Schema,
    private readonly parent: Scope | undefined,
  ) {}

  build(node: SourceNode): BuiltSources {
    const draft = this.add(node);
    const sources = this.sources.map((source) => ({
      ...source,
      columns: source.columns.map((column) => (this.merged.has(column) ? { ...column, isMerged: true } : column)),
    }));
    // A derived table yields rows in the layout of the whole query, so it needs the final width.
    const placed = sources.map((source) =>
      source.derived instanceof DerivedTable ? { ...source, derived: source.derived.withWidth(this.width) } : source,
    );
    const scope = new Scope(placed, this.parent);
    return {
      tree: this.finish(draft, placed, scope),
      sources: placed,
      scope,
      width: this.width,
      shown: shownColumns(draft, placed),
    };
  }

  private add(node: SourceNode): Draft {
    if (node.kind === 'table') return { kind: 'source', position: this.addTable(node.table, node.alias) };
    if (node.kind === 'derived')
      return { kind: 'source', position: this.addQuery(this.planner.plan(node.query), node.alias, node.columns) };
    const [first, second] = node.isSwapped ? [node.right, node.left] : [node.left, node.right];
    const added = [this.add(first), this.add(second)] as const;
    const [left, right] = node.isSwapped ? [added[1], added[0]] : added;
    const pairs = (node.using ?? []).map((name) => this.merge(name, added[0], added[1], node.isSwapped === true));
    return {
      kind: 'join',
      isOuter: node.isOuter,
      isSwapped: node.isSwapped === true,
      left,
      right,
      pairs,
      ...(node.on && { on: node.on }),
    };
  }

  private addTable(name: TableName, alias: string): number {
    const virtual = this.planner.virtualTable(name);
    if (virtual !== undefined) return this.addQuery(virtual, alias);
    const table = tableNamed(this.schema, this.planner.databaseOf(name), name.name);
    return this.addSource(alias, {
      table,
      columns: columnsOfTable(table, this.width),
      width: table.columns.length + 1,
    });
  }

  private addQuery(query: PlannedQuery, alias: string, names?: readonly string[]): number {
    if (names !== undefined && names.length !== query.columns.length)
      throw new SqlError(
        1353,
        'HY000',
        'In definition of view, derived table or common table expression, SELECT list and column names list have ' +
          'different column counts',
      );
    const columns = query.columns.map(({ name, type }, i) => ({
      name: names?.[i] ?? name,
      type,
      slot: this.width + i,
    }));
    return this.addSource(alias, {
      columns,
      width: columns.length,
      derived: new DerivedTable(query.node, alias, this.width, columns.length),
    });
  }

  private addSource(
    alias: string,
    source: Pick<QuerySource, 'columns' | 'width'> & { table?: Table; derived?: DerivedTable },
  ): number {
    if (this.sources.length === SOURCES_MAX) throw unsupported(`more than ${SOURCES_MAX} tables in a join`);
    if (this.sources.some((other) => other.alias.toLowerCase() === alias.toLowerCase()))
      throw new SqlError(1066, '42000', `Not unique table/alias: '${alias}'`);
    this.sources.push({ alias, offset: this.width, bit: 1 << this.sources.length, ...source });
    this.width += source.width;
    return this.sources.length - 1;
  }

  /**
   * Resolves `USING (name)` to the two columns that must be equal. `SELECT *` shows only one of them: that of the
   * preserved side of the join.
   */
  private merge(name: string, first: Draft, second: Draft, isSwapped: boolean): readonly [ScopeColumn, ScopeColumn] {
    const [left, right] = [this.columnIn(first, name), this.columnIn(second, name)];
    this.merged.add(isSwapped ? left : right);
    return [left, right];
  }

  private columnIn(draft: Draft, name: string): ScopeColumn {
    const found = positionsOf(draft)
      .flatMap((position) => this.sources[position]!.columns)
      .find((column) => column.name.toLowerCase() === name.toLowerCase() && !this.merged.has(column));
    if (found === undefined) throw new SqlError(1054, '42S22', `Unknown column '${name}' in 'from clause'`);
    return found;
  }

  private finish(draft: Draft, sources: readonly QuerySource[], scope: Scope): JoinTree {
    if (draft.kind === 'source') return { kind: 'source', source: sources[draft.position]! };
    const equal = draft.pairs.map(([left, right]) =>
      compared('=', this.columnAt(left, sources, scope), this.columnAt(right, sources, scope)),
    );
    const conditions = [...equal, ...this.planner.conditions(draft.on, scope, 'on clause')];
    return {
      kind: 'join',
      isOuter: draft.isOuter,
      left: this.finish(draft.left, sources, scope),
      right: this.finish(draft.right, sources, scope),
      conditions,
    };
  }

  private columnAt({ slot, name }: ScopeColumn, sources: readonly QuerySource[], scope: Scope): Expression {
    const source = sources.find(({ offset, width }) => slot >= offset && slot < offset + width)!;
    return scope.column({ name, table: source.alias });
  }
}

/** The tree of joins before its conditions are compiled. */
type Draft =
  | { readonly kind: 'source'; readonly position: number }
  | {
      readonly kind: 'join';
      readonly isOuter: boolean;
      readonly isSwapped: boolean;
      readonly left: Draft;
      readonly right: Draft;
      readonly on?: ExpressionNode;
      readonly pairs: readonly (readonly [ScopeColumn, ScopeColumn])[];
    };

function positionsOf(draft: Draft): readonly number[] {
  return draft.kind === 'source' ? [draft.position] : [...positionsOf(draft.left), ...positionsOf(draft.right)];
}

/**
 * Lists the columns of `SELECT *`. The columns named in `USING` come first. The others follow in the order in which
 * their tables appear in the query.
 */
function shownColumns(draft: Draft, sources: readonly QuerySource[]): readonly ShownColumn[] {
  const all = sources.flatMap((source) =>
    source.columns.filter(({ isMerged }) => isMerged !== true).map((column) => ({ source, column })),
  );
  const names = usingNames(draft);
  const isFirst = ({ column }: ShownColumn): boolean => names.includes(column.name.toLowerCase());
  return [...all.filter(isFirst), ...all.filter((shown) => !isFirst(shown))];
}

function usingNames(draft: Draft): readonly string[] {
  if (draft.kind === 'source') return [];
  return [
    ...usingNames(draft.left),
    ...usingNames(draft.right),
    ...draft.pairs.map(([{ name }]) => name.toLowerCase()),
  ];
}
