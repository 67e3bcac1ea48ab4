import { Backoff } from '#cluster/client/backoff';
import { catalogueKey, tablePrefix } from '#kit/sql/keys';
import {
  type ColumnJob,
  type Schema,
  type SchemaJob,
  type IndexJob,
  type TableJob,
  type UndoJob,
  findJob,
  replaceJob,
  withTable,
} from '#kit/sql/schema';
import type { Column } from '#kit/sql/table';
import { Unavailable } from '#kit/unavailable';
import { runIndexJob } from '#labs/lab6b/index-jobs';
import type { Interruption } from '#sql/executor/interruption';

import { withBlock } from './blocked-tables';
import { changeSchema } from './change-schema';
import { deleteRange } from './delete-range';
import { NodeHost } from './node-host';
import { readLiveLeases } from './leases';
import { withJobs } from './schema';
import type { SchemaNode } from './schema-node';

/**
 * Works on a job until it is done. Every step can be repeated, so another node can continue at any point, and two nodes
 * can work on the same job.
 * @throws Unavailable if the cluster does not answer for a long time. Then the job remains in the schema, and a node
 *   continues it later
 */
export async function runJob(node: SchemaNode, job: SchemaJob, interruption?: Interruption): Promise<void> {
  const deadline = node.runtime.now() + node.times.changeMs;
  const backoff = new Backoff(node.runtime);
  for (;;) {
    try {
      return await attempt(node, job, interruption);
    } catch (error) {
      if (!(error instanceof Unavailable) || node.runtime.now() > deadline) throw error;
      await backoff.wait();
    }
  }
}

async function attempt(node: SchemaNode, job: SchemaJob, interruption?: Interruption): Promise<void> {
  switch (job.kind) {
    case 'addIndex':
    case 'dropIndex':
      return runIndexJob(new NodeHost(node, interruption), job);
    case 'deleteTable':
      return deleteTable(node, job);
    case 'addColumn':
      return finish(node, job, (schema) => withShownColumn(schema, job));
    case 'dropColumn':
      return finish(node, job, (schema) => withColumn(schema, job, 'dropped'));
    case 'undo':
      return undo(node, job);
  }
}

/** Drops the indexes, the columns and the copy that a statement has prepared, and lets writes continue. */
async function undo(node: SchemaNode, job: UndoJob): Promise<void> {
  const { tableId, columns, copyId } = job;
  const owner = node.id;
  const removals = job.indexes.map((indexId): IndexJob => ({ kind: 'dropIndex', owner, tableId, indexId }));
  const deletions: TableJob[] = copyId === undefined ? [] : [{ kind: 'deleteTable', owner, tableId: copyId }];
  await finish(node, job, (schema) => {
    let undone = withBlock(schema, job.tables, false);
    for (const column of columns) undone = withColumn(undone, { tableId, column }, 'dropped');
    for (const removal of removals) undone = replaceJob(replaceJob(undone, { ...removal, kind: 'addIndex' }), removal);
    return withJobs(undone, ...removals, ...deletions);
  });
  // Each of these has no effect unless it is in the schema. The upkeep finds the deletion of the copy by itself.
  for (const removal of removals) await runIndexJob(new NodeHost(node), removal);
}

/** Applies `edit` and removes the job from the schema, unless another node has already finished the job. */
function finish(
  node: SchemaNode,
  job: SchemaJob,
  edit: (schema: Schema) => Schema = (schema) => schema,
): Promise<void> {
  return changeSchema(node, (schema) => (findJob(schema, job) === undefined ? schema : replaceJob(edit(schema), job)));
}

function withColumn(
  schema: Schema,
  { tableId, column }: Pick<ColumnJob, 'tableId' | 'column'>,
  state: Column['state'],
): Schema {
  const table = schema.tables.find(({ id }) => id === tableId);
  if (table === undefined) return schema;
  return withTable(schema, {
    ...table,
    columns: table.columns.map((old, id) => (id === column ? { ...old, state } : old)),
  });
}

function withShownColumn(schema: Schema, job: ColumnJob): Schema {
  const changed = withColumn(schema, job, 'public');
  const table = changed.tables.find(({ id }) => id === job.tableId);
  if (table === undefined || table.order.includes(job.column)) return changed;
  const place = job.after === undefined ? table.order.length : table.order.indexOf(job.after) + 1;
  const order = [...table.order.slice(0, place), job.column, ...table.order.slice(place)];
  return { ...changed, tables: changed.tables.map((other) => (other === table ? { ...table, order } : other)) };
}

/** Deletes the data of a dropped table, as soon as no transaction can write the table any more. */
async function deleteTable(node: SchemaNode, job: TableJob): Promise<void> {
  const { version } = node.current;
  const backoff = new Backoff(node.runtime);
  while (await isInUse(node, job.tableId, version)) {
    await backoff.wait();
    await node.refresh();
  }
  await deleteRange(node, tablePrefix({ id: job.tableId }));
  await node.client.run(async (transaction) => transaction.delete(catalogueKey(`id/${job.tableId}`)));
  await finish(node, job);
}

async function isInUse(node: SchemaNode, tableId: number, version: number): Promise<boolean> {
  const leases = await readLiveLeases(node, node.times.commitMs);
  return leases.some((lease) => lease.version < version || lease.older[tableId] !== undefined);
}
