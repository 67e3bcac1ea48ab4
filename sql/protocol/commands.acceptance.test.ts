/** Goal: the commands of the protocol work for a real driver. Method: `mysql2`, and raw commands, on a real socket. */
import { type Connection, type ConnectionOptions, createConnection } from 'mysql2/promise';

import { SqlServer } from '#sql/server';
import { memoryData } from '#sql/testing/memory-sql';

import { COMMAND } from './capabilities';
import { Payload } from './payload';
import { SqlClient } from './sql-client';

const PASSWORD = 'secret';
const closers: (() => void)[] = [];
let server: SqlServer;
let port: number;

beforeAll(async () => {
  server = new SqlServer({ ...(await memoryData()), password: PASSWORD });
  port = await server.start({ host: '127.0.0.1', port: 0 });
});

afterEach(async () => {
  await (await rawClient()).query('DROP TABLE IF EXISTS t');
  for (const close of closers.splice(0)) close();
});

afterAll(() => server.stop());

async function driver(options: ConnectionOptions = {}): Promise<Connection> {
  const db = await createConnection({ host: '127.0.0.1', port, user: 'root', password: PASSWORD, ...options });
  closers.push(() => db.destroy());
  return db.on('error', () => undefined);
}

async function rawClient(): Promise<SqlClient> {
  const client = await SqlClient.connect(port, { password: PASSWORD });
  closers.push(() => client.close());
  return client;
}

async function rowsOf(answer: Promise<[unknown, unknown]>): Promise<unknown> {
  return JSON.parse(JSON.stringify((await answer)[0]));
}

test('text rows and binary rows give a driver the same values, of the types of their columns', async () => {
  const db = await driver({ dateStrings: true, supportBigNumbers: true, bigNumberStrings: true, rowsAsArray: true });
  await db.query(`CREATE TABLE t (a TINYINT, b SMALLINT UNSIGNED, c MEDIUMINT, d INT UNSIGNED, e BIGINT, f YEAR,
    g BIT(9), h DECIMAL(5,2), i FLOAT, j JSON, k BLOB, l DATE, m DATETIME(3), n TIME, o TIMESTAMP NULL)`);
  const [bytes, at] = [Buffer.of(0x89, 0, 0xff), '2024-02-29 01:02:03.400'];
  const values = [-128, 65_535, -5, 2 ** 32 - 1, '7', 2024, 257, '1.50', 0.5, '{"a":"é"}', bytes, '2024-02-29', at];
  await db.execute(`INSERT INTO t VALUES (${'?,'.repeat(values.length)} '-26:00:01', '2024-01-01')`, values);
  const expected = [...values, '-26:00:01', '2024-01-01 00:00:00'] as unknown[];
  expected[6] = Buffer.of(1, 1).toJSON();
  expected[9] = { a: 'é' };
  expected[10] = bytes.toJSON();
  expect(await rowsOf(db.query('SELECT * FROM t'))).toEqual([expected]);
  expect(await rowsOf(db.execute('SELECT * FROM t'))).toEqual([expected]);
});

test.each([
  [undefined, 'utf8mb4_0900_ai_ci', 1],
  ['utf8mb4', 'utf8mb4_0900_ai_ci', 1],
  ['utf8mb4_bin', 'utf8mb4_bin', 0],
  ['latin1', 'latin1_swedish_ci', 1],
])('a login with the option %s gives literals and parameters the collation %s', async (charset, name, isEqual) => {
  const db = await driver({ charset, rowsAsArray: true });
  expect(await rowsOf(db.execute("SELECT @@collation_connection, ? = 'ann'", ['Ann']))).toEqual([[name, isEqual]]);
});

test('a prepared statement belongs to the database of its PREPARE, also with a cached plan', async () => {
  const db = await driver({ rowsAsArray: true, multipleStatements: true });
  for (const name of ['second', 'first'])
    await db.query(`CREATE DATABASE ${name}; USE ${name}; CREATE TABLE t (id INT); INSERT INTO t VALUES (1), (2)`);
  const [remove, name] = [await db.prepare('DELETE FROM t WHERE id = ?'), await db.prepare('SELECT DATABASE()')];
  await remove.execute([1]);
  await db.query('USE second');
  await remove.execute([2]);
  expect(await rowsOf(name.execute([]))).toEqual([['first']]);
  const counts = 'SELECT DATABASE(), (SELECT COUNT(*) FROM first.t), COUNT(*) FROM t';
  expect(await rowsOf(db.query(counts))).toEqual([['second', 0, 2]]);
  await db.query('DROP DATABASE first; DROP DATABASE second');
});

