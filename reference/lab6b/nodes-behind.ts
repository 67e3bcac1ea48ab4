/**
 * Part 6b: whether a table may change again. Rae et al., Online, Asynchronous Schema Change in F1
 * (2013), section 3.
 */
import type { SchemaLease } from '#kit/sql/schema-lease';
import type { Table } from '#kit/sql/table';

/**
 * Returns the leases of the nodes that may still write a table with an outdated definition. While
 * there are any, the table must not change again, because such a node would then be two versions
 * behind.
 *
 * @param table its `version` is the version of the schema that last changed it
 * @param leases the leases of all nodes, including those that are down. `nowMs` is the current time
 *   on the clock of their `expiresAtMs`
 * @param commitMs after its lease has expired, a node starts no commit. But one that it started
 *   before can still take effect, up to and including the time `expiresAtMs + commitMs`
 *
 * @hint
 * Leave out the leases that expired more than `commitMs` ago. Of the others, compare both `version`
 * and `older[table.id]` with the table's version.
 */
export function nodesBehind(
  table: Pick<Table, 'id' | 'version'>,
  leases: readonly SchemaLease[],
  { nowMs, commitMs }: { readonly nowMs: number; readonly commitMs: number },
): readonly SchemaLease[] {
  return leases.filter(({ version, older, expiresAtMs }) => {
    if (nowMs > expiresAtMs + commitMs) return false;
    return version < table.version || (older[table.id] ?? table.version) < table.version;
  });
}
