import { bytesOf, textOf } from '#kit/bytes';
import type { Schema } from '#kit/sql/schema';
import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryData } from '#sql/testing/memory-sql';

import { checkFormat } from './row-format';
import { SCHEMA_KEY } from './schema';
import { SCHEMA_TIMES } from './schema-times';

/** The first servers parse the stored schema, and call `checkFormat`. */
async function isReadByFirstServers(statements: readonly string[]): Promise<boolean> {
  const data = await memoryData();
  const session = new TestSession(new SqlNode(data));
  for (const sql of statements) await session.run(sql);
  try {
    checkFormat(JSON.parse(textOf((await data.client.getNewest(SCHEMA_KEY))!)) as Schema);
    return true;
  } catch {
    return false;
  }
}

const PLAIN = "CREATE TABLE t (id INT UNSIGNED PRIMARY KEY, v VARCHAR(9) DEFAULT 'a', d DECIMAL(5, 2), KEY (v))";

test.each([
  'CREATE VIEW v AS SELECT 1',
  'CREATE DATABASE d COLLATE utf8mb4_general_ci',
  'CREATE TABLE t (v VARCHAR(9) COLLATE utf8mb4_general_ci)',
  "CREATE TABLE t (v ENUM('a'))",
  'CREATE TABLE t (v YEAR)',
  'CREATE TABLE t (v INT CHECK (v > 0))',
  'CREATE TABLE t (v TEXT, KEY (v(3)))',
  "CREATE TABLE t (v VARBINARY(3) DEFAULT X'89')",
  'CREATE TABLE t (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES t (id))',
])('the first servers refuse the schema after %s', async (sql) => {
  expect(await isReadByFirstServers([sql])).toBe(false);
});

test('the first servers read a schema that has no later features, also if it had some before', async () => {
  const changes = [
    'CREATE VIEW v AS SELECT 1',
    'DROP VIEW v',
    'ALTER TABLE t MODIFY d INT, ADD e INT, ADD CHECK (e > 0)',
  ];
  expect(await isReadByFirstServers([PLAIN, ...changes, 'ALTER TABLE t DROP e'])).toBe(true);
});

test('a server finishes the jobs that a first server has left, and can then change the table', async () => {
  const data = await memoryData();
  const column = (name: string, state: string) => ({ name, type: { name: 'int' }, isNullable: true, state });
  const columns = [column('a', 'public'), column('b', 'hidden'), { ...column('c', 'hidden'), original: '7' }];
  const table = {
    id: 1,
    database: 'test',
    name: 't',
    version: 5,
    columns,
    order: [0],
    primaryKey: [],
    indexes: [],
    nextIndexId: 1,
  };
  const jobs = [
    { kind: 'dropColumn', owner: 'dead', tableId: 1, column: 1 },
    { owner: 'dead', tableId: 1, kind: 'addColumn', column: 2, after: -1 },
  ];
  const stored = JSON.stringify({ version: 5, databases: ['test'], tables: [table], nextTableId: 2, jobs });
  await data.client.run(async (transaction) => transaction.put(SCHEMA_KEY, bytesOf(stored)));
  const node = new SqlNode({ ...data, times: { ...SCHEMA_TIMES, refreshMs: 10, adoptMs: 20 } });
  const session = new TestSession(node);
  await session.run('INSERT INTO t VALUES (1)');
  await node.start();
  await session.run('ALTER TABLE t MODIFY a CHAR(1)');
  expect(await session.run('SELECT * FROM t')).toBe('7 1');
  await node.stop();
});
