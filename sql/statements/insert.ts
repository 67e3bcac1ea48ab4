import { assert } from '#kit/assert';
import { compareBytes } from '#kit/bytes';
import type { ErrorName } from '#kit/sql/error-codes';
import { type SqlError, isSqlError, sqlError, unknownColumn } from '#kit/sql/errors';
import type { RowChange, RowConflict, StoredRow } from '#kit/sql/row-change';
import { type Table, autoIncrementColumn } from '#kit/sql/table';
import type { Row, Value } from '#kit/sql/value';
import { isSameName } from '#sql/catalogue/schema';
import { toStored } from '#sql/catalogue/stored-value';
import { BATCH_ROWS, ForeignKeyWriter } from '#sql/constraints/foreign-key-writer';
import { referencesOf } from '#sql/constraints/references';
import type { Assignment, InsertNode } from '#sql/parser/ast';
import { changedRow } from '#sql/rows/key-row';
import { INTEGER } from '#sql/values/sql-type';

import { handleFor } from './column-values';
import { listedRows, queriedRows } from './insert-source';
import { type ProvidedValue, RowValues } from './row-values';
import type { StatementContext, WriteResult } from './statement-context';
import { StatementIds } from './statement-ids';
import { Upsert } from './upsert';

/** From this number of rows with ascending keys on, one scan finds duplicates faster than a read per row. */
const SEQUENCE_ROWS_MIN = 32;

/** The errors that make `IGNORE` skip a row: duplicates, foreign keys and checks. */
const IGNORED_ERRORS: readonly ErrorName[] = [
  'ER_DUP_ENTRY',
  'ER_ROW_IS_REFERENCED_2',
  'ER_NO_REFERENCED_ROW_2',
  'ER_FOREIGN_DUPLICATE_KEY_WITH_CHILD_INFO',
  'ER_CONSTRAINT_FAILED',
];

/** Executes `INSERT` and `REPLACE`. */
export function insert(context: StatementContext, node: InsertNode): Promise<WriteResult> {
  const { tracked, planner } = context;
  const table = planner.tableToWrite(node.table);
  for (const assignment of [...(node.assignments ?? []), ...node.onDuplicate]) checkQualifiers(assignment, table);
  tracked.willWrite(table, context.node.current);
  return new Inserter(context, node, table).run();
}

/** @throws SqlError ER_BAD_FIELD_ERROR if the assigned column is qualified with another table or database */
function checkQualifiers({ database, table, column }: Assignment, target: Table): void {
  if (isSameName(table ?? target.name, target.name) && isSameName(database ?? target.database, target.database)) return;
  throw unknownColumn([database, table, column].filter((name) => name !== undefined).join('.'));
}

/** A row whose values are stored ones. It has no handle yet. */
interface NewRow {
  readonly row: Row;
  /** The number of the row in the statement, starting at 1. */
  readonly number: number;
  readonly needsId: boolean;
  /** The values of the query that `ON DUPLICATE KEY UPDATE` reads. */
  readonly source: Row;
}

class Inserter {
  private writer: ForeignKeyWriter;
  private readonly values: RowValues;
  private readonly ids: StatementIds;
  private readonly columns: readonly number[];
  private readonly automatic: number | undefined;
  private upsert: Upsert | undefined;
  private readonly counts = { records: 0, inserted: 0, deleted: 0, updated: 0, unchanged: 0 };
  private insertId: bigint | undefined;
  /** The last row that the statement has tried to insert, or the row that an upsert has found for it. */
  private lastRow: Row = [];

  constructor(
    private readonly context: StatementContext,
    private readonly node: InsertNode,
    private readonly table: Table,
  ) {
    this.writer = new ForeignKeyWriter(context);
    this.values = new RowValues(context, table, node.ignoresDuplicates ? (warning) => this.warn(warning) : undefined);
    this.ids = new StatementIds(context, table, node.rows?.length);
    this.automatic = autoIncrementColumn(table);
    this.columns = node.columns?.map((name) => this.values.columnNamed(name)) ?? table.order;
    const unseen = new Set(this.columns);
    const twice = this.columns.find((id) => !unseen.delete(id));
    if (twice !== undefined)
      throw sqlError('ER_FIELD_SPECIFIED_TWICE', `Column '${table.columns[twice]!.name}' specified twice`);
  }

