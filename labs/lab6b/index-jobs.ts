// Part lab6b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6b`. `npx typekv docs lab6b` opens the lesson.
/**
 * Part 6b: adds and drops indexes, step by step. The steps are in the schema,
 * and so is the job. So any node can continue where another one has died. The
 * other one may also come back: then two nodes work on the same job.
 */

import { NotImplemented } from '#kit/errors';
import type { IndexJob, SchemaJob } from '#kit/sql/schema';
import type { SchemaHost } from '#kit/sql/schema-host';

/**
 * Works on a job until it is done: until the schema does not have it any more.
 * Another node may do some of its steps, or all of them.
 *
 * - `addIndex`: the index passes all states up to `public`. In the state
 *   `backfill`, the entries of older rows are written. With the last state, the
 *   job is done.
 * - `dropIndex`: the index passes the states in the other direction. When it is
 *   absent, its entries are deleted. Then the job is done.
 * - If the table is dropped meanwhile, the job is done.
 *
 * @throws SqlError if the index cannot be built. Before, it is dropped. Every
 *   other error, such as `Unavailable`, leaves the job as it is: the node calls
 *   this function again
 */
export async function runIndexJob(
  host: SchemaHost,
  job: IndexJob,
): Promise<void> {
  throw new NotImplemented('lab6b: runIndexJob');
}

/**
 * Makes the node the owner of a job whose owner has died. Several nodes can try
 * this at the same time: one of them gets the job.
 * @returns the job with its new owner; `undefined`: its owner is alive, another
 *   node has taken the job, or it is done
 */
export async function adoptJob<Job extends SchemaJob>(
  host: SchemaHost,
  job: Job,
): Promise<Job | undefined> {
  throw new NotImplemented('lab6b: adoptJob');
}
