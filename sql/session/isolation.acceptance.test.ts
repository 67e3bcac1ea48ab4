/**
 * Goal: where MySQL makes a statement wait for a transaction, no write is lost and no stale row decides one.
 * Method: two servers in virtual time.
 */
import { SCHEMA_TIMES } from '#sql/catalogue/schema-times';

import { twoServers } from './testing/two-servers';

async function setUp() {
  const servers = await twoServers();
  return { ...servers, one: servers.first.connect(), two: servers.second.connect() };
}

/** Inserts a row with the value 5, unless there is one. */
const book = (id: number): string =>
  `INSERT INTO t SELECT ${id}, 5 FROM u WHERE NOT EXISTS (SELECT 1 FROM t WHERE v = 5)`;

/** It protects no read, so only a table lock can make its transaction fail. */
const BOOK_UNCHECKED = 'INSERT INTO t VALUES (2, 5)';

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
  await two.run('BEGIN', BOOK_UNCHECKED);
  await one.run('LOCK TABLES t WRITE, u READ', book(3), 'UNLOCK TABLES');
  await expect(two.run('COMMIT')).rejects.toMatchObject({ code: 1213 });
  expect(await two.run('SELECT id FROM t WHERE v = 5')).toBe('3');
});

describe.each(['before', 'during'])('a server that is paused %s a COMMIT', (moment) => {
  /** The other server runs the statements during the pause, among 60 changes of the schema that lock only `u`. */
  async function commitAfter(statements: string[], position: number): Promise<string | undefined> {
    const { second, one, two, pass } = await setUp();
    await two.run('BEGIN', BOOK_UNCHECKED);
    second.link.commitDelayMs = 200;
    let commit = moment === 'during' ? two.start('COMMIT') : undefined;
    await pass(100);
    second.suspend();
    await pass(2 * SCHEMA_TIMES.leaseMs);
    for (let i = 0; i <= 30; i++) {
      if (i === position) await one.run(...statements);
      if (i < 30) await one.run('LOCK TABLES u WRITE', 'UNLOCK TABLES');
    }
    second.resume();
    commit ??= two.start('COMMIT');
    await pass(5_000);
    return `${commit.outcome}: ${await one.run('SELECT id FROM t WHERE v = 5')}`;
  }

  test.each([0, 13, 30])(
    'does not commit into a table that was locked for writing, after %d other locks',
    async (n) => {
      expect(await commitAfter(['LOCK TABLES t WRITE, u READ', book(3), 'UNLOCK TABLES'], n)).toBe('error 1213: 3');
    },
  );

  test('commits if its table was only locked for reading', async () => {
    expect(await commitAfter(['LOCK TABLES t READ', 'UNLOCK TABLES'], 13)).toBe('0: 2');
  });
});

test('a transaction that has only read before the pause of its server cannot write after a missed lock', async () => {
  const { second, one, two, pass } = await setUp();
  await two.run('BEGIN', 'SELECT * FROM t');
  second.suspend();
  await one.run('LOCK TABLES t WRITE, u READ', book(3), 'UNLOCK TABLES');
  second.resume();
  await pass(5_000);
  await expect(two.run(BOOK_UNCHECKED, 'COMMIT')).rejects.toMatchObject({ code: 1213 });
  expect(await two.run(book(2), 'SELECT id FROM t WHERE v = 5')).toBe('3');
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

describe('AUTO_INCREMENT = n holds for a server', () => {
  const CREATE = 'CREATE TABLE a (id INT AUTO_INCREMENT PRIMARY KEY, v INT)';
  const [INSERT, FIRST_NEW_ID] = ['INSERT INTO a (v) VALUES (1)', 'SELECT MIN(id) FROM a WHERE v = 1'];
  const INSERT_OLD = 'INSERT INTO a (v) VALUES (0)';

  test.each([5, 25, 45, 65, 85, 105, 125])('that reserves its ids %d ms after the start of the change', async (ms) => {
    const { first, one, two, pass } = await setUp();
    await one.run(CREATE);
    first.link.distanceMs = 5;
    const change = one.start('ALTER TABLE a AUTO_INCREMENT = 500');
    await pass(ms);
    two.start(INSERT_OLD);
    await pass(10_000);
    expect(change.outcome).toBe('0');
    expect(['500', '501']).toContain(await two.run(INSERT, FIRST_NEW_ID));
  });

  test.each([1, 2_000])('whose reserved ids end exactly at n, and that inserts %d rows', async (count) => {
    const { one, two } = await setUp();
    await two.run(CREATE, INSERT_OLD);
    await one.run('ALTER TABLE a AUTO_INCREMENT = 1001');
    expect(await two.run(INSERT + ', (1)'.repeat(count - 1), FIRST_NEW_ID)).toBe('1001');
  });

  test('that shows the table before its next insert', async () => {
    const { one, two } = await setUp();
    await two.run(CREATE, INSERT_OLD);
    await one.run('ALTER TABLE a AUTO_INCREMENT = 1001');
    expect(await two.run('SHOW CREATE TABLE a')).toContain('AUTO_INCREMENT=1001');
  });

  test('whose open transaction has written the table', async () => {
    const { one, two } = await setUp();
    await two.run(CREATE, 'BEGIN', INSERT_OLD);
    await one.run('ALTER TABLE a AUTO_INCREMENT = 5000');
    expect(await two.run(INSERT, 'COMMIT', FIRST_NEW_ID)).toBe('5000');
  });

  test('that repeats a statement after its pause', async () => {
    const { second, one, two, pass } = await setUp();
    await two.run(CREATE, INSERT_OLD);
    second.link.commitDelayMs = 200;
    two.start(INSERT);
    await pass(100);
    second.suspend();
    await one.run('ALTER TABLE a AUTO_INCREMENT = 5000');
    second.resume();
    await pass(5_000);
    expect(await one.run(FIRST_NEW_ID)).toBe('5000');
  });

  test('that runs the change itself, without a gap in its ids', async () => {
    const { one } = await setUp();
    await one.run(CREATE, INSERT_OLD, 'ALTER TABLE a AUTO_INCREMENT = 500');
    expect(await one.run(INSERT, 'ALTER TABLE a ADD w INT', INSERT, 'SELECT id FROM a')).toBe('1, 500, 501');
  });
});

test.each(['REPLACE', 'INSERT IGNORE'])('%s skips a generated id that another server has stored', async (verb) => {
  const { one, two } = await setUp();
  await two.run('CREATE TABLE a (k INT PRIMARY KEY, id INT AUTO_INCREMENT UNIQUE)', 'INSERT INTO a (k) VALUES (1)');
  await one.run('INSERT INTO a VALUES (2, 2)');
  expect(await two.run(`${verb} INTO a (k) VALUES (3)`, 'SELECT * FROM a ORDER BY k')).toBe('1 1, 2 2, 3 3');
});

test('a statement outside of a transaction that changes no row leaves no lock behind', async () => {
  const { one, two } = await setUp();
  await two.run('BEGIN', 'UPDATE t SET v = 11');
  await one.run('UPDATE t SET v = v', 'INSERT IGNORE INTO t VALUES (1, 0)');
  expect(await two.run('COMMIT', 'SELECT v FROM t')).toBe('11');
});