  async run(): Promise<WriteResult> {
    const { context, node, table, columns, values } = this;
    const query = node.query && context.planner.plan(node.query);
    if (node.onDuplicate.length > 0) this.upsert = new Upsert(context, node, table, values, query?.from);
    if (context.planner.hasSubqueries) context.protectReads();
    const rows = await (query === undefined
      ? listedRows(context, node, columns.length, values)
      : queriedRows(context, query, columns.length, this.upsert?.sourceColumns));
    const omitted = this.omittedValues();
    const batch: NewRow[] = [];
    let skipped: Row | undefined;
    for (const [i, given] of rows.entries()) {
      if (context.execution.interruption.isDue) await context.execution.interruption.pause();
      let next: NewRow;
      try {
        next = this.newRow(omitted, given, i + 1);
        const violation = values.violationOf(next.row);
        skipped = violation && next.row;
        if (violation !== undefined) this.fail(violation);
      } catch (error) {
        // An error of an earlier row comes first.
        await this.insertAll(batch);
        throw error;
      }
      if (skipped !== undefined) continue;
      if (batch.length === BATCH_ROWS || batch[0]?.needsId === !next.needsId) await this.insertAll(batch.splice(0));
      batch.push(next);
    }
    await this.insertAll(batch);
    if (node.query === undefined) this.lastRow = skipped ?? this.lastRow;
    return this.result(rows.length);
  }

  /** A row with the defaults of the columns that the statement omits. Hidden and dropped columns stay empty. */
  private omittedValues(): Row {
    const row = new Array<Value>(this.table.columns.length);
    const given = new Set(this.columns);
    for (const id of this.table.order)
      if (!given.has(id)) row[id] = id === this.automatic ? null : this.values.stored(id, undefined, 1);
    return row;
  }

  private newRow(omitted: Row, given: readonly ProvidedValue[], number: number): NewRow {
    const { automatic, columns, values } = this;
    const row = omitted.slice();
    for (const [i, id] of columns.entries())
      row[id] = id === automatic && (given[i]?.value ?? null) === null ? null : values.stored(id, given[i], number);
    const id = automatic === undefined ? undefined : row[automatic];
    // Dump tools set `NO_AUTO_VALUE_ON_ZERO`, so that a row with the id 0 keeps it.
    const needsId = id === null || (id === 0n && !this.context.settings.hasMode('NO_AUTO_VALUE_ON_ZERO'));
    return { row, number, needsId, source: given.slice(columns.length).map((value) => value!.value) };
  }

  /** @param rows either all of them need an id, or none */
  private async insertAll(rows: readonly NewRow[]): Promise<void> {
    if (rows.length === 0) return;
    const { table, automatic } = this;
    const { needsId } = rows[0]!;
    const firstRowId = table.primaryKey.length > 0 ? 0n : await this.allocateRowIds(BigInt(rows.length));
    // Prefetch with the ids that the rows get if all of them are inserted.
    const firstId = needsId ? await this.ids.peek() : undefined;
    const expected = rows.map(({ row }, i) =>
      this.keyed(firstId === undefined ? row : row.with(automatic!, firstId + BigInt(i)), firstRowId + BigInt(i)),
    );
    const isGenerated = table.primaryKey.length === 0 || (needsId && table.primaryKey[0] === automatic);
    const isSequence = isGenerated ? rows.length > 1 : rows.length >= SEQUENCE_ROWS_MIN && isAscending(expected);
    await this.writer.prepare(
      table,
      expected.map((next) => ({ next })),
      isSequence,
    );
    for (const [i, row] of rows.entries()) {
      this.counts.records++;
      try {
        await this.insertRow(row, expected[i]!, firstRowId + BigInt(i));
      } catch (error) {
        this.fail(error);
      }
      this.ids.endRow();
    }
  }

