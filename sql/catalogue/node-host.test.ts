import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { rowPrefix } from '#kit/sql/keys';
import type { Index } from '#kit/sql/table';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { TestSession } from '#sql/testing/memory-sql';

import { NodeHost } from './node-host';
import { SchemaNode } from './schema-node';

const UNIQUE_V: Index = { id: 1, name: 'by_v', columns: [1], isUnique: true, state: 'backfill' };

test('calls of addEntries that run at the same time find two rows with the same unique value', async () => {
  const clock = new VirtualClock();
  const client = new TransactionClient(await memoryOptions(transactionCalls, clock, () => clock.now()));
  const node = new SqlNode({ client, runtime: clock, now: () => clock.now(), log: () => undefined });
  const run = async (): Promise<void> => {
    await node.start();
    const session = new TestSession(node);
    await session.run('CREATE TABLE t (id INT PRIMARY KEY, v INT)');
    await session.run('INSERT INTO t VALUES (1, 5), (2, 5)');
    const host = new NodeHost(new SchemaNode(client, clock));
    const table = (await host.readSchema()).tables[0]!;
    const batch = await host.beginBatch(table);
    const rows = await batch.scan({ start: rowPrefix(table), limit: 2 });
    await expect(Promise.all(rows.map((row) => batch.addEntries(UNIQUE_V, [row])))).rejects.toMatchObject({ code: 1062 });
    await node.stop();
  };
  await clock.run(run());
});
