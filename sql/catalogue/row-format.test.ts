import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryData } from '#sql/testing/memory-sql';

import { SCHEMA_KEY, decodeSchema, encodeSchema } from './schema';

test('the format of the reference never changes, and a server refuses tables in another format', async () => {
  const data = await memoryData();
  const session = new TestSession(new SqlNode(data));
  await session.run('CREATE TABLE t (id INT PRIMARY KEY)');
  await data.client.run(async (transaction) => {
    const schema = decodeSchema(await transaction.get(SCHEMA_KEY));
    expect(schema.rowFormat).toBeUndefined();
    transaction.put(SCHEMA_KEY, encodeSchema({ ...schema, version: schema.version + 1, rowFormat: 'other' }));
  });
  await expect(new SqlNode(data).start()).rejects.toThrow('were created with another solution of lab6a');
});