  private keyed(row: Row, rowId: bigint): StoredRow {
    return { row, handle: handleFor(this.table, row, rowId) };
  }

  /**
   * Allocates the numbers that identify rows without a primary key. If the table's counter serves an `AUTO_INCREMENT`
   * column, they come from the counter 0, which no table has. Their first bit keeps them apart from the table's own.
   */
  private async allocateRowIds(count: bigint): Promise<bigint> {
    const { ids } = this.context;
    return this.automatic === undefined
      ? ids.next(this.table, count)
      : 2n ** 63n + (await ids.next({ id: 0, version: 0 }, count));
  }

  private async insertRow(given: NewRow, expected: StoredRow, rowId: bigint): Promise<void> {
    const { table, automatic, ids } = this;
    let next = expected;
    let removed = 0;
    for (let skip = 1n; ;) {
      if (given.needsId) {
        const id = this.checkedId(await ids.peek(), given.number);
        if (id !== next.row[automatic!]) next = this.keyed(next.row.with(automatic!, id), rowId);
      }
      this.lastRow = next.row;
      const conflict = await this.writer.tryToWrite(table, { next });
      if (conflict === undefined) break;
      await this.countDuplicate(next.row);
      if (conflict.index === undefined && table.primaryKey.length === 0) {
        // Imported rows have these numbers. Skip more and more of them.
        skip *= 2n;
        next = this.keyed(next.row, (rowId = (await this.allocateRowIds(skip)) + skip - 1n));
      } else if (given.needsId && (conflict.index?.columns ?? table.primaryKey)[0] === automatic) {
        // Another server has inserted a row with an explicit id that equals the generated one.
        await ids.markUsed(next.row[automatic!] as bigint);
      } else if (this.node.isReplace) {
        // A wrong solution of lab6a could keep the removed row, and the statement would never end.
        assert(removed++ <= table.indexes.length, 'REPLACE has more conflicts than the table has keys');
        await this.remove(conflict, next);
      } else if (this.upsert !== undefined) return this.updateInstead(conflict, next, given);
      else throw this.writer.rows.writerOf(table).duplicate(conflict, next.row);
    }
    this.counts.inserted++;
    await this.useId(next.row);
    if (given.needsId) this.insertId ??= next.row[automatic!] as bigint;
  }

  /** @throws SqlError HA_ERR_AUTOINC_ERANGE if the column cannot hold the id */
  private checkedId(id: bigint, row: number): Value {
    const { name: column, type } = this.table.columns[this.automatic!]!;
    const warn = ({ message }: SqlError): never => {
      throw sqlError('HA_ERR_AUTOINC_ERANGE', message);
    };
    return toStored(id, INTEGER, type, { column, row, warn });
  }

  private useId(row: Row): Promise<void> | undefined {
    const id = this.automatic === undefined ? null : row[this.automatic];
    return typeof id === 'bigint' ? this.ids.markUsed(id) : undefined;
  }

  /** In InnoDB, the id of a duplicate row raises the table's counter only in `REPLACE` and `INSERT … SELECT`. */
  private async countDuplicate(row: Row): Promise<void> {
    const { automatic, node } = this;
    const id = automatic === undefined ? null : row[automatic];
    if (typeof id === 'bigint' && (node.isReplace || node.query !== undefined))
      await this.context.ids.used(this.table, id);
  }

  /**
   * @throws SqlError ER_DUP_ENTRY if the row that is in the way is no duplicate, and so must not be replaced or updated
   */
  private async duplicateRow(conflict: RowConflict, next: StoredRow): Promise<StoredRow> {
    const old = (await this.writer.rows.read(this.table, conflict.handle))!;
    const writer = this.writer.rows.writerOf(this.table);
    if (writer.isDuplicate(conflict, old.row, next.row)) return old;
    const { message } = writer.duplicate(conflict, next.row);
    const advice = 'This index of an earlier release counts weights instead of characters. Drop it and add it again';
    throw sqlError('ER_DUP_ENTRY', `${message}. ${advice}`);
  }

