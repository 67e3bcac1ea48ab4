/**
 * Goal: a stored object without a collation compares code points, also for a connection with the default collation.
 * Method: a server starts on a schema in the form that version 0.10.0 stores.
 */
import { bytesOf } from '#kit/bytes';
import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryData, testSession } from '#sql/testing/memory-sql';

import { SCHEMA_KEY } from './schema';

const PEOPLE = {
  id: 1,
  database: 'test',
  version: 2,
  name: 'people',
  columns: [{ name: 'name', type: { name: 'varchar', length: 9 }, isNullable: false, state: 'public' }],
  order: [0],
  primaryKey: [0],
  indexes: [],
  nextIndexId: 1,
  checks: [{ name: 'CONSTRAINT_1', condition: "CONVERT(name USING utf8mb4) <> 'root'" }],
};
const TESTS = "'a' = 'A', CAST('a' AS CHAR) = 'A', CONVERT('a' USING latin1) = 'A', N'a' = N'A', HEX(255) = 'ff'";
const VIEW = { database: 'test', columns: ['a', 'b', 'c', 'd', 'e'], query: `SELECT ${TESTS}` };
const VIEWS = [
  { ...VIEW, name: 'plain' },
  { ...VIEW, name: 'general', collation: 'utf8mb4_general_ci' },
  { database: 'test', name: 'server', columns: ['a'], query: "SELECT DATABASE() = 'TEST'" },
];
const SCHEMA = { version: 5, databases: ['test'], tables: [PEOPLE], nextTableId: 2, jobs: [], views: VIEWS };

async function sessionOnStoredSchema(): Promise<TestSession> {
  const data = await memoryData();
  const stored = bytesOf(JSON.stringify({ ...SCHEMA, rowFormat: 'features 3;' }));
  await data.client.run(async (transaction) => transaction.put(SCHEMA_KEY, stored));
  return new TestSession(new SqlNode(data));
}

test('a key keeps Ann and ann apart, and so does a check', async () => {
  const session = await sessionOnStoredSchema();
  await session.run("INSERT INTO people VALUES ('ann'), ('Ann'), ('ROOT')");
  expect(await session.run('SELECT name FROM people ORDER BY name')).toBe('Ann, ROOT, ann');
  expect(await session.run("SELECT name FROM people WHERE name = 'ann' OR name LIKE 'r%'")).toBe('ann');
});

test('the texts of a view keep their meaning', async () => {
  const session = await sessionOnStoredSchema();
  expect(await session.run(`SELECT ${TESTS}`)).toBe('1 1 1 1 1');
  expect(await session.run('SELECT * FROM plain, server')).toBe('0 0 0 0 0 0');
  expect(await session.run('SELECT * FROM general')).toBe('1 1 0 0 1');
});

test('a table inherits the collation of its stored database, and a new database gets the default', async () => {
  const session = await sessionOnStoredSchema();
  for (const sql of ['CREATE DATABASE shop', 'CREATE TABLE shop.t (a TEXT)', 'CREATE TABLE t (a TEXT)'])
    await session.run(sql);
  const query = "SELECT table_schema, collation_name FROM information_schema.columns WHERE table_name = 't' ORDER BY 1";
  expect(await session.run(query)).toBe('shop utf8mb4_0900_ai_ci, test utf8mb4_0900_bin');
});

test('the database test of a new cluster has the default, also after its schema is stored', async () => {
  const session = await testSession('CREATE DATABASE shop');
  expect(await session.run('SELECT @@collation_database')).toBe('utf8mb4_0900_ai_ci');
});

test('a table keeps its key and its check when a new cluster runs its SHOW CREATE TABLE', async () => {
  const rows = await (await sessionOnStoredSchema()).rows('SHOW CREATE TABLE people');
  const session = await testSession(rows[0]![1]!);
  expect(await session.run("INSERT INTO people VALUES ('ann'), ('Ann'), ('ROOT')")).toBe('3');
});
