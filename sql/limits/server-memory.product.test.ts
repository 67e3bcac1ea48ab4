/**
 * Goal: all sessions together stay within the budgets of their server, and give their memory back. Method: a server
 * with small budgets, and real clients.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { type Connection, type PreparedStatementInfo, createConnection } from 'mysql2/promise';

import { onCover } from '#cluster/coverage';
import { constant } from '#sql/expressions/expression';
import { COMMAND } from '#sql/protocol/capabilities';
import { Payload } from '#sql/protocol/payload';
import { SqlClient } from '#sql/protocol/sql-client';
import { SqlServer } from '#sql/server';
import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryData } from '#sql/testing/memory-sql';
import { INTEGER, TEXT } from '#sql/values/sql-type';

import { type MemoryLimits, memoryLimits } from './server-memory';

const closers: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

async function startServer(limits: Partial<MemoryLimits> = {}): Promise<number> {
  const server = new SqlServer({ ...(await memoryData()), limits: { ...memoryLimits(), ...limits } });
  closers.push(() => server.stop());
  return server.start({ host: '127.0.0.1', port: 0 });
}

async function driver(port: number): Promise<Connection> {
  const db = await createConnection({ host: '127.0.0.1', port, user: 'root', rowsAsArray: true });
  closers.push(() => db.destroy());
  return db.on('error', () => undefined);
}

async function rawClient(port: number): Promise<SqlClient> {
  const client = await SqlClient.connect(port);
  closers.push(() => client.close());
  return client;
}

/** Two sessions of a node that has a table `t` with two rows. */
async function twoSessions(limits: Partial<MemoryLimits> = {}) {
  const data = await memoryData();
  const node = new SqlNode({ ...data, limits: { ...memoryLimits(), ...limits } });
  const [first, second] = [new TestSession(node), new TestSession(node)];
  await first.run('CREATE TABLE t (id INT PRIMARY KEY, v INT)');
  await first.run('INSERT INTO t VALUES (1, 1), (2, 2)');
  return { client: data.client, node, first, second };
}

async function untilAlone(db: Connection): Promise<void> {
  while (((await db.query('SHOW PROCESSLIST'))[0] as unknown[]).length > 1) await setImmediate();
}

async function isCollected(reference: WeakRef<object>): Promise<boolean> {
  // A `WeakRef` keeps its target until the current task has ended.
  await setImmediate();
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  setFlagsFromString('--no-expose-gc');
  return reference.deref() === undefined;
}

test('a prepared statement whose tree was evicted is parsed again, with the settings of its PREPARE', async () => {
  const db = await driver(await startServer({ preparedTrees: 20_000 }));
  const parse = jest.spyOn(SqlNode.prototype, 'parse');
  const parses = (): number => parse.mock.calls.filter(([sql]) => sql.includes('CHAR_LENGTH')).length;
  const statement = await db.prepare("SELECT CHAR_LENGTH('é') + ?");
  await statement.execute([1]);
  expect(parses()).toBe(1);

  for (let i = 0; i < 100; i++) await db.prepare(`SELECT ? + ${i}`);
  await db.query('SET NAMES latin1');
  for (const value of [1, 2]) expect((await statement.execute([value]))[0]).toEqual([[1 + value]]);
  expect(parses()).toBe(2);
});

test.each<[string, (db: Connection, statement: PreparedStatementInfo) => unknown]>([
  ['closes its statement', (_, statement) => statement.close()],
  ['changes its user', (db) => db.changeUser({ user: 'other' })],
  ['leaves', (db) => db.destroy()],
])('prepared statements beyond the server limit are refused, until another client %s', async (_, free) => {
  const port = await startServer({ prepared: 15_000 });
  const [first, second] = [await driver(port), await driver(port)];
  const sql = `SELECT 1 /* ${'x'.repeat(10_000)} */`;
  const statement = await first.prepare(sql);
  await expect(second.prepare(sql)).rejects.toMatchObject({ errno: 1461 });
  await free(first, statement);
  await first.ping().catch(() => untilAlone(second));
  expect((await second.execute(sql))[0]).toEqual([[1]]);
});

test('long parameters beyond the server limit fail their execution, and their memory is free again', async () => {
  const client = await rawClient(await startServer({ longData: 15_000 }));
  const piece = Buffer.alloc(10_000, 'a');
  await expect(client.execute('SELECT LENGTH(?)', [[piece, piece]])).rejects.toMatchObject({ code: 1038 });
  for (let i = 0; i < 3; i++) expect(await client.execute('SELECT LENGTH(?)', [[piece]])).toEqual([['10000']]);
});

