import { SqlError, unknownColumn } from '#kit/sql/errors';
import { valueTypeOf } from '#sql/catalogue/column-type';
import { type Table, autoIncrementColumn, findColumn } from '#kit/sql/table';
import { tableNamed } from '#sql/catalogue/schema';
import { toStored } from '#sql/catalogue/stored-value';
import { collectRows } from '#sql/executor/plan-node';
import { compile } from '#sql/expressions/compile';
import { type Expression, evaluateWithQueries } from '#sql/expressions/expression';
import { Scope } from '#sql/expressions/scope';
import type { ExpressionNode, InsertNode } from '#sql/parser/ast';
import { columnsOfTable } from '#sql/planner/query-source';
import { readRow } from '#sql/rows/read-row';
import type { StoredRow } from '#kit/sql/row-change';
import { RowWriter } from '#sql/rows/row-writer';
import { rowKey } from '#kit/sql/keys';
import { equalValues } from '#sql/values/compare';
import type { SqlType } from '#sql/values/sql-type';
import type { Row, Value } from '#kit/sql/value';

import { checkNotNull, defaultOf, handleFor, nowFor } from './column-values';
import type { StatementContext, WriteResult } from './statement-context';

/** A value that the statement gives for a column, with its type. `undefined` stands for the column's default. */
type Given = { readonly value: Value; readonly type: SqlType } | undefined;

/** How many rows are checked for duplicate keys in one batch of reads. */
const BATCH_ROWS = 256;

/** Executes `INSERT` and `REPLACE`. */
export async function insert(context: StatementContext, node: InsertNode): Promise<WriteResult> {
  const { use, planner } = context;
  const table = tableNamed(use.schema, planner.databaseOf(node.table), node.table.name);
  use.willWrite(table, context.node.current);
  const inserter = new Inserter(context, node, table);
  const rows = node.query === undefined ? await inserter.listedRows() : await inserter.queriedRows();
  for (let i = 0; i < rows.length; i += BATCH_ROWS) await inserter.insertAll(rows.slice(i, i + BATCH_ROWS), i);
  return inserter.result(rows.length);
}

interface NewRow extends StoredRow {
  /** Whether the server generated the row's handle. The generated handles of one statement are usually consecutive. */
  readonly isGenerated: boolean;
}

class Inserter {
  private readonly writer: RowWriter;
  private readonly columns: readonly number[];
  private affectedRows = 0;
  private insertId: bigint | undefined;

  constructor(
    private readonly context: StatementContext,
    private readonly node: InsertNode,
    private readonly table: Table,
  ) {
    this.writer = new RowWriter(context.use.transaction, table);
    this.columns = node.columns?.map((name) => this.columnNamed(name)) ?? table.order;
    if (new Set(this.columns).size < this.columns.length)
      throw new SqlError(1110, '42000', 'A column is specified twice');
  }

  private columnNamed(name: string): number {
    const found = findColumn(this.table, name);
    if (found === undefined) throw unknownColumn(name);
    return found;
  }

  async listedRows(): Promise<Given[][]> {
    const context = this.context.planner.context(new Scope([]));
    const found: Given[][] = [];
    for (const [i, row] of this.node.rows!.entries()) {
      // An empty row, `VALUES ()`, gives every column its default.
      const isEmpty = row.length === 0 && this.node.columns === undefined;
      if (row.length !== this.columns.length && !isEmpty)
        throw new SqlError(1136, '21S01', `Column count doesn't match value count at row ${i + 1}`);
      const values: Given[] = [];
      for (const node of row) values.push(await this.given(node, (other) => compile(other, context)));
      found.push(values);
    }
    return found;
  }

  private async given(
    node: ExpressionNode,
    compiled: (node: ExpressionNode) => Expression,
    row: Row = [],
  ): Promise<Given> {
    if (node.kind === 'default' && node.column === undefined) return undefined;
    const expression = compiled(node);
    return { value: await evaluateWithQueries(expression, row), type: expression.type };
  }

  /**
   * Reads all rows of the query in `INSERT … SELECT` before the first one is written, because the query may read the
   * target table.
   */
  async queriedRows(): Promise<Given[][]> {
    const { planner, execution } = this.context;
    const query = planner.plan(this.node.query!);
    if (query.columns.length !== this.columns.length)
      throw new SqlError(1136, '21S01', "Column count doesn't match value count at row 1");
    const rows = await collectRows(query.node, execution);
    return rows.map((row) => query.columns.map(({ type }, i) => ({ value: row[i]!, type })));
  }

  async insertAll(rows: readonly (readonly Given[])[], before: number): Promise<void> {
    const news: NewRow[] = [];
    for (const [i, values] of rows.entries()) news.push(await this.newRow(values, before + i + 1));
    if (news.length > 1 && news.every(({ isGenerated }) => isGenerated)) await this.writer.prepareSequence(news);
    else await this.writer.prepare(news.map((next) => ({ next })));
    for (const next of news) await this.insertRow(next);
  }

