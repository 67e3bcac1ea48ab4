import { TestSession, memoryNode, testSession } from '#sql/testing/memory-sql';

test('the server allocates ascending numbers, continues after those of a statement, and skips taken ones', async () => {
  const node = await memoryNode();
  const [first, other] = [new TestSession(node), new TestSession(node)];
  await first.run('CREATE TABLE t (id INT PRIMARY KEY AUTO_INCREMENT, v INT)');
  await first.run('INSERT INTO t (v) VALUES (1), (2), (3)');
  expect(first.session.lastInsertId).toBe(1n);
  await first.run('INSERT INTO t VALUES (10, 4), (NULL, 5), (0, 6)');
  expect(await first.run('SELECT id, v FROM t')).toBe('1 1, 2 2, 3 3, 10 4, 11 5, 12 6');
  await other.run('BEGIN');
  await other.run('INSERT INTO t (v) VALUES (7), (8)');
  expect(await other.run('SELECT MAX(id), COUNT(*) FROM t')).toBe('15 8');
});

test('rows without a primary key can be equal, and each is updated and deleted alone', async () => {
  const session = await testSession('CREATE TABLE t (v INT)', 'INSERT INTO t VALUES (1), (1), (2)');
  expect(await session.run('UPDATE t SET v = 3 WHERE v = 1 LIMIT 1')).toBe('1');
  expect(await session.run('SELECT v FROM t')).toBe('3, 1, 2');
  expect(await session.run('DELETE FROM t WHERE v = 1')).toBe('1');
});

test('INSERT … SELECT reads all rows before it writes the first one', async () => {
  const session = await testSession('CREATE TABLE t (v INT, KEY (v))', 'INSERT INTO t VALUES (1), (2)');
  expect(await session.run('INSERT INTO t SELECT v + 1 FROM t WHERE v > 0')).toBe('2');
  expect(await session.run('UPDATE t SET v = v + 1 WHERE v > 0')).toBe('4');
  expect(await session.run('SELECT v FROM t ORDER BY v')).toBe('2, 3, 3, 4');
});

test('REPLACE, IGNORE and ON DUPLICATE KEY UPDATE find rows by every unique index', async () => {
  const session = await testSession(
    'CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE, v INT)',
    'INSERT INTO t VALUES (1, 1, 0), (2, 2, 0), (3, 3, 0)',
  );
  expect(await session.run('REPLACE INTO t VALUES (1, 2, 9)')).toBe('3');
  expect(await session.run('INSERT IGNORE INTO t VALUES (4, 3, 9), (5, 5, 5)')).toBe('1');
  expect(await session.run('INSERT INTO t VALUES (9, 3, 7) ON DUPLICATE KEY UPDATE v = VALUES(v) + id')).toBe('2');
  expect(await session.run('SELECT * FROM t')).toBe('1 2 9, 3 3 10, 5 5 5');
});

test.each([
  ["('x', 1, '2024-01-01')", 1366],
  ["(300, 'a', '2024-01-01')", 1264],
  ["(1, 'abcd', '2024-01-01')", 1406],
  ["(1, 'a', '2024-02-30')", 1292],
  ["(1, NULL, '2024-01-01')", 1048],
  ['(1)', 1136],
])('a value that does not fit is refused, and nothing is written: %s', async (values, code) => {
  const session = await testSession('CREATE TABLE t (a TINYINT, b VARCHAR(3) NOT NULL, c DATE)');
  await expect(session.run(`INSERT INTO t VALUES (1, 'ok ', '2024-02-29'), ${values}`)).rejects.toMatchObject({ code });
  expect(await session.run('SELECT COUNT(*) FROM t')).toBe('0');
});
