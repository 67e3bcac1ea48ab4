import { type SqlError, sqlError, unknownColumn } from '#kit/sql/errors';
import type { Table } from '#kit/sql/table';
import type { AggregateNode } from '#sql/parser/ast';
import type { SqlType } from '#sql/values/sql-type';
import type { Row, Value } from '#kit/sql/value';

import type { Expression } from './expression';

/** A column that expressions can name. */
export interface ScopeColumn {
  readonly name: string;
  readonly type: SqlType;
  /** The column's position in the rows of the query. */
  readonly slot: number;
  /**
   * Whether `USING` has merged this column with its counterpart in the other table. `SELECT *` omits it, but
   * `table.column` still finds it.
   */
  readonly isMerged?: boolean;
  readonly origin?: ColumnOrigin;
  readonly isNotNull?: boolean;
}

/** A stored column. */
export interface ColumnOrigin {
  readonly table: Table;
  /** The id of the column in `table`. */
  readonly column: number;
}

/** A table or a derived table of a query. */
export interface ScopeSource {
  readonly alias: string;
  /** Missing unless the source is a stored table. */
  readonly table?: Table;
  readonly columns: readonly ScopeColumn[];
  /** The source's bit in the mask `Expression.uses`. */
  readonly bit: number;
}

export interface SourceColumn {
  readonly source: ScopeSource;
  readonly column: ScopeColumn;
}

export interface ColumnReference {
  readonly name: string;
  readonly table?: string;
  readonly database?: string;
}

export interface JoinOperands {
  /** Their tables, as a bit mask. */
  readonly mask: number;
  /** The positions of the columns that a name without a table can mean. A later `USING` does not change them. */
  readonly slots: ReadonlySet<number>;
}

/** The names that the expressions of a query can use. A subquery can also use those of the query around it. */
export class Scope {
  /** The current row of this query, which its correlated subqueries read. */
  private current: Row = [];
  /** The tables of the enclosing query that this subquery reads, as a bit mask: see `Expression.uses`. */
  usesOfParent = 0;
  /** The positions of the columns that expressions refer to. An index with all of these columns covers the query. */
  usedSlots = new Set<number>();
  /** How often this subquery refers to an enclosing query. */
  outerReferences = 0;
  /** Whether this query or one of its subqueries uses a variable to which the statement assigns. */
  usesAssignedVariables = false;
  /** While an `ON` is compiled, the operands of its join. It cannot see the other tables of this query. */
  operands: JoinOperands | undefined;
  /** Adds an aggregate to this query. Missing while a clause is compiled that cannot have aggregates. */
  aggregate: ((node: AggregateNode) => Expression) | undefined;
  /** Resolves a name of the select list, for subqueries. Missing while a clause is compiled that cannot see them. */
  alias: ((name: string) => Expression | undefined) | undefined;
  private byName: ColumnsByName | undefined;

  constructor(
    readonly sources: readonly ScopeSource[],
    readonly parent?: Scope,
  ) {}

  /** The number of scopes around this one. */
  get depth(): number {
    return this.parent === undefined ? 0 : this.parent.depth + 1;
  }

  /** A scope with the same names, in which a trial compilation leaves no marks on this one. */
  forTrial(): Scope {
    const trial = new Scope(this.sources, this.parent);
    trial.byName = this.byName ??= columnsByName(this.sources);
    trial.operands = this.operands;
    return trial;
  }

  /** Whether this subquery refers to an enclosing query. An uncorrelated subquery runs only once. */
  get isCorrelated(): boolean {
    return this.outerReferences > 0;
  }

  /** @throws SqlError ER_NON_UNIQ_ERROR if several tables have the column, ER_BAD_FIELD_ERROR if none has */
  column(reference: ColumnReference, place?: string): Expression {
    const own = this.findOwn(reference, place);
    return own === undefined ? this.outerColumn(reference, place) : this.read(own);
  }

  /** Like `column`, but looks only in the enclosing queries. */
  outerColumn(reference: ColumnReference, place?: string): Expression {
    const found = this.findOuter(reference, place);
    if (found === undefined)
      throw unknownColumn(
        [reference.database, reference.table, reference.name].filter((name) => name !== undefined).join('.'),
        place,
      );
    return found;
  }

