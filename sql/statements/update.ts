import { unknownColumn, unsupported } from '#kit/sql/errors';
import { type Table, findColumn } from '#kit/sql/table';
import { toStored } from '#sql/catalogue/stored-value';
import { compile } from '#sql/expressions/compile';
import { type Expression, evaluateWithQueries } from '#sql/expressions/expression';
import type { Assignment, UpdateNode } from '#sql/parser/ast';
import type { BuiltSources } from '#sql/planner/build-sources';
import type { QuerySource } from '#sql/planner/query-source';
import type { RowChange } from '#kit/sql/row-change';
import { RowWriter } from '#sql/rows/row-writer';
import { equalValues } from '#sql/values/compare';
import type { Row, Value } from '#kit/sql/value';

import { checkNotNull, defaultOf, handleFor, nowFor } from './column-values';
import { SeenRows, findRows, planRowsToChange, storedRowOf } from './found-rows';
import type { StatementContext, WriteResult } from './statement-context';

interface CompiledAssignment {
  readonly source: QuerySource & { readonly table: Table };
  readonly column: number;
  /** The new value. `undefined` stands for `DEFAULT`. */
  readonly value: Expression | undefined;
}

const BATCH_ROWS = 256;

export async function update(context: StatementContext, node: UpdateNode): Promise<WriteResult> {
  const planned = planRowsToChange(context, node);
  const assignments = node.assignments.map((assignment) => compileAssignment(context, planned.built, assignment));
  const sources = [...new Set(assignments.map(({ source }) => source))];
  for (const { table } of sources) context.use.willWrite(table, context.node.current);
  const rows = await findRows(context, planned);
  let [matchedRows, affectedRows] = [0, 0];
  for (const source of sources) {
    const own = assignments.filter((assignment) => assignment.source === source);
    const changes: RowChange[] = [];
    const seen = new SeenRows();
    for (const row of rows) {
      const old = storedRowOf(source, row);
      if (old === undefined || !seen.isNew(old)) continue;
      matchedRows++;
      const next = await changedRow(context, source, own, row);
      if (next !== undefined)
        changes.push({
          old,
          next: { row: next, handle: source.table.primaryKey.length > 0 ? handleFor(source.table, next) : old.handle },
        });
    }
    await writeAll(context, source.table, changes);
    affectedRows += changes.length;
  }
  return { affectedRows, matchedRows, info: `Rows matched: ${matchedRows}  Changed: ${affectedRows}  Warnings: 0` };
}

export async function writeAll({ use }: StatementContext, table: Table, changes: readonly RowChange[]): Promise<void> {
  const writer = new RowWriter(use.transaction, table);
  for (let i = 0; i < changes.length; i += BATCH_ROWS) {
    const batch = changes.slice(i, i + BATCH_ROWS);
    await writer.prepare(batch);
    for (const change of batch) await writer.write(change);
  }
}

function compileAssignment(
  { planner }: StatementContext,
  built: BuiltSources,
  { column, table, value }: Assignment,
): CompiledAssignment {
  const { slot } = built.scope.column({ name: column, ...(table !== undefined && { table }) });
  const source = built.sources.find(
    ({ offset, width }) => slot !== undefined && slot >= offset && slot < offset + width,
  );
  if (source?.table === undefined) throw unsupported(`UPDATE of a derived table (column ${column})`);
  const id = findColumn(source.table, column);
  if (id === undefined) throw unknownColumn(column);
  const isDefault = value.kind === 'default' && value.column === undefined;
  return {
    source: source as CompiledAssignment['source'],
    column: id,
    value: isDefault ? undefined : compile(value, planner.context(built.scope)),
  };
}

/**
 * Applies the assignments of an `UPDATE` to a row. Each assignment sees the values that the earlier ones have set, as
 * in MySQL.
 * @returns `undefined` if the row stays the same
 */
async function changedRow(
  { planner }: StatementContext,
  { table, offset }: CompiledAssignment['source'],
  assignments: readonly CompiledAssignment[],
  found: Row,
): Promise<Row | undefined> {
  const nowMs = planner.environment.session.startedAtMs;
  const all: Value[] = found.slice();
  for (const { column: id, value } of assignments) {
    const column = table.columns[id]!;
    all[offset + id] =
      value === undefined
        ? defaultOf(column, nowMs)
        : toStored(await evaluateWithQueries(value, all), value.type, column.type, { column: column.name, row: 1 });
  }
  if (assignments.every(({ column }) => equalValues(all[offset + column]!, found[offset + column]!))) return undefined;
  const row = all.slice(offset, offset + table.columns.length);
  const assigned = new Set(assignments.map(({ column }) => column));
  for (const id of table.order)
    if (table.columns[id]!.updatesToNow && !assigned.has(id)) row[id] = nowFor(table.columns[id]!, nowMs);
  checkNotNull(table, row);
  return row;
}
