import { type SqlError, sqlError, unsupported } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';
import { tableNamed } from '#sql/catalogue/schema';
import { buildComparison } from '#sql/expressions/comparisons';
import { Scope, type ScopeColumn, type SourceColumn } from '#sql/expressions/scope';
import type { ExpressionNode, SourceNode } from '#sql/parser/ast';
import { BINARY } from '#sql/values/sql-type';

import { withConditions } from './derived-table';
import { type ColumnPair, checkColumnNames, joinUsing } from './joined-columns';
import type { PlannedQuery, Planner } from './planner';
import { type JoinTree, type QuerySource, columnsOfTable, sourceColumns, sourceMask } from './query-source';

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
  readonly shown: readonly SourceColumn[];
}

/** Reads the `FROM` clause of one query. */
export class SourceBuilder {
  private readonly sources: QuerySource[] = [];
  private width = 0;
  /** The columns that `USING` has merged with a column of the other table. */
  private readonly merged = new Set<ScopeColumn>();
  /** The scopes through which the derived tables reach outer names. */
  private readonly outerScopes: Scope[] = [];

  constructor(
    private readonly planner: Planner,
    private readonly schema: Schema,
    private readonly parent: Scope | undefined,
  ) {}

  build(node: SourceNode): BuiltSources {
    const draft = this.add(node);
    const nullable = nullableIn(draft);
    const sources = this.sources.map((source, position) =>
      this.merged.size === 0 && !nullable.includes(position)
        ? source
        : {
            ...source,
            columns: source.columns.map((column) => ({
              ...column,
              isMerged: this.merged.has(column),
              isNotNull: column.isNotNull === true && !nullable.includes(position),
            })),
          },
    );
    const scope = new Scope(sources, this.parent);
    for (const { outerReferences, usesOfParent, usedSlots } of this.outerScopes) {
      scope.outerReferences += outerReferences;
      scope.usesOfParent |= usesOfParent;
      for (const slot of usedSlots) scope.usedSlots.add(slot);
    }
    const tree = this.finish(draft, sources, scope);
    scope.operands = undefined;
    const bySlot = new Map(sources.flatMap(sourceColumns).map((found) => [found.column.slot, found]));
    return {
      tree,
      sources,
      scope,
      width: this.width,
      shown: draft.shown.map(({ column }) => bySlot.get(column.slot)!),
    };
  }

  private add(node: SourceNode, depth = 0): Draft {
    if (depth === SOURCES_MAX) throw tooManySources();
    if (node.kind !== 'join') {
      const position = node.kind === 'table' ? this.addTable(node) : this.addDerived(node);
      return { kind: 'source', position, shown: sourceColumns(this.sources[position]!) };
    }
    const written = node.isSwapped ? [node.right, node.left] : [node.left, node.right];
    const [first, second] = written.map((side) => this.add(side, depth + 1)) as [Draft, Draft];
    const [left, right] = node.isSwapped ? [second, first] : [first, second];
    const join = { kind: 'join', isOuter: node.isOuter, left, right } as const;
    if (node.using === undefined)
      return { ...join, pairs: [], shown: [...first.shown, ...second.shown], ...(node.on && { on: node.on }) };
    const { pairs, shown } = joinUsing(node.using, left.shown, right.shown);
    for (const [, { column }] of pairs) this.merged.add(column);
    return { ...join, pairs, shown };
  }

  private addTable(node: SourceNode & { readonly kind: 'table' }): number {
    const { planner } = this;
    const { table: name, alias } = node;
    const database = planner.databaseOf(name);
    if (node.span !== undefined) planner.names?.table(node, database);
    const virtual = planner.virtualTable(name);
    if (virtual !== undefined) return this.addQuery(virtual, alias, { keepsNames: virtual.keepsNames });
    const view = planner.findView(name);
    if (view !== undefined) return this.addQuery(planner.planView(view), alias, { isView: true });
    const table = tableNamed(this.schema, database, name.name);
    planner.tables.add(table);
    return this.addSource(alias, {
      table,
      columns: columnsOfTable(table, this.width),
      width: table.columns.length + 1,
    });
  }

