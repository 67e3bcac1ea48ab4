import { SqlError, unknownColumn } from '#kit/sql/errors';
import type { SqlType } from '#sql/values/sql-type';
import type { Row, Value } from '#kit/sql/value';

import type { Expression } from './expression';

/** A column that expressions can name. */
export interface ScopeColumn {
  readonly name: string;
  readonly type: SqlType;
  /** Its position in the rows of the query. */
  readonly slot: number;
  /** The table of `USING` whose column is not shown again. It can still be named with its table. */
  readonly isMerged?: boolean;
}

/** A table or a derived table of a query. */
export interface ScopeSource {
  readonly alias: string;
  readonly columns: readonly ScopeColumn[];
  /** Its bit in `Expression.uses`. */
  readonly bit: number;
}

export interface ColumnReference {
  readonly name: string;
  readonly table?: string;
}

/** The names that the expressions of a query can use. A subquery can also use those of the query around it. */
export class Scope {
  /** The row for which subqueries run. */
  private current: Row = [];
  /** What this subquery uses of the query around it: see `Expression.uses`. */
  usesOfParent = 0;
  /** The columns that expressions have named, by their positions. An index that has all of them is enough. */
  usedSlots = new Set<number>();
  /** Whether it uses any query around it. Otherwise, it runs once. */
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

  /** The columns that expressions have named since the last call. */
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

  /** Calls `work`, whose subqueries see this row. */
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
