// Part lab6b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6b`. `npx typekv docs lab6b` opens the lesson.
/**
 * Part 6b: adds and drops indexes, step by step. The job and the state of the
 * index are in the schema, so any node can continue the work of a dead node.
 * That node may also come back, and then two nodes work on the same job.
 *
 * `findJob`, `indexOf`, `replaceJob` and `withIndexState` are in
 * `#kit/sql/schema`, and `SqlError` is in `#kit/sql/errors`.
 */

import { NotImplemented } from '#kit/errors';
import type { IndexJob, SchemaJob } from '#kit/sql/schema';
import type { SchemaHost } from '#kit/sql/schema-host';

/**
 * Works on a job until it is no longer in the schema. Another node may do some
 * of its steps, or all of them.
 *
 * - `addIndex`: the index passes through all states up to `public`. In the
 *   state `backfill`, the entries of older rows are written. The change to
 *   `public` also removes the job.
 * - `dropIndex`: the index passes through the states in the other direction.
 *   When it is absent, its entries are deleted. Then the job is removed.
 * - If the table is dropped meanwhile, the job is removed.
 *
 * @throws SqlError if the index cannot be built. The index is dropped before
 *   this error is thrown. Every other error, such as `Unavailable`, leaves the
 *   job as it is, and the node calls this function again
 */
export async function runIndexJob(
  host: SchemaHost,
  job: IndexJob,
): Promise<void> {
  throw new NotImplemented('lab6b: runIndexJob');
}

/**
 * Makes this node the owner of a job whose owner has died. Several nodes can
 * try this at the same time, and only one of them gets the job.
 *
 * @returns the job with its new owner; `undefined` if its owner is alive, if
 *   another node has taken it, or if it is done
 */
export async function adoptJob<Job extends SchemaJob>(
  host: SchemaHost,
  job: Job,
): Promise<Job | undefined> {
  throw new NotImplemented('lab6b: adoptJob');
}