  private findOuter(reference: ColumnReference, place?: string): Expression | undefined {
    const { parent } = this;
    if (parent === undefined) return undefined;
    const own = parent.findOwn(reference, place);
    const outer = own ? parent.read(own) : (parent.findOuter(reference, place) ?? parent.findAlias(reference));
    return outer && this.fromParent(outer);
  }

  private findAlias({ name, table }: ColumnReference): Expression | undefined {
    const found = table === undefined ? this.alias?.(name) : undefined;
    return found?.subqueries.length === 0 ? found : undefined;
  }

  read({ source, column }: SourceColumn): Expression {
    const { slot, type } = column;
    this.usedSlots.add(slot);
    const evaluate: Expression['evaluate'] = (row) => row[slot]!;
    const isNotNullDate = isDeclaredNotNull(column) && ['date', 'datetime'].includes(type.declared?.name ?? '');
    return { type, evaluate, uses: source.bit, isConstant: false, subqueries: [], slot, isNotNullDate };
  }

  /** An expression of the enclosing query, as this subquery sees it. */
  fromParent(outer: Expression): Expression {
    this.outerReferences++;
    this.usesOfParent |= outer.uses;
    const parent = this.parent!;
    const evaluate = (): Value => outer.evaluate(parent.current);
    const { type, isNotNullDate } = outer;
    return { type, evaluate, uses: 0, isConstant: false, subqueries: [], isOfOuterRow: true, isNotNullDate };
  }

  /** Returns the positions of the columns that expressions have referred to since the last call, and resets the set. */
  takeUsedSlots(): ReadonlySet<number> {
    const used = this.usedSlots;
    this.usedSlots = new Set();
    return used;
  }

  /** Looks a column up in the tables of this query only. */
  findOwn(reference: ColumnReference, place = 'field list'): SourceColumn | undefined {
    const found = this.matches(reference);
    // Only an upsert can have two tables of one name. As in MySQL, the name with a database means the target then.
    if (found.length > 1 && reference.database === undefined) throw ambiguousColumn(reference.name, place);
    return found[0];
  }

  /** The columns of this query's tables that a reference can mean. */
  matches(reference: ColumnReference): readonly SourceColumn[] {
    const { operands } = this;
    const named = this.allMatches(reference);
    if (reference.table !== undefined)
      return operands ? named.filter(({ source }) => (source.bit & operands.mask) !== 0) : named;
    return named.filter(({ column }) => (operands ? operands.slots.has(column.slot) : column.isMerged !== true));
  }

  /** Like `matches`, but also with the columns that `USING` has merged, or that an `ON` cannot see. */
  allMatches({ name, table, database }: ColumnReference): readonly SourceColumn[] {
    const named = (this.byName ??= columnsByName(this.sources)).get(name.toLowerCase()) ?? [];
    if (table === undefined) return named;
    return named.filter(({ source }) => source.alias.toLowerCase() === table.toLowerCase() && isIn(source, database));
  }

  /** Sets the current row, which correlated subqueries read, for the duration of `work`. */
  async withRow<Result>(row: Row, work: () => Promise<Result>): Promise<Result> {
    const before = this.current;
    this.current = row;
    try {
      return await work();
    } finally {
      this.current = before;
    }
  }
}

export function ambiguousColumn(name: string, place: string): SqlError {
  return sqlError('ER_NON_UNIQ_ERROR', `Column '${name}' in ${place} is ambiguous`);
}

/** Unlike `isNotNull`, this also holds on the inner side of an outer join. */
function isDeclaredNotNull({ origin, isNotNull = false }: ScopeColumn): boolean {
  return origin === undefined ? isNotNull : !origin.table.columns[origin.column]!.isNullable;
}

/** The keys are in lower case. */
type ColumnsByName = ReadonlyMap<string, readonly SourceColumn[]>;

function columnsByName(sources: readonly ScopeSource[]): ColumnsByName {
  const found = new Map<string, SourceColumn[]>();
  for (const source of sources)
    for (const column of source.columns) {
      const name = column.name.toLowerCase();
      const named = found.get(name);
      if (named === undefined) found.set(name, [{ source, column }]);
      else named.push({ source, column });
    }
  return found;
}

function isIn({ table }: ScopeSource, database: string | undefined): boolean {
  return database === undefined || table === undefined || table.database.toLowerCase() === database.toLowerCase();
}
