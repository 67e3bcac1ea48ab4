/**
 * Goal: the cost of a change does not grow with the schema, and each running server can read the stored form.
 * Method: servers in virtual time. A node with the default feature level stands for a server of 0.12.0.
 */
import { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { textOf } from '#kit/bytes';
import type { Schema } from '#kit/sql/schema';
import { rangeOfPrefix } from '#kit/store/key-range';
import { twoServers } from '#sql/session/testing/two-servers';

import { checkFormat } from './row-format';
import { SCHEMA_KEY, decodeSchema } from './schema';
import { SchemaNode } from './schema-node';
import { WHOLE_BYTES_MAX, loadSchema, storeSchema } from './schema-storage';
import { SCHEMA_TIMES } from './schema-times';
import { SchemaUpkeep } from './schema-upkeep';
import { TableImport } from './table-import';

const { leaseMs, commitMs } = SCHEMA_TIMES;
const LARGE_VIEW = `CREATE VIEW large AS SELECT '${'x'.repeat(WHOLE_BYTES_MAX)}' AS x`;

afterEach(() => jest.restoreAllMocks());

async function setUp() {
  const servers = await twoServers();
  const { clock, first } = servers;
  const { client } = first;
  const load = () => clock.run(client.run((transaction) => loadSchema(transaction)));
  const keys = async (): Promise<string[]> => {
    const range = { ...rangeOfPrefix(SCHEMA_KEY), limit: Infinity };
    const entries = await clock.run(client.run((transaction) => transaction.scan(range)));
    return entries.map(({ key }) => textOf(key.subarray(SCHEMA_KEY.length)));
  };
  /** Imports copies of the table t. */
  const addTables = async (count: number, prefix: string): Promise<void> => {
    const { schema } = await load();
    const tables = Array.from({ length: count }, (_, i) => ({ ...schema.tables[0]!, id: i + 1, name: prefix + i }));
    const imported: Schema = { ...schema, tables, views: [], nextTableId: count + 1 };
    const tableImport = new TableImport({ client, runtime: clock }, imported, prefix);
    await clock.run(tableImport.begin(false).then(() => tableImport.publish()));
  };
  return { ...servers, ...first.connect(), load, keys, addTables };
}

test('with ten times the tables, CREATE TABLE and idle servers read and write under twice the bytes', async () => {
  const { run, pass, addTables } = await setUp();
  const bytesOf = async (work: () => Promise<unknown>): Promise<number> => {
    const [get, put] = [jest.spyOn(ClientTransaction.prototype, 'get'), jest.spyOn(ClientTransaction.prototype, 'put')];
    await work();
    const read = await Promise.all(get.mock.results.map(({ value }) => value as Promise<Uint8Array | undefined>));
    const values = [...read, ...put.mock.calls.map(([, value]) => value)];
    jest.restoreAllMocks();
    return values.reduce((sum, value) => sum + (value?.length ?? 0), 0);
  };
  const costs = async (prefix: string): Promise<number[]> => {
    await pass(leaseMs);
    const idle = await bytesOf(() => pass(leaseMs));
    return [idle, await bytesOf(() => run(...[1, 2, 3].map((i) => `CREATE TABLE ${prefix}${i} LIKE t`)))];
  };
  await addTables(100, 'a');
  const few = await costs('b');
  await addTables(900, 'c');
  const many = await costs('d');
  expect(many.map((bytes, i) => bytes < 2 * few[i]!)).toEqual([true, true]);
});

test('a schema in parts has the same content as one value after the same statements', async () => {
  const statements = [
    ...Array.from({ length: 20 }, (_, i) => [`CREATE TABLE t${i} LIKE t`, `CREATE VIEW v${i} AS SELECT ${i}`]).flat(),
    ...['RENAME TABLE t0 TO t_, t19 TO t0', 'DROP VIEW v3', 'CREATE INDEX by_v ON t17 (v)', 'TRUNCATE t1'],
    ...['LOCK TABLES t2 WRITE', 'UNLOCK TABLES', 'DROP TABLE t13, t14, t15, t16, t18'],
  ];
  const contentAfter = async (first: string) => {
    const { run, pass, load } = await setUp();
    await run(first, ...statements, 'DROP VIEW large');
    await pass(1_000);
    const { schema, parts } = await load();
    const tables = schema.tables.map((table) => ({ ...table, version: 0 })).toSorted((a, b) => a.id - b.id);
    const lastWriteLocks = schema.lastWriteLocks!.map(({ table }) => table);
    return { isInParts: parts !== undefined, ...schema, version: 0, tables, lastWriteLocks };
  };
  const whole = await contentAfter('CREATE VIEW large AS SELECT 1');
  expect([whole.isInParts, await contentAfter(LARGE_VIEW)]).toEqual([false, { ...whole, isInParts: true }]);
});

test('an empty part is deleted', async () => {
  const { run, keys } = await setUp();
  await run(LARGE_VIEW, 'CREATE DATABASE other');
  expect(await keys()).toEqual(['', '/tables/0', '/views/0']);
  await run('DROP VIEW large');
  expect(await keys()).toEqual(['', '/tables/0']);
});

test('a large schema stays one value while a server of 0.12.0 runs, and is converted after its stop', async () => {
  const { clock, first, run, pass, keys } = await setUp();
  const upkeep = new SchemaUpkeep(new SchemaNode(first.client, clock), () => undefined);
  await clock.run(upkeep.start());
  await run(LARGE_VIEW, 'CREATE DATABASE other');
  await pass(leaseMs);
  expect(await keys()).toEqual(['']);
  await clock.run(upkeep.stop());
  await pass(leaseMs);
  expect(await keys()).toEqual(['', '/tables/0', '/views/0']);
});

test('a server of 0.12.0 refuses a schema in parts by name, and gets one value if it keeps its lease', async () => {
  const { clock, first, run, pass } = await setUp();
  const readAsOld = async () => checkFormat(decodeSchema(await clock.run(first.client.getNewest(SCHEMA_KEY))));
  await run(LARGE_VIEW, 'CREATE DATABASE other');
  await expect(readAsOld()).rejects.toThrow('Upgrade this SQL server');
  await clock.run(new SchemaNode(first.client, clock).refresh());
  await pass(leaseMs / 2);
  await readAsOld();
});

test.each(Array.from({ length: 8 }, (_, i) => 5 + 10 * i))(
  'no table is lost if the server that converts the schema dies %d ms into its commit',
  async (delayMs) => {
    const { clock, first, second, run, pass, load } = await setUp();
    await run(LARGE_VIEW);
    const before = await load();
    const transaction = await clock.run(second.client.begin());
    storeSchema(transaction, { ...before.schema, version: before.schema.version + 1 }, before, true);
    second.link.distanceMs = 10;
    void transaction.commit().catch(() => undefined);
    await pass(delayMs);
    second.link.losesRequests = true;
    second.suspend();
    await pass(leaseMs + commitMs);
    const { schema, parts } = await load();
    expect([{ ...schema, version: 0 }, parts?.size]).toEqual([{ ...before.schema, version: 0 }, 2]);
    expect(await first.connect().run('TRUNCATE u', 'SELECT * FROM t')).toBe('1 10');
  },
);
