/**
 * Goal: a statement that makes its transaction too large fails and has no effect, and the rest can still commit.
 * Method: keys of 3,000 bytes, of which a transaction can have about 11,600.
 */
import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryData } from '#sql/testing/memory-sql';

const rows = (first: number, count: number): string =>
  Array.from({ length: count }, (_, i) => `(RPAD(${first + i}, 3000, '.'), NULL)`).join();

async function start(): Promise<TestSession> {
  const session = new TestSession(new SqlNode(await memoryData()));
  await session.run('CREATE TABLE t (id VARBINARY(3000) PRIMARY KEY, large LONGBLOB)');
  return session;
}

test.each([
  ['too large a row', "INSERT INTO t VALUES ('c', NULL), ('d', REPEAT('x', 16777216))"],
  ['too large an update', "UPDATE t SET large = REPEAT('x', 16777216)"],
])('a statement with %s fails, and its transaction continues', async (_, sql) => {
  const session = await start();
  await session.run('BEGIN');
  await session.run("INSERT INTO t VALUES ('a', NULL)");
  await expect(session.run(sql)).rejects.toThrow('Too large');
  await session.run("INSERT INTO t VALUES ('b', NULL)");
  await session.run('COMMIT');
  expect(await session.run('SELECT COUNT(*) + COUNT(large) FROM t')).toBe('2');
});

test('an insert or a locking read beyond the limit of keys fails, and gives its room back', async () => {
  const session = await start();
  await session.run(`INSERT INTO t VALUES ${rows(0, 200)}`);
  await session.run('BEGIN');
  await session.run(`INSERT INTO t VALUES ${rows(200, 11_500)}`);
  await expect(session.run(`INSERT INTO t VALUES ${rows(12_000, 200)}`)).rejects.toThrow('Too large');
  await expect(session.run('SELECT COUNT(*) FROM t FOR UPDATE')).rejects.toThrow('Too large');
  expect(await session.run(`INSERT INTO t VALUES ${rows(12_000, 10)}`)).toBe('10');
});