  private async newRow(values: readonly Given[], rowNumber: number): Promise<NewRow> {
    const { table, context } = this;
    const nowMs = context.planner.environment.session.startedAtMs;
    // Columns that are hidden or dropped stay empty, and are not stored.
    const row = new Array<Value>(table.columns.length);
    const automatic = autoIncrementColumn(table);
    for (const [i, id] of this.columns.entries()) {
      const given = values[i];
      if (given !== undefined)
        row[id] = toStored(given.value, given.type, table.columns[id]!.type, {
          column: table.columns[id]!.name,
          row: rowNumber,
        });
    }
    for (const id of table.order)
      if (row[id] === undefined) row[id] = id === automatic ? null : defaultOf(table.columns[id]!, nowMs);
    const isGenerated =
      automatic !== undefined && (row[automatic] === null || (row[automatic] === 0n && !this.keepsZero()));
    if (isGenerated) await this.generate(row, automatic);
    else if (automatic !== undefined) await context.ids.used(table, row[automatic] as bigint);
    checkNotNull(table, row);
    const hasKey = table.primaryKey.length > 0;
    const handle = handleFor(table, row, hasKey ? 0n : await context.ids.next(table));
    return { row, handle, isGenerated: hasKey ? isGenerated && table.primaryKey[0] === automatic : true };
  }

  /**
   * Whether the SQL mode has `NO_AUTO_VALUE_ON_ZERO`: an inserted 0 is then stored instead of generating an id. Dump
   * tools set this mode.
   */
  private keepsZero(): boolean {
    return String(this.context.planner.environment.session.variable('sql_mode', true)).includes(
      'NO_AUTO_VALUE_ON_ZERO',
    );
  }

  private async generate(row: Value[], automatic: number): Promise<void> {
    const { name, type } = this.table.columns[automatic]!;
    const value = await this.context.ids.next(this.table);
    row[automatic] = toStored(value, valueTypeOf(type), type, { column: name, row: 1 });
    this.insertId ??= value;
  }

  private async insertRow(next: NewRow): Promise<void> {
    for (;;) {
      const conflict = await this.writer.tryToWrite({ next });
      if (conflict === undefined) break;
      // Another server has already inserted a row with an explicit id that equals the generated one. Retry with the
      // next id.
      if (next.isGenerated && conflict.index === undefined) return this.insertRow(await this.withNextNumber(next));
      if (this.node.isReplace) await this.remove(conflict.handle);
      else if (this.node.onDuplicate.length > 0) return this.updateInstead(next, conflict.handle);
      else if (this.node.ignoresDuplicates) return;
      else throw this.writer.duplicate(conflict, next.row);
    }
    this.affectedRows++;
  }

  private async withNextNumber(next: NewRow): Promise<NewRow> {
    if (this.table.primaryKey.length === 0)
      return { ...next, handle: handleFor(this.table, next.row, await this.context.ids.next(this.table)) };
    const row = next.row.slice();
    const automatic = autoIncrementColumn(this.table)!;
    const isFirst = this.insertId === row[automatic];
    if (isFirst) this.insertId = undefined;
    await this.generate(row, automatic);
    return { ...next, row, handle: handleFor(this.table, row) };
  }

  private async stored(handle: Uint8Array): Promise<StoredRow> {
    const value = await this.context.use.transaction.get(rowKey(this.table, handle));
    return { handle, row: readRow(this.table, value!) };
  }

  private async remove(handle: Uint8Array): Promise<void> {
    await this.writer.write({ old: await this.stored(handle) });
    this.affectedRows++;
  }

  /** `ON DUPLICATE KEY UPDATE`: the assignments see the old row, and the new values with `VALUES(column)`. */
  private async updateInstead(next: StoredRow, handle: Uint8Array): Promise<void> {
    const { table, context } = this;
    const old = await this.stored(handle);
    const scope = new Scope([{ alias: table.name, columns: columnsOfTable(table, 0), bit: 1 }]);
    const newValue = (name: string): Expression => ({
      type: valueTypeOf(table.columns[this.columnNamed(name)]!.type),
      evaluate: () => next.row[this.columnNamed(name)]!,
      uses: 0,
      isConstant: false,
      subqueries: [],
    });
    const compileContext = { ...context.planner.context(scope), newValue };
    const nowMs = context.planner.environment.session.startedAtMs;
    const row = old.row.slice();
    for (const { column, value } of this.node.onDuplicate) {
      const id = this.columnNamed(column);
      const given = await this.given(value, (node) => compile(node, compileContext), row);
      row[id] =
        given === undefined
          ? defaultOf(table.columns[id]!, nowMs)
          : toStored(given.value, given.type, table.columns[id]!.type, { column, row: 1 });
    }
    if (table.order.every((id) => equalValues(row[id]!, old.row[id]!))) return;
    const assigned = this.node.onDuplicate.map(({ column }) => this.columnNamed(column));
    for (const id of table.order)
      if (table.columns[id]!.updatesToNow && !assigned.includes(id)) row[id] = nowFor(table.columns[id]!, nowMs);
    checkNotNull(table, row);
    await this.writer.write({
      old,
      next: { row, handle: table.primaryKey.length > 0 ? handleFor(table, row) : handle },
    });
    this.affectedRows += 2;
  }

  result(rows: number): WriteResult {
    const info =
      rows > 1 ? { info: `Records: ${rows}  Duplicates: ${Math.max(0, rows - this.affectedRows)}  Warnings: 0` } : {};
    return {
      affectedRows: this.affectedRows,
      ...(this.insertId !== undefined && { insertId: this.insertId }),
      ...info,
    };
  }
}
