// Part lab6b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6b`. `npx typekv docs lab6b` opens the lesson.
/**
 * Part 6b: whether a table may change again. Rae et al., Online, Asynchronous
 * Schema Change in F1 (2013), section 3.
 */

import { NotImplemented } from '#kit/errors';
import type { SchemaLease } from '#kit/sql/schema-lease';
import type { Table } from '#kit/sql/table';

/**
 * Returns the leases of the nodes that may still write a table with an outdated
 * definition. While there are any, the table must not change again, because
 * such a node would then be two versions behind.
 *
 * @param table its `version` is the version of the schema that last changed it
 * @param leases the leases of all nodes, including those that are down. `nowMs`
 *   is the current time on the clock of their `expiresAtMs`
 * @param commitMs after its lease has expired, a node starts no commit. But one
 *   that it started before can still take effect, up to and including the time
 *   `expiresAtMs + commitMs`
 */
export function nodesBehind(
  table: Pick<Table, 'id' | 'version'>,
  leases: readonly SchemaLease[],
  { nowMs, commitMs }: { readonly nowMs: number; readonly commitMs: number },
): readonly SchemaLease[] {
  throw new NotImplemented('lab6b: nodesBehind');
}