test('the cache of statements by their text is bounded in bytes', async () => {
  const { node } = await twoSessions({ recentTrees: 200_000 });
  const insert = (i: number): string => `INSERT INTO t VALUES ${Array(200).fill(`(${i},1)`).join()}`;
  const first = node.parse(insert(0));
  for (let i = 1; i < 10; i++) node.parse(insert(i));
  expect(node.parse(insert(9))).toBe(node.parse(insert(9)));
  expect(node.parse(insert(0))).not.toBe(first);
});

test.each<[string, (i: number) => string]>([
  ['the plans of another session', (i) => `SELECT v + ${i} FROM t WHERE id = ?`],
  ['many versions of the schema', (i) => (i < 19 ? `CREATE DATABASE d${i}` : 'SELECT id FROM t WHERE id = ?')],
])('a cached plan is evicted by %s', async (_, other) => {
  const { first, second } = await twoSessions({ plans: 100_000 });
  const one = [constant(1n, INTEGER)];
  const points: string[] = [];
  onCover((point) => void (point.includes('cached plan') && points.push(point)));
  for (let i = 0; i < 2; i++) await first.run('SELECT v FROM t WHERE id = ?', one);
  // The first plan has been used, so it survives one eviction.
  for (let i = 0; i < 60; i++) await second.run(other(i), one);
  expect(points.splice(0)).toContain('a statement ran with a cached plan');
  expect(await first.run('SELECT v FROM t WHERE id = ?', one)).toBe('1');
  expect(points).toEqual([]);
});

test('a cached plan keeps neither the transaction nor the parameters of its last execution', async () => {
  const { client, first } = await twoSessions();
  const references: WeakRef<object>[] = [];
  const watched = <Target extends object>(target: Target): Target => {
    references.push(new WeakRef(target));
    return target;
  };
  // A spy would keep the results.
  const begin = client.begin.bind(client);
  client.begin = async () => watched(await begin());
  await first.run('SELECT v, COUNT(*) FROM t WHERE v > ? GROUP BY v', [watched(constant(1n, INTEGER))]);
  expect(await Promise.all(references.map(isCollected))).toEqual([true, true]);
});

test('the rows of running statements count against one limit, until each statement ends', async () => {
  const { node, first, second } = await twoSessions({ rows: 30_000 });
  const sort = 'SELECT id, ? FROM t ORDER BY -v';
  const long = [constant('x'.repeat(10_000), TEXT)];
  const unread = await first.session.execute(node.parse(sort), long);
  if (unread.kind !== 'rows') throw new Error('expected rows');
  await unread.rows.next();
  await expect(second.run(sort, long)).rejects.toMatchObject({ code: 1038 });
  await unread.rows.return(undefined);
  for (let i = 0; i < 3; i++) await second.run(sort, long);
});

test.each<[string, (own: TestSession) => unknown]>([
  ['sets NULL', (own) => own.run('SET @a = NULL')],
  ['is reset', (own) => own.session.reset()],
  ['ends', (own) => own.session.close()],
])('a SET beyond the limit for user variables has no effect, until another session %s', async (_, free) => {
  const { first, second } = await twoSessions({ sessionState: 30_000 });
  const set = "SET sql_select_limit = 5, @small = 1, @a = REPEAT('x', 10000)";
  for (let i = 0; i < 3; i++) await first.run(set);
  await expect(second.run(set)).rejects.toMatchObject({ code: 1038 });
  expect(await second.run('SELECT @small, @@sql_select_limit = 5')).toBe('NULL 0');
  await free(first);
  await second.run(set);
});

test('savepoints count against the limit, until they are replaced, released or rolled back', async () => {
  const { first } = await twoSessions({ sessionState: 300 });
  for (const end of ['COMMIT', 'ROLLBACK', 'RELEASE SAVEPOINT a', 'COMMIT']) {
    for (const sql of ['BEGIN', 'SAVEPOINT a', 'SAVEPOINT b', 'SAVEPOINT b', 'ROLLBACK TO a', 'SAVEPOINT c'])
      await first.run(sql);
    await expect(first.run('SAVEPOINT d')).rejects.toMatchObject({ code: 1038 });
    await first.run(end);
  }
});

test('a client that does not read its result is disconnected after wait_timeout', async () => {
  const port = await startServer();
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  closers.push(() => socket.destroy());
  const send = (sequence: number, payload: Payload): unknown =>
    socket.write(new Payload().integer(payload.size, 3).integer(sequence, 1).bytes(payload.toBuffer()).toBuffer());
  const query = (sql: string): unknown => send(0, new Payload().integer(COMMAND.query, 1).bytes(Buffer.from(sql)));
  await once(socket, 'data');
  send(1, new Payload().integer(0x8200, 4).zeros(4).integer(45, 1).zeros(23).terminated('root').zeros(1));
  await once(socket, 'data');

  socket.pause();
  query('SET wait_timeout = 1');
  query(Array(3).fill("SELECT REPEAT('x', 10000000)").join(' UNION ALL '));
  await untilAlone(await driver(port));
});
