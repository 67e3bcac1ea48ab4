import { Backoff } from '#cluster/client/backoff';
import { OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import { SqlError } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import { nodesBehind } from '#labs/lab6b/nodes-behind';

import { nowOf, readLeases, untilLoaded } from './leases';
import { withFormat } from './row-format';
import { SCHEMA_KEY, encodeSchema } from './schema';
import { type SchemaNode, readSchema } from './schema-node';

/**
 * Makes the next version of the schema.
 * @param edit returns the new schema, without its version; the same object if nothing changes. It may be called several
 *   times
 * @throws what `edit` throws; SqlError 1205 if a node keeps an old definition for too long
 */
export async function changeSchema(node: SchemaNode, edit: (schema: Schema) => Schema): Promise<void> {
  const deadline = node.runtime.now() + node.times.changeMs;
  const backoff = new Backoff(node.runtime);
  while (!(await attempt(node, edit))) {
    if (node.runtime.now() > deadline)
      throw new SqlError(
        1205,
        'HY000',
        'Lock wait timeout exceeded; try restarting transaction (another server or transaction still uses the table)',
      );
    await node.refresh();
    await backoff.wait();
  }
}

/**
 * @returns `false` if a node still uses an old definition of a changed table, or if a concurrent schema change
 *   committed first
 */
async function attempt(node: SchemaNode, edit: (schema: Schema) => Schema): Promise<boolean> {
  const transaction = await node.client.begin();
  const old = await readSchema(transaction);
  const edited = edit(old);
  if (edited === old) {
    transaction.rollback();
    return true;
  }
  const changed = old.tables.filter((table) => !edited.tables.some((other) => isSameDefinition(table, other)));
  const leases = await readLeases(transaction);
  const now = { nowMs: nowOf(transaction), commitMs: node.times.commitMs };
  if (changed.some((table) => nodesBehind(table, leases, now).length > 0)) {
    transaction.rollback();
    return false;
  }
  transaction.put(SCHEMA_KEY, encodeSchema(withFormat({ ...edited, version: old.version + 1 })));
  const outcome = await transaction.commit();
  if (outcome.kind === 'unknown')
    throw new OutcomeUnknown('the change of the schema has no answer: it may have taken effect');
  if (outcome.kind === 'aborted') return false;
  await node.refresh();
  await untilLoaded(node, old.version + 1);
  return true;
}

/**
 * Compares two table definitions by value, ignoring the order of fields. `edit` may return copies of tables that it did
 * not change.
 */
function isSameDefinition(left: Table, right: Table): boolean {
  return left === right || (left.id === right.id && sortedJson(left) === sortedJson(right));
}

function sortedJson(table: Table): string {
  return JSON.stringify(table, (_, value: unknown) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([left], [right]) => (left < right ? -1 : 1)));
  });
}
