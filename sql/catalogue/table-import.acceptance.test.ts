import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { bytesOf } from '#kit/bytes';
import { catalogueKey } from '#kit/sql/keys';
import { type Schema, withTable } from '#kit/sql/schema';
import type { SchemaLease } from '#kit/sql/schema-lease';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { withIndex } from '#sql/table-definition/define-table';
import { TestSession } from '#sql/testing/memory-sql';

import { withBlock } from './blocked-tables';
import { startTimeMs } from './leases';
import { OLD_SERVER } from './old-servers';
import { SCHEMA_KEY, decodeSchema } from './schema';
import { SCHEMA_TIMES } from './schema-times';
import { TableImport, belongsToTable } from './table-import';

const ORDERS = [
  'CREATE TABLE orders (id INT PRIMARY KEY AUTO_INCREMENT, item VARCHAR(9) UNIQUE, v INT)',
  "INSERT INTO orders (item, v) VALUES ('tea', 5), ('rice', 4)",
];

async function cluster(clock: VirtualClock, statements: readonly string[]) {
  const client = new TransactionClient(await memoryOptions(transactionCalls, clock, () => clock.now()));
  const log = (message: string): void => {
    if (!message.includes(OLD_SERVER)) throw new Error(message);
  };
  const node = new SqlNode({ client, runtime: clock, now: () => clock.now(), log });
  await node.start();
  const session = new TestSession(node);
  for (const sql of statements) await session.run(sql);
  return { client, node, session };
}

/** A snapshot of `ORDERS`, and a running cluster whose own table has the same id. */
async function setUp(clock: VirtualClock) {
  const source = await cluster(clock, ORDERS);
  const snapshot = await source.client.begin();
  const schema = decodeSchema(await snapshot.get(SCHEMA_KEY));
  const entries = (await snapshot.scan({ limit: 100 })).filter(({ key }) => belongsToTable(key));
  await source.node.stop();
  const target = await cluster(clock, ['CREATE TABLE own (id INT PRIMARY KEY)', 'INSERT INTO own VALUES (1)']);
  const newImport = (imported: Schema = schema): TableImport =>
    new TableImport({ client: target.client, runtime: clock }, imported, 'snapshot');
  return { ...target, clock, schema, entries, newImport };
}

function withTarget(check: (parts: Awaited<ReturnType<typeof setUp>>) => Promise<void>): () => Promise<void> {
  return () => {
    const clock = new VirtualClock();
    return clock.run(setUp(clock).then((parts) => check(parts).finally(() => parts.node.stop())));
  };
}

test(
  'an export of a later feature level is refused by name',
  withTarget(async ({ schema, newImport }) => {
    const later = newImport({ ...schema, rowFormat: 'features 5;' });
    await expect(later.begin(false)).rejects.toThrow('later version of TypeKV');
  }),
);

test(
  'a server of 0.11.0 or older keeps statements and imports from changing the schema, until it expires',
  withTarget(async ({ clock, client, session, newImport }) => {
    const begun = newImport();
    await begun.begin(false);
    const before = await client.getNewest(SCHEMA_KEY);
    await client.run(async (transaction) => {
      const expiresAtMs = startTimeMs(transaction) + SCHEMA_TIMES.leaseMs;
      const lease: SchemaLease = { node: 'old', version: decodeSchema(before).version, older: {}, expiresAtMs };
      transaction.put(catalogueKey('lease/old'), bytesOf(JSON.stringify(lease)));
    });
    const message = expect.stringContaining('a SQL server of TypeKV 0.11.0 or older is running');
    for (const sql of ['CREATE VIEW v AS SELECT 1', 'ALTER TABLE own ADD v INT', 'LOCK TABLES own WRITE'])
      await expect(session.run(sql)).rejects.toMatchObject({ code: 1235, message });
    await expect(newImport().begin(false)).rejects.toMatchObject({ code: 'InvalidArgument', message });
    await expect(begun.publish()).rejects.toMatchObject({ code: 'InvalidArgument', message });
    await session.run('INSERT INTO own VALUES (2)');
    expect(await client.getNewest(SCHEMA_KEY)).toEqual(before);

    await clock.sleep(SCHEMA_TIMES.leaseMs + 1);
    await session.run('ALTER TABLE own ADD v INT DEFAULT 7');
    expect(await session.run('SELECT * FROM own')).toBe('1 7, 2 7');
  }),
);

test(
  'an import that stops and continues gives a running server rows, indexes and counters, beside its own tables',
  withTarget(async ({ session, entries, newImport }) => {
    const [first, second] = [newImport(), newImport()];
    await expect(first.begin(true)).rejects.toThrow('no line can be skipped');
    await first.begin(false);
    await first.write(entries.slice(0, 2));
    await session.run('CREATE TABLE meanwhile (id INT PRIMARY KEY)');
    await expect(session.run('SELECT * FROM orders')).rejects.toThrow("doesn't exist");
    await second.begin(true);
    await second.write(entries.slice(2));
    await second.publish();
    await expect(first.write(entries)).rejects.toThrow('has finished');
    await session.run("INSERT INTO orders (item) VALUES ('salt')");
    expect(await session.run('SELECT id, item FROM orders ORDER BY id')).toBe('1 tea, 2 rice, 1001 salt');
    await expect(session.run("INSERT INTO orders (item) VALUES ('tea')")).rejects.toThrow('Duplicate');
    expect([await session.run('SELECT * FROM own'), await session.run('SELECT * FROM meanwhile')]).toEqual(['1', '']);
  }),
);

