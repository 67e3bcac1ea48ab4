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
 * The nodes that may still write a table with a definition before the newest
 * one. While there are any, the table must not change again: then one of them
 * would be two versions behind.
 *
 * @param table with the version of the schema that changed it last
 * @param leases of all nodes, also of those that are down. The time `nowMs` is
 *   as in `expiresAtMs`
 * @param commitMs after its lease has expired, a node starts no commit. But one
 *   that it started before can take effect up to this time later, inclusive
 */
export function nodesBehind(
  table: Pick<Table, 'id' | 'version'>,
  leases: readonly SchemaLease[],
  { nowMs, commitMs }: { readonly nowMs: number; readonly commitMs: number },
): readonly SchemaLease[] {
  throw new NotImplemented('lab6b: nodesBehind');
}
