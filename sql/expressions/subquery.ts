import { SqlError } from '#kit/sql/errors';
import { comparisonType, hashKey } from '#sql/values/compare';
import { convert } from '#sql/values/convert';
import { INTEGER } from '#sql/values/sql-type';
import { type Row, type Value, booleanOf } from '#kit/sql/value';

import type { PlannedSubquery } from './compile-context';
import { type Expression, type RunsBefore, convertedTo } from './expression';
import type { Scope } from './scope';

/** Runs a subquery and holds its result. A correlated subquery runs for each row, an uncorrelated one only once. */
class QueryResult<Result> implements RunsBefore {
  private hasRun = false;
  private found: Result | undefined;

  constructor(
    private readonly query: PlannedSubquery,
    private readonly around: Scope,
    private readonly maxRows: number,
    private readonly resultOf: (rows: readonly Row[]) => Result,
  ) {}

  get result(): Result {
    return this.found as Result;
  }

  async run(row: Row): Promise<void> {
    if (this.hasRun && !this.query.scope.isCorrelated) return;
    this.found = this.resultOf(await this.around.withRow(row, () => this.query.rows(this.maxRows)));
    this.hasRun = true;
  }

  expression(type: Expression['type'], operands: readonly Expression[], evaluate: (row: Row) => Value): Expression {
    const uses = operands.reduce((all, operand) => all | operand.uses, this.query.scope.usesOfParent);
    return {
      type,
      evaluate,
      uses,
      isConstant: false,
      subqueries: [...operands.flatMap(({ subqueries }) => subqueries), this],
    };
  }
}

function onlyColumn({ columns }: PlannedSubquery): PlannedSubquery['columns'][number] {
  if (columns.length !== 1) throw new SqlError(1241, '21000', 'Operand should contain 1 column(s)');
  return columns[0]!;
}

/** A subquery that is used as a value. It must have one column and at most one row. */
export function scalarSubquery(query: PlannedSubquery, around: Scope): Expression {
  const { type } = onlyColumn(query);
  const result = new QueryResult(query, around, 2, (rows) => {
    if (rows.length > 1) throw new SqlError(1242, '21000', 'Subquery returns more than 1 row');
    return rows[0]?.[0] ?? null;
  });
  return result.expression(type, [], () => result.result);
}

export function existsSubquery(query: PlannedSubquery, around: Scope): Expression {
  const result = new QueryResult(query, around, 1, (rows) => booleanOf(rows.length > 0));
  return result.expression(INTEGER, [], () => result.result);
}

export function inSubquery(operand: Expression, query: PlannedSubquery, around: Scope): Expression {
  const column = onlyColumn(query);
  const type = comparisonType(operand.type, column.type);
  const converted = convertedTo(type, operand);
  const result = new QueryResult(
    query,
    around,
    Infinity,
    (rows) => new Set(rows.map(([value]) => hashKey(convert(value!, column.type, type)))),
  );
  return result.expression(INTEGER, [converted], (row) => {
    const value = converted.evaluate(row);
    const known = result.result;
    // `x IN (empty result)` is false, even if x is NULL.
    if (known.size === 0) return booleanOf(false);
    if (value !== null && known.has(hashKey(value))) return booleanOf(true);
    return value === null || known.has(hashKey(null)) ? null : booleanOf(false);
  });
}
