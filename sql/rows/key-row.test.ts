/** Tests both formats of a unique prefix index. A golden script compares the new one with MariaDB. */
import { bytesOf } from '#kit/bytes';
import { tablePrefix } from '#kit/sql/keys';
import { rangeOfPrefix } from '#kit/store/key-range';
import { SCHEMA_KEY } from '#sql/catalogue/schema';
import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryData } from '#sql/testing/memory-sql';

const WORDS = 'CREATE TABLE t (id INT PRIMARY KEY, word VARCHAR(20) COLLATE utf8mb4_unicode_ci, UNIQUE (word(5)))';

/** A table as earlier releases stored it, with the row `Grüße`. */
async function withEarlierIndex(): Promise<TestSession> {
  const data = await memoryData();
  const type = { name: 'varchar', length: 20, collation: 'utf8mb4_unicode_ci' };
  const columns = [
    { name: 'id', type: { name: 'int' }, isNullable: false, state: 'public' },
    { name: 'word', type, isNullable: true, state: 'public' },
  ];
  const indexes = [{ id: 1, name: 'word', columns: [1], isUnique: true, state: 'public', prefixLengths: [5] }];
  const table = { id: 1, database: 'test', name: 't', version: 2, columns, order: [0, 1], primaryKey: [0], indexes };
  const tables = [{ ...table, nextIndexId: 2 }];
  const schema = { version: 2, databases: ['test'], tables, nextTableId: 2, jobs: [], rowFormat: 'features 2;' };
  await data.client.run(async (transaction) => transaction.put(SCHEMA_KEY, bytesOf(JSON.stringify(schema))));
  const session = new TestSession(new SqlNode(data));
  await session.run("INSERT INTO t VALUES (1, 'Grüße')");
  return session;
}

test.each(["REPLACE INTO t VALUES (2, 'Grüßt')", "INSERT INTO t VALUES (2, 'Grüßt') ON DUPLICATE KEY UPDATE id = 3"])(
  'with an index of an earlier release, %s leaves a row with another prefix alone',
  async (sql) => {
    const session = await withEarlierIndex();
    await expect(session.run(sql)).rejects.toMatchObject({ code: 1062 });
    expect(await session.run("SELECT * FROM t WHERE word = 'GRUSSE'")).toBe('1 Grüße');
  },
);

test('an index of an earlier release replaces a duplicate, and counts characters after it is added again', async () => {
  const session = await withEarlierIndex();
  await session.run("REPLACE INTO t VALUES (2, 'grüßen')");
  await session.run('ALTER TABLE t DROP INDEX word, ADD UNIQUE (word(5))');
  await session.run("REPLACE INTO t VALUES (3, 'Grüßt')");
  expect(await session.run('SELECT * FROM t ORDER BY id')).toBe('2 grüßen, 3 Grüßt');
});

test('dropping an index with two entries per row removes both', async () => {
  const data = await memoryData();
  const session = new TestSession(new SqlNode(data));
  const keyCount = (): Promise<number> =>
    data.client.run(
      async (transaction) => (await transaction.scan({ ...rangeOfPrefix(tablePrefix({ id: 1 })), limit: 9 })).length,
    );
  await session.run(WORDS);
  await session.run("INSERT INTO t VALUES (1, 'Grüße')");
  expect(await keyCount()).toBe(3);
  await session.run('ALTER TABLE t DROP INDEX word');
  expect(await keyCount()).toBe(1);
});
