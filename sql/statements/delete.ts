import { sqlError, unsupported } from '#kit/sql/errors';
import type { Table } from '#kit/sql/table';
import type { Row } from '#kit/sql/value';
import { BATCH_ROWS, ForeignKeyWriter } from '#sql/constraints/foreign-key-writer';
import type { DeleteNode } from '#sql/parser/ast';
import { type QuerySource, findSource } from '#sql/planner/query-source';

import { SeenRows, findRows, planRowsToChange, storedRowOf } from './found-rows';
import type { StatementContext, WriteResult } from './statement-context';

export async function deleteRows(context: StatementContext, node: DeleteNode): Promise<WriteResult> {
  const planned = planRowsToChange(context.planner, node);
  const targets = node.targets.map((target) => {
    const { name } = target;
    const source = findSource(planned.built.sources, target);
    if (source === undefined) throw sqlError('ER_UNKNOWN_TABLE', `Unknown table '${name}' in MULTI DELETE`);
    if (source.table === undefined) throw unsupported(`DELETE from a view or a derived table (${name})`);
    return { source, table: source.table };
  });
  const twice = targets.find(({ source }, i) => targets.findIndex((other) => other.source === source) < i);
  if (twice !== undefined) throw sqlError('ER_NONUNIQ_TABLE', `Not unique table/alias: '${twice.source.alias}'`);
  for (const { table } of targets) context.tracked.willWrite(table, context.node.current);
  let affectedRows = 0;
  // As in MariaDB, a row that a cascade has deleted does not count for the limit, so further rows take its place.
  for (;;) {
    const rows = await findRows(context, planned);
    affectedRows += await deleteFound(context, targets, rows, planned.limit - affectedRows);
    if (rows.length < planned.limit || affectedRows === planned.limit) return { affectedRows };
  }
}

/** @returns the number of deleted rows, without those of cascades */
async function deleteFound(
  context: StatementContext,
  targets: readonly { readonly source: QuerySource; readonly table: Table }[],
  rows: readonly Row[],
  countMax: number,
): Promise<number> {
  const writer = new ForeignKeyWriter(context);
  let affectedRows = 0;
  for (const { source, table } of targets) {
    const seen = new SeenRows();
    for (let i = 0; i < rows.length; i += BATCH_ROWS) {
      const { interruption } = context.execution;
      if (interruption.isDue) await interruption.pause();
      const batch = rows.slice(i, i + BATCH_ROWS).flatMap((row) => storedRowOf(source, row) ?? []);
      const changes = batch.filter((row) => seen.isNew(row)).map((old) => ({ old }));
      await writer.prepare(table, changes);
      for (const change of changes) {
        const old = writer.rows.current(table, change.old);
        if (old === undefined) continue;
        await writer.write(table, { old });
        if (++affectedRows === countMax) return affectedRows;
      }
    }
  }
  return affectedRows;
}
