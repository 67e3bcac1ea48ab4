import { type SqlError, unknownColumn } from '#kit/sql/errors';
import type { Column, Table } from '#kit/sql/table';
import type { Row, Value } from '#kit/sql/value';
import { valueTypeOf } from '#sql/catalogue/column-type';
import { invalidJson } from '#sql/catalogue/stored-string';
import { type ColumnTarget, implicitDefault, decodeDefault, toStored } from '#sql/catalogue/stored-value';
import { compileChecks } from '#sql/constraints/checks';
import { type Expression, constant } from '#sql/expressions/expression';
import { publicIdsOf } from '#sql/table-definition/define-table';
import { equalValues } from '#sql/values/compare';
import type { SqlType } from '#sql/values/sql-type';

import { cannotBeNull, defaultOf, hasDefault, noDefault, nowFor } from './column-values';
import type { StatementContext } from './statement-context';

/** A value that a statement gives for a column, with its type. `undefined` stands for the column's default. */
export type ProvidedValue = { readonly value: Value; readonly type: SqlType } | undefined;

/** Turns the values that a statement gives into the values of a table's rows. */
export class RowValues {
  /** The error for the first `CHECK` that a row violates, or for invalid JSON. */
  readonly violationOf: (row: Row) => SqlError | undefined;
  private readonly nowMs: number;
  private readonly hasMode: ColumnTarget['hasMode'];

  /** @param warn if it is given, as for `IGNORE`, a value that does not fit is a warning, and the nearest is stored */
  constructor(
    { planner, settings }: StatementContext,
    private readonly table: Table,
    private readonly warn?: ColumnTarget['warn'],
  ) {
    const { session } = planner.environment;
    this.nowMs = session.startedAtMs;
    this.hasMode = (mode) => settings.hasMode(mode);
    const violatedCheck = settings.checksConstraints ? compileChecks(table, session) : () => undefined;
    const jsonIds = table.order.filter((id) => table.columns[id]!.type.name === 'json');
    this.violationOf = (row) => {
      for (const id of jsonIds) {
        const error = invalidJson(row[id]!, table.columns[id]!);
        if (error !== undefined) return error;
      }
      return violatedCheck(row);
    };
  }

  /** @throws SqlError ER_BAD_FIELD_ERROR */
  columnNamed(name: string): number {
    const found = publicIdsOf(this.table.columns).get(name.toLowerCase());
    if (found === undefined) throw unknownColumn(name);
    return found;
  }

  /**
   * The value to store in a column.
   * @param rowNumber the number of the row in the statement, for error messages
   * @throws SqlError ER_BAD_NULL_ERROR, ER_NO_DEFAULT_FOR_FIELD, and the errors of `toStored`
   */
  stored(id: number, given: ProvidedValue, rowNumber: number): Value {
    const column = this.table.columns[id]!;
    if (given === undefined)
      return hasDefault(column) ? defaultOf(column, this.nowMs) : this.substitute(column, noDefault(column));
    if (given.value !== null) {
      const place = { column: column.name, row: rowNumber, warn: this.warn, hasMode: this.hasMode };
      return toStored(given.value, given.type, column.type, place);
    }
    if (column.isNullable) return null;
    // As in MariaDB, NULL sets a `TIMESTAMP NOT NULL` to the present time.
    return column.type.name === 'timestamp'
      ? nowFor(column, this.nowMs)
      : this.substitute(column, cannotBeNull(column));
  }

  private substitute(column: Column, error: SqlError): Value {
    if (this.warn === undefined) throw error;
    this.warn(error);
    // The empty text is no JSON, so the row is skipped.
    return column.type.name === 'json' ? '' : decodeDefault(implicitDefault(column.type), column);
  }

  /** Compiles `DEFAULT(column)`. */
  defaultValue(name: string): Expression {
    const id = this.columnNamed(name);
    return constant(this.stored(id, undefined, 1), valueTypeOf(this.table.columns[id]!.type));
  }

  /** Whether an update leaves the row as it is. Texts that differ only in case differ, whatever their collation. */
  isSame(old: Row, row: Row): boolean {
    return this.table.order.every((id) => equalValues(row[id]!, old[id]!));
  }

  /** Applies `ON UPDATE CURRENT_TIMESTAMP` to the columns that the statement has not assigned. */
  touch(row: Value[], assigned: readonly number[]): void {
    const { order, columns } = this.table;
    for (const id of order)
      if (columns[id]!.updatesToNow && !assigned.includes(id)) row[id] = nowFor(columns[id]!, this.nowMs);
  }
}
