/** Goal: clients of MySQL can use the server. Method: a small client on a real socket. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

import { afterTest } from '#harness/testing/fixtures';
import { TestAuthority } from '#server/grpc/testing/certificates';

import { SqlServer, type SqlServerOptions } from './server';
import { loginAndQuery } from './testing/login-and-query';
import { memoryData } from './testing/memory-sql';
import { type LoginOptions, SqlClient } from './protocol/sql-client';

async function startServer(options: Partial<SqlServerOptions> = {}): Promise<number> {
  const server = new SqlServer({ ...(await memoryData()), ...options });
  afterTest(() => server.stop());
  return server.start({ host: '127.0.0.1', port: 0 });
}

async function login(port: number, options?: LoginOptions): Promise<SqlClient> {
  const client = await SqlClient.connect(port, options);
  afterTest(() => client.close());
  return client;
}

test.each([
  ['the system says so', async () => true],
  ['nobody can tell', undefined],
])('a client that has stopped sending gets the answer of a slow statement, if %s', async (_, canPeerReceive) => {
  const socket = connect(await startServer({ canPeerReceive }), '127.0.0.1');
  socket.end(loginAndQuery('SELECT SLEEP(0.2), 4700 + 11'));
  expect(await text(socket)).toContain('4711');
});

test('a client gets rows, numbers of changed rows, and errors with their SQLSTATE', async () => {
  const client = await login(await startServer());
  await client.query('CREATE TABLE t (id INT PRIMARY KEY, name VARCHAR(10))');
  expect(await client.query("INSERT INTO t VALUES (1, 'ann'), (2, NULL)")).toMatchObject({ affectedRows: 2 });
  expect(await client.query('SELECT name, id + 1 FROM t')).toMatchObject({
    columns: ['name', 'id + 1'],
    rows: [
      ['ann', '2'],
      [null, '3'],
    ],
  });
  await expect(client.query('SELECT nix FROM t')).rejects.toMatchObject({ code: 1054, sqlState: '42S22' });
  expect((await client.query('SELECT 1')).rows).toEqual([['1']]);
});

test('a prepared statement says how many columns it has, and takes parameters', async () => {
  const client = await login(await startServer());
  expect(await client.execute('SELECT ?, 5, NULL, CONCAT(?, 1)', ['é', 'b'])).toEqual([['é', '5', null, 'b1']]);
  await client.execute('CREATE TABLE t (id INT PRIMARY KEY)', []);
  await client.execute('INSERT INTO t VALUES (?)', ['7']);
  expect(await client.execute('SELECT * FROM t WHERE id = ?', ['7'])).toEqual([['7']]);
});

test('a statement and a value that need several packets arrive whole', async () => {
  const client = await login(await startServer());
  const text = 'x'.repeat(0xffffff);
  const { rows } = await client.query(`SELECT '${text}' AS a`);
  expect(rows[0]![0] === text).toBe(true);
});

test('a client has 10 s for its login, and no such limit afterwards', async () => {
  const port = await startServer();
  const timers = jest.spyOn(globalThis, 'setTimeout');
  const cleared = jest.spyOn(globalThis, 'clearTimeout');
  const client = await login(port);
  const silent = connect(port, '127.0.0.1');
  await once(silent, 'data');
  const [ofClient, ofSilent] = timers.mock.calls.flatMap(([, delayMs], i) => (delayMs === 10_000 ? [i] : []));
  expect(cleared.mock.calls.some(([timer]) => timer === timers.mock.results[ofClient!]!.value)).toBe(true);
  timers.mock.calls[ofSilent!]![0]();
  await once(silent, 'close');
  expect((await client.query('SELECT 1')).rows).toEqual([['1']]);
  jest.restoreAllMocks();
});

test('a transaction ends without an effect when its connection ends', async () => {
  const port = await startServer();
  const [own, other] = [await login(port), await login(port)];
  await own.query('CREATE TABLE t (id INT PRIMARY KEY)');
  await own.query('BEGIN');
  await own.query('INSERT INTO t VALUES (1)');
  own.close();
  expect((await other.query('SELECT * FROM t')).rows).toEqual([]);
  expect(await other.query('INSERT INTO t VALUES (1)')).toMatchObject({ affectedRows: 1 });
});

test('with a password, only clients with it log in, and only with TLS if the server has a certificate', async () => {
  const authority = new TestAuthority();
  afterTest(() => authority.remove());
  const port = await startServer({ password: 'secret', identity: authority.security('IP:127.0.0.1').identity! });
  await expect(login(port, { password: 'secret' })).rejects.toMatchObject({ code: 3159 });
  await expect(login(port, { password: 'wrong', isEncrypted: true })).rejects.toMatchObject({
    code: 1045,
    sqlState: '28000',
  });
  await expect(login(port, { isEncrypted: true })).rejects.toMatchObject({ code: 1045 });
  const client = await login(port, { password: 'secret', isEncrypted: true });
  expect((await client.query('SELECT 1')).rows).toEqual([['1']]);
});

test('before the login, a long packet ends the connection', async () => {
  const socket = connect(await startServer(), '127.0.0.1');
  socket.resume().write(Buffer.of(0xff, 0xff, 0xff, 1));
  await once(socket, 'close');
});

test('a packet that is no command gets an error, and the connection continues', async () => {
  const client = await login(await startServer());
  for (const bytes of [[0x16], [0x17, 1], [0x17, 1, 0, 0, 0], [0x99], [3]])
    await expect(client.command(Buffer.from(bytes))).rejects.toHaveProperty('code');
  expect((await client.query('SELECT 1')).rows).toEqual([['1']]);
});

test('idle sockets lock no client out; a login above the limit gets the error of MySQL', async () => {
  const port = await startServer({ connectionsMax: () => 4 });
  const first = await login(port);
  const idle = Array.from({ length: 10 }, () => connect(port, '127.0.0.1').on('error', () => undefined));
  const closed = idle.map((socket) => new Promise((resolve) => socket.resume().on('close', resolve)));
  await Promise.all(closed.slice(0, 7));
  await login(port);
  await login(port);
  await expect(login(port)).rejects.toMatchObject({ code: 1040, sqlState: '08004' });
  expect((await first.query('SELECT 1')).rows).toEqual([['1']]);
});
