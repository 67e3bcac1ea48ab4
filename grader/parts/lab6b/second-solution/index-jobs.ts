// Adds and drops indexes step by step, and takes over the jobs of dead nodes.
import { SqlError } from '#kit/sql/errors';
import {
  type IndexJob,
  type Schema,
  type SchemaJob,
  findJob,
  indexOf,
  replaceJob,
  withIndexState,
} from '#kit/sql/schema';
import type { SchemaHost } from '#kit/sql/schema-host';
import type { Index, IndexState, Table } from '#kit/sql/table';
import { backfillIndex } from '#labs/lab6b/backfill-index';
import { stateAfter, stateBefore } from '#labs/lab6b/index-states';

/** The codes with which a backfill says that the index cannot be built: a duplicate, and too many conflicts. */
const CANNOT_BUILD = [1062, 1205];

export async function runIndexJob(host: SchemaHost, job: IndexJob): Promise<void> {
  for (let schema = await host.readSchema(); findJob(schema, job); schema = await host.readSchema()) {
    const found = indexOf(schema, job);
    const state = found?.index.state;
    // Choice: entries are also deleted if the whole table is gone. That is redundant, and harmless.
    if (job.kind === 'dropIndex' && !found) await host.deleteEntries({ id: job.tableId }, { id: job.indexId });
    if (job.kind === 'addIndex' && found && state === 'backfill') {
      const failure = await tryBackfill(host, found.table, found.index);
      if (failure) return abandon(host, job, failure);
    }
    await changeIfStill(host, job, state, (newest) => nextSchema(newest, job, state));
  }
}

/** Edits the schema, unless the job is gone or its index has left `state`. `undefined` stands for an absent index. */
function changeIfStill(
  host: SchemaHost,
  job: IndexJob,
  state: IndexState | undefined,
  edit: (schema: Schema) => Schema,
): Promise<void> {
  return host.changeSchema((schema) =>
    findJob(schema, job) && indexOf(schema, job)?.index.state === state ? edit(schema) : schema,
  );
}

function nextSchema(schema: Schema, job: IndexJob, state: IndexState | undefined): Schema {
  const next = state && (job.kind === 'addIndex' ? stateAfter(state) : stateBefore(state));
  if (!next) return replaceJob(schema, job);
  return withIndexState(next === 'public' ? replaceJob(schema, job) : schema, job, next);
}

async function tryBackfill(host: SchemaHost, table: Table, index: Index): Promise<SqlError | undefined> {
  try {
    await backfillIndex(host, table, index);
    return undefined;
  } catch (error) {
    if (error instanceof SqlError && CANNOT_BUILD.includes(error.code)) return error;
    throw error;
  }
}

async function abandon(host: SchemaHost, job: IndexJob, failure: SqlError): Promise<void> {
  const drop: IndexJob = { ...job, kind: 'dropIndex' };
  // Choice: the page does not say how the job turns around. One version changes its kind and takes the first step back.
  await changeIfStill(host, job, 'backfill', (schema) => nextSchema(replaceJob(schema, job, drop), drop, 'backfill'));
  await runIndexJob(host, drop);
  // If the index is still there, another node has built it meanwhile.
  if (!indexOf(await host.readSchema(), job)) throw failure;
}

export async function adoptJob<Job extends SchemaJob>(host: SchemaHost, job: Job): Promise<Job | undefined> {
  if ((await host.liveNodes()).includes(job.owner)) return undefined;
  let adopted: Job | undefined;
  await host.changeSchema((schema) => {
    adopted = findJob(schema, job)?.owner === job.owner ? { ...job, owner: host.id } : undefined;
    return adopted ? replaceJob(schema, job, adopted) : schema;
  });
  return adopted;
}
