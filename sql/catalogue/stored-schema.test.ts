import { bytesOf, textOf } from '#kit/bytes';
import type { Schema } from '#kit/sql/schema';
import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryData } from '#sql/testing/memory-sql';

import { FIRST_SCHEMA, SCHEMA_KEY, decodeSchema, encodeSchema } from './schema';
import { SCHEMA_TIMES } from './schema-times';

const json = (stored: object): Uint8Array => bytesOf(JSON.stringify(stored));
const PLACEHOLDER = { id: 0, database: '', name: '' };

test.each([
  [{}, {}],
  [{ rowFormat: 'other' }, { rowFormat: 'other' }],
  [{ rowFormat: 'features 2;', tables: [PLACEHOLDER] }, {}],
  [{ rowFormat: 'features 3;other', tables: [PLACEHOLDER] }, { rowFormat: 'other' }],
  [{ rowFormat: 'features 3;', tables: [PLACEHOLDER], probe: { level: 3, version: 1, endsAtMs: 0 } }, {}],
])('a schema stored with %j is read with %j, and stored again with level 3', (stored, read: Partial<Schema>) => {
  const schema = decodeSchema(json({ ...FIRST_SCHEMA, ...stored }));
  expect(schema).toStrictEqual({ ...FIRST_SCHEMA, ...read });
  expect(JSON.parse(textOf(encodeSchema(schema)))).toMatchObject({
    rowFormat: `features 3;${read.rowFormat ?? ''}`,
    tables: [PLACEHOLDER],
  });
});

test('a server refuses a schema of a later level by name, and storing it again keeps its mark', async () => {
  const data = await memoryData();
  const later = json({ ...FIRST_SCHEMA, rowFormat: 'features 5;' });
  await data.client.run(async (transaction) => transaction.put(SCHEMA_KEY, later));
  await expect(new TestSession(new SqlNode(data)).run('SHOW TABLES')).rejects.toThrow('later version of TypeKV');
  expect(textOf(encodeSchema(decodeSchema(later)))).toBe(textOf(later));
});

test('a server finishes the jobs in a schema of version 0.1.0, and can then change the table', async () => {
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
