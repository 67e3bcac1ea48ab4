import { testSession } from '#sql/testing/memory-sql';

test('GROUP_CONCAT joins texts in its own order, key by key, NULL first, and none twice with DISTINCT', async () => {
  const session = await testSession(
    'CREATE TABLE t (id INT PRIMARY KEY, a INT, b VARCHAR(9))',
    "INSERT INTO t VALUES (1, 1, 'x'), (2, 2, 'y'), (3, 2, 'x'), (4, NULL, 'z'), (5, 1, NULL), (6, 10, 'y')",
  );
  expect(await session.run("SELECT GROUP_CONCAT(id ORDER BY a DESC, b SEPARATOR '-') FROM t")).toBe('6-3-2-5-1-4');
  expect(await session.run("SELECT GROUP_CONCAT(DISTINCT b ORDER BY b DESC SEPARATOR '') FROM t")).toBe('zyx');
});