test.each(['at > ?', 'at IN (?)', 'id > ?'])(
  'a prepared DELETE with %s rejects an invalid parameter',
  async (where) => {
    const db = await driver({ rowsAsArray: true });
    await db.query('CREATE TABLE t (id INT PRIMARY KEY, at DATETIME, KEY (at))');
    await db.query("INSERT INTO t VALUES (1, '2020-01-01')");
    const remove = await db.prepare(`DELETE FROM t WHERE ${where}`);
    await remove.execute(['20300101']);
    await expect(remove.execute(['Invalid Date'])).rejects.toMatchObject({ errno: 1292 });
    expect(await rowsOf(db.query('SELECT id FROM t'))).toEqual([[1]]);
  },
);

test('a result column names its origin, its keys and its length', async () => {
  const db = await driver();
  await db.query('CREATE TABLE t (id INT PRIMARY KEY AUTO_INCREMENT, name VARCHAR(10), ok BOOL)');
  const [, fields] = await db.query('SELECT id AS n, name, ok FROM t AS u');
  expect(fields).toMatchObject([
    { schema: 'test', table: 'u', orgTable: 't', name: 'n', orgName: 'id', flags: 0x4203, columnLength: 11 },
    { flags: 0, columnLength: 40 },
    { columnLength: 1 },
  ]);
});

test('the statements of one query run in order until one fails, and each sees the settings before it', async () => {
  const db = await driver({ multipleStatements: true, rowsAsArray: true });
  const several = "CREATE TABLE t (s TEXT); INSERT INTO t VALUES (';') /* ; */; SELECT s FROM t; SELECT 2;; ";
  expect(await rowsOf(db.query(several))).toMatchObject([{}, { affectedRows: 1 }, [[';']], [[2]]]);
  const failing = "INSERT INTO t VALUES ('b'); SELECT 'open; DELETE FROM t";
  await expect(db.query(failing)).rejects.toMatchObject({ errno: 1064 });
  const last = "SELECT s FROM t; SET NAMES latin1; SELECT CHAR_LENGTH('é')";
  expect(await rowsOf(db.query(last))).toMatchObject([[[';'], ['b']], {}, [[2]]]);
});

test('a client can allow several statements after its login', async () => {
  const client = await rawClient();
  await expect(client.query('SET @a = 1; SET @b = 2')).rejects.toMatchObject({ code: 1064 });
  await client.command(Buffer.of(COMMAND.setOption, 0, 0));
  await expect(client.query('SET @a = 1; SET @b = 2')).resolves.toBeDefined();
});

test('the character set of the login applies to statements, parameters and results, or is refused', async () => {
  const db = await driver({ charset: 'latin1_swedish_ci', rowsAsArray: true });
  expect(await rowsOf(db.execute("SELECT HEX('é'), HEX(?), 'é'", ['ü']))).toEqual([['E9', 'FC', 'é']]);
  await expect(driver({ charset: 'cp1251_general_ci' })).rejects.toThrow('the character set cp1251');
});

test('a long parameter keeps its bytes, also if a piece ends inside a character', async () => {
  const client = await rawClient();
  await client.query('CREATE TABLE t (b BLOB, s TEXT)');
  await client.execute('INSERT INTO t VALUES (?, ?)', [
    [Buffer.of(0x89), Buffer.of(0xff, 0)],
    [Buffer.of(0xc3), Buffer.of(0xa9)],
  ]);
  expect((await client.query('SELECT HEX(b), s FROM t')).rows).toEqual([['89FF00', 'é']]);
});

