/**
 * Goal: a server that has not loaded the newest schema yet gives no wrong answer. Method: two servers in memory, with a
 * virtual clock. The test acts in the half second before the second server refreshes its schema.
 */
import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { TestSession } from '#sql/testing/memory-sql';

import { SCHEMA_KEY, decodeSchema } from './schema';
import { SCHEMA_TIMES } from './schema-times';
import { TableImport } from './table-import';

async function twoServers() {
  const clock = new VirtualClock();
  const now = (): number => clock.now();
  const options = await memoryOptions(transactionCalls, clock, now);
  const laggingClient = new TransactionClient(options);
  const [ahead, lagging] = [new TransactionClient(options), laggingClient].map(
    (client) => new SqlNode({ client, runtime: clock, now, log: () => undefined }),
  ) as [SqlNode, SqlNode];
  /** Runs statements in a new session. @returns the result of the last one */
  const run = async (node: SqlNode, ...statements: string[]): Promise<string> => {
    const session = new TestSession(node);
    let result = '';
    for (const sql of statements) result = await session.run(sql);
    return result;
  };
  await clock.run(run(ahead, ...['t', 'u', 'fresh'].map((name) => `CREATE TABLE ${name} (id INT PRIMARY KEY, v INT)`)));
  return { clock, ahead, lagging, laggingClient, run };
}

test.each([
  { change: 'TRUNCATE t', answer: '1 1' },
  { change: 'RENAME TABLE t TO old, fresh TO t', answer: '1 1' },
  // The CREATE has not returned yet, so the lagging server may still lack the table.
  {
    change: 'DROP TABLE t',
    next: 'CREATE TABLE t (id INT PRIMARY KEY, v INT)',
    answer: "Table 'test.t' doesn't exist",
  },
])('after $change, a lagging server sees no half transaction', async ({ change, next = 'SELECT 1', answer }) => {
  const { clock, ahead, lagging, run } = await twoServers();
  const counts = async (): Promise<string> => {
    await Promise.all([ahead.start(), lagging.start()]);
    void run(ahead, change);
    await clock.sleep(5);
    void run(ahead, next);
    const write = () => run(ahead, 'BEGIN', 'INSERT INTO t VALUES (1, 1)', 'INSERT INTO u VALUES (1, 1)', 'COMMIT');
    do await clock.sleep(5);
    while ((await write().catch(() => 'refused')) === 'refused');
    return run(lagging, 'SELECT (SELECT COUNT(*) FROM t), (SELECT COUNT(*) FROM u)');
  };
  expect(await clock.run(counts().catch((error: Error) => error.message))).toBe(answer);
});

test.each(['TRUNCATE t', 'DROP TABLE t', 'DROP DATABASE test'])(
  'after %s has returned, a transaction that wrote the table does not commit',
  async (change) => {
    const { clock, ahead, lagging, run } = await twoServers();
    const writer = new TestSession(lagging);
    await clock.run(Promise.all([ahead.start(), lagging.start()]));
    for (const sql of ['BEGIN', 'INSERT INTO t VALUES (1, 1)']) await clock.run(writer.run(sql));
    await clock.run(run(ahead, change));
    await expect(clock.run(writer.run('COMMIT'))).rejects.toMatchObject({ code: 1412 });
  },
);

test('a subquery of SHOW does not read an index that is dropped while it waits for its timestamp', async () => {
  const { clock, ahead, lagging, laggingClient, run } = await twoServers();
  await clock.run(run(ahead, 'CREATE INDEX by_v ON t (v)', 'INSERT INTO t VALUES (1, 1), (2, 1)'));
  const begin = laggingClient.begin.bind(laggingClient);
  const spy = jest.spyOn(laggingClient, 'begin').mockImplementation(async () => {
    if (!new Error('who begins').stack!.includes('statement-run')) return begin();
    spy.mockRestore();
    await run(ahead, 'DROP INDEX by_v ON t');
    return begin();
  });
  const show = "SHOW TABLES WHERE Tables_in_test = 'u' AND (SELECT COUNT(*) FROM test.t WHERE v = 1) = 2";
  expect(await clock.run(run(lagging, show))).toBe('u');
});

test('an import gives the name of a dropped table to another one only when no server lags', async () => {
  const { clock, ahead, lagging, laggingClient: client, run } = await twoServers();
  const names = async () => decodeSchema(await client.getNewest(SCHEMA_KEY)).tables.map(({ name }) => name);
  const schema = decodeSchema(await clock.run(client.getNewest(SCHEMA_KEY)));
  const tables = new TableImport({ client, runtime: clock }, { ...schema, tables: schema.tables.slice(0, 1) }, 'file');
  await clock.run(Promise.all([ahead.start(), lagging.start()]));
  void run(ahead, 'DROP TABLE t');
  await clock.run(clock.sleep(5).then(() => tables.begin(false)));
  const published = tables.publish();
  expect(await clock.run(clock.sleep(50).then(names))).not.toContain('t');
  expect(await clock.run(published.then(names))).toContain('t');
});

test('a table is known after CREATE TABLE IF NOT EXISTS, even if another server has just created it', async () => {
  const { clock, ahead, lagging, run } = await twoServers();
  const create = 'CREATE TABLE IF NOT EXISTS visits (id INT PRIMARY KEY)';
  await clock.run(Promise.all([ahead.start(), lagging.start()]));
  void run(ahead, create);
  await clock.run(clock.sleep(20));
  expect(await clock.run(run(lagging, create, 'SELECT COUNT(*) FROM visits'))).toBe('0');
});

test('a server that returns while its old table locks are being removed keeps its new ones', async () => {
  const { clock, ahead, lagging, laggingClient, run } = await twoServers();
  await clock.run(run(ahead, 'LOCK TABLES t WRITE'));
  await clock.run(clock.sleep(SCHEMA_TIMES.leaseMs + 1_000));
  await clock.run(lagging.start());
  const returned = new TestSession(ahead);
  const begin = laggingClient.begin.bind(laggingClient);
  const spy = jest.spyOn(laggingClient, 'begin').mockImplementation(async () => {
    if (!new Error('who begins').stack!.includes('change-schema')) return begin();
    spy.mockRestore();
    await ahead.start();
    await returned.run('LOCK TABLES u WRITE');
    return begin();
  });
  await clock.run(run(lagging, 'SELECT * FROM t'));
  await expect(clock.run(run(lagging, 'SELECT * FROM u'))).rejects.toMatchObject({ code: 1205 });
  await clock.run(returned.run('INSERT INTO u VALUES (1, 1)'));
});

test.each(['RENAME TABLE t TO old, fresh TO t', 'ALTER TABLE t RENAME TO old'])(
  'after %s, no earlier transaction writes the renamed table',
  async (rename) => {
    const { clock, ahead, lagging, run } = await twoServers();
    const writer = new TestSession(lagging);
    await clock.run(Promise.all([ahead.start(), lagging.start()]));
    for (const sql of ['BEGIN', 'INSERT INTO t VALUES (1, 1)']) await clock.run(writer.run(sql));
    const copied = run(ahead, rename, 'SELECT COUNT(*) FROM old');
    await clock.run(clock.sleep(SCHEMA_TIMES.oldUseMs / 2));
    await clock.run(writer.run('COMMIT'));
    expect(await clock.run(copied)).toBe('1');
  },
);
