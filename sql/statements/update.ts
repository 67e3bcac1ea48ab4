import { SqlError, unsupported } from '#kit/sql/errors';
import { rowKey } from '#kit/sql/keys';
import type { RowChange, StoredRow } from '#kit/sql/row-change';
import { type Table, autoIncrementColumn } from '#kit/sql/table';
import type { Row, Value } from '#kit/sql/value';
import { BATCH_ROWS, ForeignKeyWriter } from '#sql/constraints/foreign-key-writer';
import { compile } from '#sql/expressions/compile';
import { type Expression, evaluateWithQueries } from '#sql/expressions/expression';
import type { ColumnReference } from '#sql/expressions/scope';
import type { Assignment, UpdateNode } from '#sql/parser/ast';
import type { BuiltSources } from '#sql/planner/build-sources';
import type { QuerySource } from '#sql/planner/query-source';
import { changedRow } from '#sql/rows/key-row';

import { SeenRows, findRows, planRowsToChange, storedRowOf } from './found-rows';
import { RowValues } from './row-values';
import type { StatementContext, WriteResult } from './statement-context';

/** A table that an `UPDATE` changes, with its assignments. */
interface Target {
  readonly source: QuerySource;
  readonly table: Table;
  readonly values: RowValues;
  /** A `value` of `undefined` stands for `DEFAULT`. */
  readonly assignments: { readonly id: number; readonly value: Expression | undefined }[];
}

type Update = Required<RowChange>;

export async function update(context: StatementContext, node: UpdateNode): Promise<WriteResult> {
  const planned = planRowsToChange(context.planner, node);
  const targets = compileAssignments(context, planned.built, node.assignments);
  for (const { table } of targets) context.tracked.willWrite(table, context.node.current);
  const rows = await findRows(context, planned);
  // Compute all rows before the first write, because subqueries in the assignments may read the tables.
  const updates = targets.map((): Update[] => []);
  let [matchedRows, affectedRows] = [0, 0];
  let failure: SqlError | undefined;
  try {
    for (const [i, target] of targets.entries()) matchedRows += await computeAll(context, target, rows, updates[i]!);
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    failure = error;
  }
  // Write also after a failure, because an error of an earlier row comes first.
  const writer = new ForeignKeyWriter(context);
  for (const [i, target] of targets.entries()) affectedRows += await writeAll(context, writer, target, updates[i]!);
  if (failure !== undefined) throw failure;
  return {
    affectedRows,
    matchedRows,
    info: `Rows matched: ${matchedRows}  Changed: ${affectedRows}  Warnings: ${context.settings.warningCount}`,
  };
}

function compileAssignments(
  context: StatementContext,
  { scope, sources }: BuiltSources,
  assignments: readonly Assignment[],
): readonly Target[] {
  const targets = new Map<QuerySource, Target>();
  const targetOf = (column: ColumnReference): Target => {
    const { slot } = scope.column(column);
    const source = sources.find(({ offset, width }) => slot !== undefined && slot >= offset && slot < offset + width);
    if (source?.table === undefined) throw unsupported(`UPDATE of a view or a derived table (column ${column.name})`);
    const { table } = source;
    return targets.get(source) ?? { source, table, values: new RowValues(context, table), assignments: [] };
  };
  const defaultValue = (name: string): Expression => targetOf({ name }).values.defaultValue(name);
  const compileContext = { ...context.planner.context(scope), defaultValue };
  for (const { column: name, table, database, value } of assignments) {
    const target = targetOf({
      name,
      ...(table !== undefined && { table }),
      ...(database !== undefined && { database }),
    });
    targets.set(target.source, target);
    const isDefault = value.kind === 'default' && value.column === undefined;
    const compiled = isDefault ? undefined : compile(value, compileContext);
    const id = target.values.columnNamed(name);
    // A missing default is an error even if no row matches.
    if (isDefault) target.values.stored(id, undefined, 1);
    target.assignments.push({ id, value: compiled });
  }
  return [...targets.values()];
}

/**
 * Applies the assignments to the found rows, adds those that change to `updates`, and locks the others. Each assignment
 * sees the values that the earlier ones have set, as in MySQL.
 * @returns the number of the table's rows that were found
 */
async function computeAll(
  { tracked, execution: { interruption, memory } }: StatementContext,
  { source, table, values, assignments }: Target,
  rows: readonly Row[],
  updates: Update[],
): Promise<number> {
  const { offset } = source;
  const assigned = assignments.map(({ id }) => id);
  const seen = new SeenRows();
  let matched = 0;
  for (const found of rows) {
    if (interruption.isDue) await interruption.pause();
    const old = storedRowOf(source, found);
    if (old === undefined || !seen.isNew(old)) continue;
    matched++;
    const all: Value[] = found.slice();
    for (const { id, value } of assignments) {
      const given = value && { value: await evaluateWithQueries(value, all, interruption), type: value.type };
      all[offset + id] = values.stored(id, given, matched);
    }
    const row = all.slice(offset, offset + table.columns.length);
    if (values.isSame(old.row, row)) {
      // A concurrent write of this row must conflict, or the two statements could each keep a part of their result.
      tracked.transaction.lock(rowKey(table, old.handle));
      continue;
    }
    memory.takeGrowth(old.row, row);
    values.touch(row, assigned);
    updates.push({ old, next: changedRow(table, old, row) });
  }
  return matched;
}

/** @returns the number of changed rows */
async function writeAll(
  { ids, execution: { interruption } }: StatementContext,
  writer: ForeignKeyWriter,
  target: Target,
  updates: readonly Update[],
): Promise<number> {
  const { table, values } = target;
  const automatic = autoIncrementColumn(table);
  let written = 0;
  for (let i = 0; i < updates.length; i += BATCH_ROWS) {
    const batch = updates.slice(i, i + BATCH_ROWS);
    await writer.prepare(table, batch);
    for (const computed of batch) {
      const old = writer.rows.current(table, computed.old);
      if (old === undefined) continue;
      const next = old === computed.old ? computed.next : rebased(target, computed.next, old);
      if (interruption.isDue) await interruption.pause();
      const violation = values.violationOf(next.row);
      if (violation !== undefined) throw violation;
      await writer.write(table, { old, next });
      written++;
      const id = automatic === undefined ? null : next.row[automatic];
      if (typeof id === 'bigint' && id !== old.row[automatic!]) await ids.used(table, id);
    }
  }
  return written;
}

/** Applies the assigned values to a row that the statement has changed since it was found. */
function rebased({ table, values, assignments }: Target, computed: StoredRow, current: StoredRow): StoredRow {
  const row = current.row.slice();
  const assigned = assignments.map(({ id }) => id);
  for (const id of assigned) row[id] = computed.row[id]!;
  values.touch(row, assigned);
  return changedRow(table, current, row);
}
