/**
 * Goal: where MySQL makes a statement wait for a transaction, no write is lost and no stale row decides one.
 * Method: two servers in virtual time.
 */
import { twoServers } from './testing/two-servers';

async function setUp() {
  const servers = await twoServers();
  return { ...servers, one: servers.first.connect(), two: servers.second.connect() };
}

/** Inserts a row with the value 5, unless there is one. */
const book = (id: number): string =>
  `INSERT INTO t SELECT ${id}, 5 FROM u WHERE NOT EXISTS (SELECT 1 FROM t WHERE v = 5)`;

test('no query sees a truncated table without the other writes of a transaction whose rows it has lost', async () => {
  const { first, second, one, two, pass } = await setUp();
  await two.run('BEGIN', 'INSERT INTO t VALUES (2, 20)', 'INSERT INTO u VALUES (2, 20)');
  second.link.commitDelayMs = 2_000;
  two.start('COMMIT');
  one.start('TRUNCATE t');
  const [reader, seen] = [first.connect(), new Set<string>()];
  for (let i = 0; i < 50; i++, await pass(100))
    seen.add(await reader.run('SELECT (SELECT COUNT(*) FROM t), (SELECT COUNT(*) FROM u)'));
  expect([...seen].filter((counts) => counts !== '2 2')).toEqual(['1 1', '0 2']);
});

test('a transaction does not commit into a table that another session has locked for writing meanwhile', async () => {
  const { one, two } = await setUp();
  await two.run('BEGIN', book(2));
  await one.run('LOCK TABLES t WRITE, u READ', book(3), 'UNLOCK TABLES');
  await expect(two.run('COMMIT')).rejects.toMatchObject({ code: 1213 });
  expect(await two.run('SELECT id FROM t WHERE v = 5')).toBe('3');
});

test.each([
  ["DO GET_LOCK('m', 10)", "DO RELEASE_LOCK('m')", "DO GET_LOCK('m', 10)"],
  ['LOCK TABLES t WRITE, u READ', 'UNLOCK TABLES', 'SELECT * FROM t'],
])('a transaction that first waits for %s sees the writes of the last holder', async (lock, release, wait) => {
  const { one, two, pass } = await setUp();
  await one.run(lock);
  await two.run('BEGIN');
  two.start(wait);
  await one.run(book(2), release);
  await pass(1_000);
  expect(await two.run(book(3), 'UPDATE t SET v = 11 WHERE id = 1', 'COMMIT', 'SELECT * FROM t')).toBe('1 11, 2 5');
});

test.each([['BEGIN', 'SELECT * FROM u'], ['START TRANSACTION WITH CONSISTENT SNAPSHOT']])(
  'GET_LOCK keeps a snapshot that is in use: %s',
  async (...statements) => {
    const { one, two } = await setUp();
    await two.run(...statements);
    await one.run(book(2));
    expect(await two.run("DO GET_LOCK('m', 0)", 'SELECT COUNT(*) FROM t')).toBe('1');
  },
);

test.each([0, 10, 100, 1_000])('a locked table stays as it is, if TRUNCATE began %d ms earlier', async (ms) => {
  const { first, second, one, two, pass } = await setUp();
  await first.connect().run('BEGIN', 'INSERT INTO t VALUES (2, 20)');
  second.link.commitDelayMs = 50;
  two.start('TRUNCATE t');
  await pass(ms);
  const before = await one.run('LOCK TABLES t READ', 'SELECT COUNT(*) FROM t');
  await pass(10_000);
  expect(await one.run('SELECT COUNT(*) FROM t')).toBe(before);
});

test('IS_USED_LOCK gives no id of this server for a holder on another one', async () => {
  const { second, one, two } = await setUp();
  await one.run("DO GET_LOCK('m', 0)");
  const isOwn = "SELECT IS_USED_LOCK('m') = CONNECTION_ID()";
  expect([await one.run(isOwn), await two.run(isOwn), await second.connect().run(isOwn)]).toEqual(['1', '0', '0']);
});

test('after AUTO_INCREMENT = n, no server gives a lower id', async () => {
  const { one, two } = await setUp();
  await two.run('CREATE TABLE a (id INT AUTO_INCREMENT PRIMARY KEY)', 'INSERT INTO a VALUES ()');
  await one.run('ALTER TABLE a ADD w INT');
  await two.run('INSERT INTO a VALUES ()');
  await one.run('ALTER TABLE a AUTO_INCREMENT = 5000');
  expect(await two.run('INSERT INTO a VALUES ()', 'SELECT IF(id < 5000, id, 5000) FROM a')).toBe('1, 2, 5000');
});

test.each(['REPLACE', 'INSERT IGNORE'])('%s skips a generated id that another server has stored', async (verb) => {
  const { one, two } = await setUp();
  await two.run('CREATE TABLE a (k INT PRIMARY KEY, id INT AUTO_INCREMENT UNIQUE)', 'INSERT INTO a (k) VALUES (1)');
  await one.run('INSERT INTO a VALUES (2, 2)');
  expect(await two.run(`${verb} INTO a (k) VALUES (3)`, 'SELECT * FROM a ORDER BY k')).toBe('1 1, 2 2, 3 3');
});