test(
  'a server finishes the index that was being added at the time of the snapshot',
  withTarget(async ({ session, clock, schema, entries, newImport }) => {
    const table = withIndex(schema.tables[0]!, { kind: 'plain', name: 'by_v', columns: ['v'] }, 'write-only');
    const job = { kind: 'addIndex', owner: 'other', tableId: table.id, indexId: table.indexes.at(-1)!.id } as const;
    const tables = newImport({ ...withTable(schema, table), jobs: [job] });
    await tables.begin(false);
    await tables.write(entries);
    await tables.publish();
    await clock.sleep(20_000);
    expect(await session.run('EXPLAIN SELECT id FROM orders WHERE v > 0')).toContain('index by_v only');
    expect(await session.run('SELECT id FROM orders WHERE v > 0')).toBe('2, 1');
  }),
);

test(
  'another row format is refused, and so is a name that is taken before or during the import',
  withTarget(async ({ session, schema, newImport }) => {
    await expect(newImport({ ...schema, rowFormat: 'other' }).begin(false)).rejects.toThrow('different formats');
    const tables = newImport();
    await tables.begin(false);
    await session.run('CREATE TABLE ORDERS (id INT PRIMARY KEY)');
    await expect(tables.publish()).rejects.toThrow('"test.orders"');
    await expect(newImport().begin(false)).rejects.toThrow('"test.orders"');
  }),
);

test.each([
  ['without tables gets the collation of the export', [], 'utf8mb4_0900_bin'],
  ['with tables keeps its collation', ['CREATE TABLE own (id INT)'], 'utf8mb4_0900_ai_ci'],
])('if an export stores no collations, a database %s', async (_, statements, expected) => {
  const clock = new VirtualClock();
  const run = async (): Promise<void> => {
    const { client, node, session } = await cluster(clock, statements);
    const imported: Schema = { version: 2, databases: ['test'], tables: [], nextTableId: 1, jobs: [] };
    const tables = new TableImport({ client, runtime: clock }, imported, 'snapshot');
    await tables.begin(false);
    await tables.publish();
    expect(await session.run('SELECT @@collation_database')).toBe(expected);
    await node.stop();
  };
  await clock.run(run());
});

test('views, collations and constraints come with the tables, and an unfinished statement is undone', async () => {
  const clock = new VirtualClock();
  const run = async (): Promise<void> => {
    const source = await cluster(clock, [
      'CREATE DATABASE d COLLATE utf8mb4_general_ci',
      'CREATE TABLE d.t (id INT PRIMARY KEY CHECK (id > 0), up INT REFERENCES t (id))',
      'CREATE VIEW d.v AS SELECT COUNT(*) FROM d.t',
    ]);
    const schema = decodeSchema(await source.client.getNewest(SCHEMA_KEY));
    const undo = {
      kind: 'undo',
      owner: 'other',
      statement: 's',
      tableId: 1,
      tables: [1],
      columns: [],
      indexes: [],
      copyId: 2,
    } as const;
    const snapshot = { ...withBlock(schema, [1], true), jobs: [undo], nextTableId: 3 };
    const own = ['CREATE TABLE a (v INT)', 'CREATE TABLE b (v INT)', 'INSERT INTO b VALUES (1)'];
    const { client, session } = await cluster(clock, own);
    const tables = new TableImport({ client, runtime: clock }, snapshot, 'snapshot');
    await tables.begin(false);
    await tables.publish();
    await session.run('INSERT INTO d.t VALUES (1, NULL)');
    await expect(session.run('INSERT INTO d.t VALUES (0, NULL)')).rejects.toMatchObject({ code: 4025 });
    await expect(session.run('INSERT INTO d.t VALUES (2, 9)')).rejects.toMatchObject({ code: 1452 });
    await session.run('CREATE TABLE d.u (name VARCHAR(3) UNIQUE)');
    await expect(session.run("INSERT INTO d.u VALUES ('a'), ('A')")).rejects.toMatchObject({ code: 1062 });
    await clock.sleep(20_000);
    expect([await session.run('SELECT * FROM d.v'), await session.run('SELECT * FROM b')]).toEqual(['1', '1']);
  };
  await clock.run(run());
});

test(
  'a table with AUTO_INCREMENT and without a primary key is imported, although it uses the counter of no table',
  withTarget(async ({ clock, session, newImport }) => {
    const insert = 'INSERT INTO log VALUES (NULL)';
    const source = await cluster(clock, ['CREATE TABLE log (n INT AUTO_INCREMENT, KEY (n))', insert]);
    await source.node.stop();
    const snapshot = await source.client.begin();
    const tables = newImport(decodeSchema(await snapshot.get(SCHEMA_KEY)));
    await tables.begin(false);
    await tables.write((await snapshot.scan({ limit: 100 })).filter(({ key }) => belongsToTable(key)));
    await tables.publish();
    await session.run(insert);
    expect(await session.run('SELECT COUNT(DISTINCT n) FROM log')).toBe('2');
  }),
);
