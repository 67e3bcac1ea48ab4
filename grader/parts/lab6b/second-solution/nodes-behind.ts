// Finds the nodes that may still write a table with an older definition.
import type { SchemaLease } from '#kit/sql/schema-lease';
import type { Table } from '#kit/sql/table';

export function nodesBehind(
  table: Pick<Table, 'id' | 'version'>,
  leases: readonly SchemaLease[],
  { nowMs, commitMs }: { readonly nowMs: number; readonly commitMs: number },
): readonly SchemaLease[] {
  const mayCommit = leases.filter(({ expiresAtMs }) => nowMs <= expiresAtMs + commitMs);
  const behind = mayCommit.filter(
    ({ version, older }) => Math.min(version, older[table.id] ?? version) < table.version,
  );
  // Choice: the page gives the result no order. The node that can be awaited longest comes first.
  return behind.sort((left, right) => right.expiresAtMs - left.expiresAtMs);
}
