import { SqlError, unknownColumn } from '#kit/sql/errors';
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
}

/** A table or a derived table of a query. */
export interface ScopeSource {
  readonly alias: string;
  readonly columns: readonly ScopeColumn[];
  /** The source's bit in the mask `Expression.uses`. */
  readonly bit: number;
}

export interface ColumnReference {
  readonly name: string;
  readonly table?: string;
}

/** The names that the expressions of a query can use. A subquery can also use those of the query around it. */
export class Scope {
  /** The current row of this query, which its correlated subqueries read. */
  private current: Row = [];
  /** The tables of the enclosing query that this subquery reads, as a bit mask: see `Expression.uses`. */
  usesOfParent = 0;
  /** The positions of the columns that expressions refer to. An index with all of these columns covers the query. */
  usedSlots = new Set<number>();
  /** Whether this subquery refers to an enclosing query. An uncorrelated subquery runs only once. */
  isCorrelated = false;

  constructor(
    readonly sources: readonly ScopeSource[],
    private readonly parent?: Scope,
  ) {}

  /** @throws SqlError 1052 if several tables have the column, 1054 if none has */
  column(reference: ColumnReference, place?: string): Expression {
    const found = this.find(reference);
    if (found === undefined)
      throw unknownColumn(
        reference.table === undefined ? reference.name : `${reference.table}.${reference.name}`,
        place,
      );
    return found;
  }

  find(reference: ColumnReference): Expression | undefined {
    const own = this.findOwn(reference);
    if (own !== undefined) {
      const { slot, type } = own.column;
      this.usedSlots.add(slot);
      return { type, evaluate: (row) => row[slot]!, uses: own.source.bit, isConstant: false, subqueries: [], slot };
    }
    const outer = this.parent?.find(reference);
    if (outer === undefined) return undefined;
    this.isCorrelated = true;
    this.usesOfParent |= outer.uses;
    const parent = this.parent!;
    const evaluate = (): Value => outer.evaluate(parent.current);
    return { type: outer.type, evaluate, uses: 0, isConstant: false, subqueries: [], isOfOuterRow: true };
  }

  /** Returns the positions of the columns that expressions have referred to since the last call, and resets the set. */
  takeUsedSlots(): ReadonlySet<number> {
    const used = this.usedSlots;
    this.usedSlots = new Set();
    return used;
  }

  private findOwn({
    name,
    table,
  }: ColumnReference): { readonly source: ScopeSource; readonly column: ScopeColumn } | undefined {
    const lower = name.toLowerCase();
    const sources =
      table === undefined
        ? this.sources
        : this.sources.filter(({ alias }) => alias.toLowerCase() === table.toLowerCase());
    const found = sources.flatMap((source) =>
      source.columns
        .filter((column) => column.name.toLowerCase() === lower && !(table === undefined && column.isMerged === true))
        .map((column) => ({ source, column })),
    );
    if (found.length > 1) throw new SqlError(1052, '23000', `Column '${name}' in field list is ambiguous`);
    return found[0];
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
