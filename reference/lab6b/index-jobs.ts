/**
 * Part 6b: adds and drops indexes, step by step. The job and the state of the index are in the
 * schema, so any node can continue the work of a dead node. That node may also come back, and then
 * two nodes work on the same job.
 *
 * `findJob`, `indexOf`, `replaceJob` and `withIndexState` are in `#kit/sql/schema`, and `SqlError`
 * is in `#kit/sql/errors`.
 */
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
import type { IndexState } from '#kit/sql/table';

import { backfillIndex } from './backfill-index';
import { stateAfter, stateBefore } from './index-states';

/**
 * Works on a job until it is no longer in the schema. Another node may do some of its steps, or all
 * of them.
 *
 * - `addIndex`: the index passes through all states up to `public`. In the state `backfill`, the
 *   entries of older rows are written. The change to `public` also removes the job.
 * - `dropIndex`: the index passes through the states in the other direction. When it is absent, its
 *   entries are deleted. Then the job is removed.
 * - If the table is dropped meanwhile, the job is removed.
 *
 * @throws SqlError if the index cannot be built. The index is dropped before this error is thrown.
 *   Every other error, such as `Unavailable`, leaves the job as it is, and the node calls this
 *   function again
 *
 * @hint
 * In each round, read the schema and do one step. Decide inside `edit` whether the step is still
 * due: the job must be there, and the index must have the state from which the step begins. If the
 * index cannot be built, replace the job with one that drops it, and run that job.
 */
export async function runIndexJob(host: SchemaHost, job: IndexJob): Promise<void> {
  for (
    let schema = await host.readSchema();
    findJob(schema, job) !== undefined;
    schema = await host.readSchema()
  ) {
    const found = indexOf(schema, job);
    if (found === undefined) {
      await host.deleteEntries({ id: job.tableId }, { id: job.indexId });
      await host.changeSchema((newest) =>
        findJob(newest, job) === undefined ? newest : replaceJob(newest, job),
      );
      return;
    }
    const { table, index } = found;
    if (job.kind === 'addIndex' && index.state === 'backfill') {
      try {
        await backfillIndex(host, table, index);
      } catch (error) {
        if (error instanceof SqlError) await giveUp(host, job);
        throw error;
      }
    }
    await host.changeSchema((newest) => withNextState(newest, job, index.state));
  }
}

/**
 * The schema after the step that begins in the state `from`. Nothing changes if another node has
 * done the step.
 */
function withNextState(schema: Schema, job: IndexJob, from: IndexState): Schema {
  if (findJob(schema, job) === undefined || indexOf(schema, job)?.index.state !== from) {
    return schema;
  }
  if (job.kind === 'dropIndex') return withIndexState(schema, job, stateBefore(from));
  const next = stateAfter(from)!;
  const changed = withIndexState(schema, job, next);
  return next === 'public' ? replaceJob(changed, job) : changed;
}

/** The index cannot be built, so it is dropped. */
async function giveUp(host: SchemaHost, job: IndexJob): Promise<void> {
  const removal: IndexJob = { ...job, kind: 'dropIndex' };
  await host.changeSchema((schema) =>
    findJob(schema, job) === undefined ? schema : replaceJob(schema, job, removal),
  );
  await runIndexJob(host, removal);
}

/**
 * Makes this node the owner of a job whose owner has died. Several nodes can try this at the same
 * time, and only one of them gets the job.
 *
 * @returns the job with its new owner; `undefined` if its owner is alive, if another node has taken
 *   it, or if it is done
 *
 * @hint
 * Check inside `edit` that the job still has the dead owner. The last call of `edit` decides the
 * result.
 */
export async function adoptJob<Job extends SchemaJob>(
  host: SchemaHost,
  job: Job,
): Promise<Job | undefined> {
  if ((await host.liveNodes()).includes(job.owner)) return undefined;
  const own: Job = { ...job, owner: host.id };
  let isTaken = false;
  await host.changeSchema((schema) => {
    isTaken = findJob(schema, job)?.owner === job.owner;
    return isTaken ? replaceJob(schema, job, own) : schema;
  });
  return isTaken ? own : undefined;
}
