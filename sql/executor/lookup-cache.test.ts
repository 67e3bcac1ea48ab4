import { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { bytesOf } from '#kit/bytes';
import { memoryData, testSession } from '#sql/testing/memory-sql';

import { LookupCache } from './lookup-cache';

test('correlated subqueries and index joins do not read a key again, also if it does not exist', async () => {
  const session = await testSession(
    'CREATE TABLE colours (id INT PRIMARY KEY, name VARCHAR(9))',
    "INSERT INTO colours VALUES (0, 'red'), (1, 'blue')",
    'CREATE TABLE things (id INT PRIMARY KEY)',
    `INSERT INTO things VALUES ${Array.from({ length: 300 }, (_, id) => `(${id})`).join()}`,
  );
  const batchGet = jest.spyOn(ClientTransaction.prototype, 'batchGet');
  const query = 'SELECT COUNT((SELECT name FROM colours WHERE colours.id = things.id % 3)) FROM things';
  expect(await session.run(query)).toBe('200');
  expect(batchGet.mock.calls.splice(0).flatMap(([keys]) => keys)).toHaveLength(3);
  expect(await session.run('SELECT COUNT(name) FROM things LEFT JOIN colours ON colours.id = things.id % 3')).toBe(
    '200',
  );
  // The first lookups of a join run concurrently, so each of them asks the store.
  expect(batchGet.mock.calls.flatMap(([keys]) => keys).length).toBeLessThanOrEqual(64);
  await session.run("INSERT INTO colours VALUES (2, 'green')");
  expect(await session.run(query)).toBe('300');
});

test("the cache does not hide the transaction's own write", async () => {
  const transaction = await (await memoryData()).client.begin();
  const reader = new LookupCache().inFrontOf(transaction);
  const [key, value] = [bytesOf('key'), bytesOf('value')];
  expect(await reader.batchGet([key])).toEqual([undefined]);
  transaction.put(key, value);
  expect(await reader.batchGet([key])).toEqual([value]);
});
