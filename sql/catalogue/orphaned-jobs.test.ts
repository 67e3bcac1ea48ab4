import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { withTable } from '#kit/sql/schema';
import { withIndex } from '#sql/table-definition/define-table';
import { TestSession } from '#sql/testing/memory-sql';

import { changeSchema } from './change-schema';

import { SchemaNode } from './schema-node';

test('if a node dies while it adds an index, another node finishes the index', async () => {
  const clock = new VirtualClock();
  const options = await memoryOptions(transactionCalls, clock, () => clock.now());
  const client = new TransactionClient(options);
  const node = new SqlNode({ client, runtime: clock, now: () => clock.now(), log: fail });
  const run = async (): Promise<void> => {
    await node.start();
    const session = new TestSession(node);
    await session.run('CREATE TABLE t (id INT PRIMARY KEY, v INT)');
    await session.run('INSERT INTO t VALUES (1, 5), (2, 4), (3, NULL)');
    const dying = new SchemaNode(client, clock);
    await dying.refresh();
    await changeSchema(dying, (schema) => {
      const table = withIndex(schema.tables[0]!, { kind: 'plain', name: 'by_v', columns: ['v'] }, 'delete-only');
      return {
        ...withTable(schema, table),
        jobs: [{ kind: 'addIndex', owner: dying.id, tableId: table.id, indexId: 1 }],
      };
    });
    await session.run('UPDATE t SET v = 6 WHERE id = 1');
    // The surviving node waits until the dead node's lease has expired and its in-flight commits have ended.
    await clock.sleep(120_000);
    expect(await session.run('EXPLAIN SELECT id FROM t WHERE v > 0')).toContain('index by_v only');
    expect(await session.run('SELECT id FROM t WHERE v > 0')).toBe('2, 1');
    await node.stop();
  };
  await clock.run(run());
});

function fail(message: string): never {
  throw new Error(message);
}
