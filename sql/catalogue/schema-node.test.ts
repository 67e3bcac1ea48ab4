import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { TestSession } from '#sql/testing/memory-sql';

import { SchemaNode } from './schema-node';

test('a read is repeated if the schema has changed meanwhile, and not otherwise', async () => {
  // Use virtual time, because the schema change waits until the lease of the reading node expires.
  const clock = new VirtualClock();
  const now = (): number => clock.now();
  const client = new TransactionClient(await memoryOptions(transactionCalls, clock, now));
  const node = new SchemaNode(client, clock);
  const errors: unknown[] = [];
  const other = new TestSession(new SqlNode({ client, runtime: clock, now, log: (error) => void errors.push(error) }));
  const tables: number[] = [];
  const read = node.withSchema(async (schema) => {
    tables.push(schema.tables.length);
    if (tables.length > 1) return;
    await other.run('CREATE TABLE t (id INT)');
    await node.refresh();
  });
  await clock.run(read);
  expect([tables, errors]).toEqual([[0, 1], []]);
});