  /** `REPLACE`: deletes the row that is in the way. */
  private async remove(conflict: RowConflict, next: StoredRow): Promise<void> {
    const { table, writer } = this;
    const old = await this.duplicateRow(conflict, next);
    await writer.write(table, { old });
    // MariaDB updates the row in place if it can, and then does not count a row that stays the same.
    const isInPlace =
      writer.rows.writerOf(table).isLastUniqueKey(conflict) &&
      referencesOf(this.context.tracked.schema, table).fromChildren.length === 0;
    if (!isInPlace || !this.values.isSame(old.row, next.row)) this.counts.deleted++;
  }

  private async updateInstead(conflict: RowConflict, next: StoredRow, { source, number }: NewRow): Promise<void> {
    const { table } = this;
    const old = await this.duplicateRow(conflict, next);
    const row = await this.upsert!.apply({ old: old.row, inserted: next.row, source }, number);
    this.lastRow = row ?? old.row;
    if (row === undefined) return void this.counts.unchanged++;
    this.context.execution.memory.takeGrowth(old.row, row);
    const violation = this.values.violationOf(row);
    if (violation !== undefined) throw violation;
    const duplicate = await this.tryToUpdate({ old, next: changedRow(table, old, row) });
    if (duplicate !== undefined) throw this.writer.rows.writerOf(table).duplicate(duplicate, row);
    this.counts.updated++;
    await this.useId(row);
  }

  /** Like `ForeignKeyWriter.tryToWrite`. With `IGNORE`, an error leaves nothing of the change and its cascades. */
  private async tryToUpdate(change: RowChange): Promise<RowConflict | undefined> {
    const { table } = this;
    const { transaction } = this.context.tracked;
    const mayCascade = this.node.ignoresDuplicates && this.writer.referencesOf(table).fromChildren.length > 0;
    const savepoint = mayCascade ? transaction.savepoint() : undefined;
    try {
      return await this.writer.tryToWrite(table, change);
    } catch (error) {
      if (savepoint === undefined) throw error;
      transaction.rollbackTo(savepoint);
      // The caches of the writer are outdated now.
      this.writer = new ForeignKeyWriter(this.context);
      throw error;
    }
  }

  /** Throws the error of a row, unless `IGNORE` makes it a warning. */
  private fail(error: unknown): undefined {
    if (!this.node.ignoresDuplicates || !isSqlError(error, ...IGNORED_ERRORS)) throw error;
    return void this.warn(error);
  }

  private warn(warning: SqlError): void {
    this.context.settings.warn(warning);
  }

  private result(rows: number): WriteResult {
    const { insertId, automatic, node } = this;
    const { records, inserted, deleted, updated, unchanged } = this.counts;
    const warnings = this.context.settings.warningCount;
    const affectedRows = inserted + deleted + 2 * updated;
    const duplicates = node.ignoresDuplicates ? records - inserted - updated : deleted + updated;
    const lastId = automatic === undefined || affectedRows === 0 ? null : this.lastRow[automatic];
    const hasInfo = rows > 1 || node.query !== undefined;
    return {
      affectedRows,
      matchedRows: affectedRows + unchanged,
      ...(insertId !== undefined && { insertId }),
      ...(typeof lastId === 'bigint' && { reportedId: BigInt.asUintN(64, lastId) }),
      ...(hasInfo && { info: `Records: ${records}  Duplicates: ${duplicates}  Warnings: ${warnings}` }),
    };
  }
}

function isAscending(rows: readonly StoredRow[]): boolean {
  return rows.every(({ handle }, i) => i === 0 || compareBytes(rows[i - 1]!.handle, handle) < 0);
}