  private addDerived({ query, alias, columns: names, sees }: SourceNode & { readonly kind: 'derived' }): number {
    const before = (sees === 'tables before' ? this.sources : []).map((source) => ({
      ...source,
      columns: source.columns.map((column) => ({ ...column, isMerged: this.merged.has(column) })),
    }));
    const scope = new Scope(before, sees === 'nothing' ? undefined : this.parent);
    this.outerScopes.push(scope);
    const planned = this.planner.plan(query, scope);
    checkColumnNames(names ?? planned.columns.map(({ name }) => name));
    const used = before.filter(({ columns }) => columns.some(({ slot }) => scope.usedSlots.has(slot)));
    const uses = used.reduce((mask, { bit }) => mask | bit, 0);
    return this.addQuery(planned, alias, { names, ...(uses !== 0 && { lateral: { scope, uses } }) });
  }

  private addQuery(
    query: PlannedQuery,
    alias: string,
    {
      names,
      ...facts
    }: Pick<QuerySource, 'isView' | 'keepsNames' | 'lateral'> & { readonly names?: readonly string[] | undefined },
  ): number {
    if (names !== undefined && names.length !== query.columns.length)
      throw sqlError(
        'ER_VIEW_WRONG_LIST',
        'In definition of view, derived table or common table expression, SELECT list and column names list have ' +
          'different column counts',
      );
    const offset = this.width;
    const columns = query.columns.map((column, i) => ({
      ...column,
      name: names?.[i] ?? column.name,
      type: column.type.isHexLiteral === true ? BINARY : column.type,
      slot: offset + i,
    }));
    return this.addSource(alias, {
      columns,
      width: columns.length,
      ...facts,
      derived: (conditions) => withConditions(query, conditions, offset, this.planner.environment.session),
    });
  }

  private addSource(alias: string, source: Omit<QuerySource, 'alias' | 'offset' | 'bit'>): number {
    if (this.sources.length === SOURCES_MAX) throw tooManySources();
    if (this.sources.some((other) => other.alias.toLowerCase() === alias.toLowerCase()))
      throw sqlError('ER_NONUNIQ_TABLE', `Not unique table/alias: '${alias}'`);
    this.sources.push({ alias, offset: this.width, bit: 1 << this.sources.length, ...source });
    this.width += source.width;
    return this.sources.length - 1;
  }

  private finish(draft: Draft, sources: readonly QuerySource[], scope: Scope): JoinTree {
    if (draft.kind === 'source') return { kind: 'source', source: sources[draft.position]! };
    const { session } = this.planner.environment;
    const equal = draft.pairs.map(([left, right]) =>
      buildComparison('=', scope.read(left), scope.read(right), session),
    );
    const [left, right] = [this.finish(draft.left, sources, scope), this.finish(draft.right, sources, scope)];
    const slots = new Set(draft.shown.map(({ column }) => column.slot));
    scope.operands = { mask: sourceMask(left) | sourceMask(right), slots };
    const conditions = [...equal, ...this.planner.conditions(draft.on, scope, 'on clause', draft.isOuter)];
    return { kind: 'join', isOuter: draft.isOuter, left, right, conditions };
  }
}

/** The tree of joins before its conditions are compiled. `shown` has the columns of `*` for this part of the tree. */
type Draft = { readonly shown: readonly SourceColumn[] } & (
  | { readonly kind: 'source'; readonly position: number }
  | {
      readonly kind: 'join';
      readonly isOuter: boolean;
      readonly left: Draft;
      readonly right: Draft;
      readonly on?: ExpressionNode;
      readonly pairs: readonly ColumnPair[];
    }
);

function tooManySources(): SqlError {
  return unsupported(`more than ${SOURCES_MAX} tables in a join`);
}

/** The sources whose columns an outer join can fill with NULL. */
function nullableIn(draft: Draft): readonly number[] {
  if (draft.kind === 'source') return [];
  return [...nullableIn(draft.left), ...(draft.isOuter ? positionsOf(draft.right) : nullableIn(draft.right))];
}

function positionsOf(draft: Draft): readonly number[] {
  return draft.kind === 'source' ? [draft.position] : [...positionsOf(draft.left), ...positionsOf(draft.right)];
}
