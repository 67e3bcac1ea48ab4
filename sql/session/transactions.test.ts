/** Goal: SQL transactions are atomic and isolated. Method: sessions on data in memory. */
import { TestSession, memoryNode, testSession } from '#sql/testing/memory-sql';

const ACCOUNTS = [
  'CREATE TABLE a (id INT PRIMARY KEY, v INT, u INT, UNIQUE (u))',
  'INSERT INTO a VALUES (1, 10, 1), (2, 20, 2)',
];

async function twoSessions(): Promise<[TestSession, TestSession]> {
  const node = await memoryNode();
  const sessions: [TestSession, TestSession] = [new TestSession(node), new TestSession(node)];
  for (const sql of ACCOUNTS) await sessions[0].run(sql);
  return sessions;
}

test('a failed statement undoes only itself', async () => {
  const session = await testSession(...ACCOUNTS, 'BEGIN', 'INSERT INTO a VALUES (3, 30, 3)');
  await expect(session.run('INSERT INTO a VALUES (4, 40, 4), (1, 0, 5)')).rejects.toMatchObject({
    code: 1062,
    sqlState: '23000',
  });
  await session.run('COMMIT');
  expect(await session.run('SELECT id FROM a')).toBe('1, 2, 3');
  // This insert succeeds only if the rolled-back row has left no entry in the unique index.
  expect(await session.run('INSERT INTO a VALUES (5, 50, 4)')).toBe('1');
});

test('nobody sees the writes of a transaction before its commit, and nobody ever does after ROLLBACK', async () => {
  const [own, other] = await twoSessions();
  await own.run('BEGIN');
  await own.run('UPDATE a SET v = 11 WHERE id = 1');
  expect(await own.run('SELECT v FROM a WHERE id = 1')).toBe('11');
  expect(await other.run('SELECT v FROM a WHERE id = 1')).toBe('10');
  await own.run('ROLLBACK');
  expect(await own.run('SELECT v FROM a WHERE id = 1')).toBe('10');
  expect(own.session.isInTransaction).toBe(false);
});

test('of two transactions that write the same row, the second gets error 1213 and has no effect', async () => {
  const [first, second] = await twoSessions();
  for (const session of [first, second]) await session.run('BEGIN');
  await second.run('UPDATE a SET v = 22 WHERE id = 2');
  for (const session of [first, second]) await session.run('UPDATE a SET v = v + 1 WHERE id = 1');
  await first.run('COMMIT');
  await expect(second.run('COMMIT')).rejects.toMatchObject({ code: 1213, sqlState: '40001' });
  expect(await second.run('SELECT v FROM a')).toBe('11, 20');
});

test('FOR UPDATE: a row that was only read cannot change before the commit', async () => {
  const [first, second] = await twoSessions();
  await first.run('BEGIN');
  expect(await first.run('SELECT v FROM a WHERE id = 1 FOR UPDATE')).toBe('10');
  await first.run('UPDATE a SET v = 0 WHERE id = 2');
  await second.run('UPDATE a SET v = 5 WHERE id = 1');
  await expect(first.run('COMMIT')).rejects.toMatchObject({ code: 1213 });
});

test('ROLLBACK TO a savepoint undoes what came after it', async () => {
  const session = await testSession(
    ...ACCOUNTS,
    'BEGIN',
    'DELETE FROM a WHERE id = 1',
    'SAVEPOINT s',
    'UPDATE a SET u = 3',
    'ROLLBACK TO s',
    'COMMIT',
  );
  expect(await session.run('SELECT * FROM a')).toBe('2 20 2');
  await expect(session.run('ROLLBACK TO s')).rejects.toMatchObject({ code: 1305 });
});

test('statements at the same time outside of transactions wait for each other instead of failing', async () => {
  const [first, second] = await twoSessions();
  const add = (session: TestSession): Promise<string>[] =>
    Array.from({ length: 5 }, () => session.run('UPDATE a SET v = v + 1 WHERE id = 1'));
  await Promise.all([...add(first), ...add(second)]);
  expect(await first.run('SELECT v FROM a WHERE id = 1')).toBe('20');
});

test('without autocommit, the first statement begins a transaction', async () => {
  const [own, other] = await twoSessions();
  await own.run('SET autocommit = 0');
  await own.run('DELETE FROM a');
  expect(await other.run('SELECT COUNT(*) FROM a')).toBe('2');
  await own.run('SET autocommit = 1');
  expect(await other.run('SELECT COUNT(*) FROM a')).toBe('0');
});
