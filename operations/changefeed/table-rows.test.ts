import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { SCHEMA_KEY, decodeSchema } from '#sql/catalogue/schema';
import { memoryOptions } from '#sql/memory/memory-options';
import { readRow } from '#sql/rows/read-row';
import { SqlNode } from '#sql/sql-node';
import { TestSession } from '#sql/testing/memory-sql';

import type { PositionFile } from './position-file';
import { printer } from './printer';
import { TableRows } from './table-rows';

const CREATE = 'CREATE TABLE t (id INT PRIMARY KEY, v INT)';

/** Follows the empty table `t`, and gets an empty batch from before the statements and one from after them. */
async function followAcross(statements: readonly string[]): Promise<{ saved: number; error?: string }> {
  const clock = new VirtualClock();
  const now = (): number => clock.now();
  const client = new TransactionClient(await memoryOptions(transactionCalls, clock, now));
  const session = new TestSession(new SqlNode({ client, runtime: clock, now, log: () => undefined }));
  let saved = 0;
  const follow = async (): Promise<void> => {
    await session.run(CREATE);
    const lines = new TableRows(client, decodeSchema(await client.getNewest(SCHEMA_KEY)).tables[0]!, readRow);
    const file = { write: () => saved++ } as unknown as PositionFile;
    const print = printer({ lines, file, showsResolved: false });
    const before = await client.begin();
    for (const sql of statements) await session.run(sql);
    for (const { startTimestamp } of [before, await client.begin()])
      await print({ transactions: [], resolved: startTimestamp });
  };
  return clock.run(follow()).then(
    () => ({ saved }),
    (error: Error) => ({ saved, error: error.message }),
  );
}

test.each([
  { statements: ['TRUNCATE t'], cause: 'test.t was truncated or replaced' },
  { statements: ['DROP TABLE t', CREATE], cause: 'test.t was truncated or replaced' },
  { statements: ['ALTER TABLE t MODIFY v TEXT'], cause: 'ALTER TABLE has copied t' },
])('after $statements, the feed of the table ends, and its position stays before that', async (example) => {
  expect(await followAcross(example.statements)).toEqual({ saved: 1, error: expect.stringContaining(example.cause) });
});

test.each(['ALTER TABLE t ADD w INT', 'RENAME TABLE t TO u', 'DROP TABLE t'])(
  'after %s, the feed continues',
  async (sql) => expect(await followAcross([sql])).toEqual({ saved: 2 }),
);