test('a change of the user needs the password, and begins a new session, as does a reset', async () => {
  const db = await driver({ rowsAsArray: true });
  await db.query('SET @a = 1');
  await db.changeUser({ user: 'other', password: PASSWORD });
  expect(await rowsOf(db.query('SELECT @a, USER()'))).toEqual([[null, 'other@localhost']]);
  await expect(db.changeUser({ user: 'other', password: 'wrong' })).rejects.toMatchObject({ errno: 1045 });
  const client = await rawClient();
  await client.query('SET @a = 1');
  await client.command(Buffer.of(COMMAND.resetConnection));
  expect((await client.query('SELECT @a')).rows).toEqual([[null]]);
});

test('the field list names the columns of a table that match', async () => {
  const client = await rawClient();
  await client.query('CREATE TABLE t (id INT, name TEXT)');
  const first = await client.command(
    new Payload().integer(COMMAND.fieldList, 1).terminated('t').terminated('n%').toBuffer(),
  );
  expect(first.toString()).toContain('name');
});

test('a statement that writes nothing ends when its client closes, or when another client kills it', async () => {
  const watcher = await rawClient();
  await watcher.query('CREATE TABLE t (a INT)');
  await watcher.query(`INSERT INTO t VALUES ${Array.from({ length: 100 }, (_, i) => `(${i})`).join()}`);
  const running = async (count: number): Promise<string | null | undefined> => {
    for (;;) {
      const { rows } = await watcher.query(
        "SELECT id FROM information_schema.processlist WHERE info LIKE 'SELECT SUM%'",
      );
      if (rows.length === count) return rows[0]?.[0];
    }
  };
  for (const isKilled of [false, true]) {
    const client = await rawClient();
    const ended = client
      .query('SELECT SUM(t.a + u.a + v.a + w.a + x.a) FROM t, t u, t v, t w, t x')
      .catch(() => 'ended');
    const id = Number(await running(1));
    if (isKilled) await watcher.command(new Payload().integer(COMMAND.kill, 1).integer(id, 4).toBuffer());
    else client.close();
    expect(await ended).toBe('ended');
    await running(0);
  }
});

test('a driver gets the text of an OK packet without its length, and learns the changes of its session', async () => {
  const db = await driver({ database: 'test' });
  await db.query('CREATE TABLE t (id INT PRIMARY KEY)');
  const [inserted] = await db.query('INSERT INTO t VALUES (1), (2)');
  expect(inserted).toMatchObject({ info: 'Records: 2  Duplicates: 0  Warnings: 0' });
  const [set] = await db.query('SET autocommit = 0');
  expect(set).toMatchObject({ info: '', stateChanges: { systemVariables: { autocommit: 'OFF' } } });
  const [used] = await db.query('USE information_schema');
  expect(used).toMatchObject({ stateChanges: { schema: 'information_schema' } });
});

test.each(['utf8mb4_general_ci', 'utf8mb4_unicode_ci'])('a cast yields to a column with %s', async (collation) => {
  const db = await driver({ charset: collation.toUpperCase(), rowsAsArray: true });
  await db.query(`CREATE TABLE t (id INT PRIMARY KEY, ref VARCHAR(20) COLLATE ${collation})`);
  await db.query("INSERT INTO t VALUES (7, '7 ')");
  // Unlike the collation of the connection, that of the column ignores the trailing space.
  const tests = "ref = CAST(id AS CHAR), ref IN (CONCAT(CONVERT(id, CHAR), ''), 'x'), ref LIKE CAST('7%' AS CHAR)";
  expect(await rowsOf(db.query(`SELECT ${tests} FROM t`))).toEqual([[1, 1, 1]]);
});

test('a parameter in which no date can be found is NULL beside a date, as in MySQL', async () => {
  const db = await driver({ rowsAsArray: true });
  await db.query('CREATE TABLE t (id INT PRIMARY KEY, at DATETIME, KEY (at))');
  await db.query("INSERT INTO t VALUES (1, '2024-01-01')");
  const since = (text: string): Promise<unknown> => rowsOf(db.execute('SELECT id FROM t WHERE at > ?', [text]));
  expect([await since('2020-01-01'), await since('Invalid Date'), await since('2020-01-01')]).toEqual([
    [[1]],
    [],
    [[1]],
  ]);
});
