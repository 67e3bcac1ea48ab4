/** Goal: a statement can be ended early, and then has no effect. Method: statements that wait, in virtual time. */
import { twoServers } from './testing/two-servers';

/** `waiter` waits if it uses the table u. */
async function setUp() {
  const servers = await twoServers();
  const [holder, waiter] = [servers.first.connect(), servers.first.connect()];
  await holder.run('LOCK TABLES u WRITE');
  return { ...servers, holder, waiter };
}

test('KILL QUERY ends the statement, and keeps its transaction', async () => {
  const { holder, waiter, pass } = await setUp();
  await waiter.run('BEGIN', 'UPDATE t SET v = 11');
  const statement = waiter.start('DELETE FROM u');
  await pass(1_000);
  await holder.run(`KILL QUERY ${waiter.session.connectionId}`);
  expect(statement.outcome).toBe('error 1317');
  expect(await waiter.run('COMMIT', 'SELECT v FROM t')).toBe('11');
});

test('KILL QUERY of an idle session does not end its next statement', async () => {
  const { holder, waiter } = await setUp();
  await holder.run(`KILL QUERY ${waiter.session.connectionId}`);
  expect(await waiter.run('SELECT v FROM t')).toBe('10');
});

test('KILL ends the statement, the transaction and the connection', async () => {
  const { first, holder, waiter, pass } = await setUp();
  await waiter.run('BEGIN', 'UPDATE t SET v = 11');
  const statement = waiter.start('DELETE FROM u');
  const disconnect = jest.fn();
  first.node.session('root', undefined, { id: 99, disconnect });
  await holder.run(`KILL ${waiter.session.connectionId}`, 'KILL CONNECTION 99');
  await pass(1);
  expect([statement.outcome, waiter.session.isInTransaction]).toEqual(['error 1927', false]);
  expect(disconnect).toHaveBeenCalledTimes(1);
  await expect(holder.run('KILL 99')).rejects.toMatchObject({ code: 1094 });
});

test.each([
  ['SET max_execution_time = 2000', 'SELECT * FROM u', 'error 3024'],
  ['SET max_execution_time = 2000', 'DELETE FROM u', undefined],
  ['SET max_statement_time = 1.5', 'DELETE FROM u', 'error 1969'],
  ['SET lock_wait_timeout = 2', 'DELETE FROM u', 'error 1205'],
])('after %s, the outcome of a slow %s is %s', async (setting, sql, outcome) => {
  const { waiter, pass } = await setUp();
  await waiter.run(setting);
  const statement = waiter.start(sql);
  await pass(1_000);
  expect(statement.outcome).toBeUndefined();
  await pass(2_000);
  expect(statement.outcome).toBe(outcome);
});

test('a server that stops ends its statements', async () => {
  const { clock, first, waiter } = await setUp();
  const statement = waiter.start('SELECT * FROM u');
  await clock.run(first.node.stop());
  expect(statement.outcome).toBe('error 1927');
});

test('a reset forgets variables and locks, and keeps the character set of the login', async () => {
  const { clock, holder, waiter } = await setUp();
  holder.session.setNames('latin1');
  await holder.run('SET @a = 1, autocommit = 0, NAMES ascii', 'DELETE FROM u');
  await clock.run(holder.session.reset());
  expect(await holder.run('SELECT @a, @@autocommit, @@character_set_client')).toBe('NULL 1 latin1');
  expect(await waiter.run('SELECT v FROM u')).toBe('10');
});

test('in READ COMMITTED, a transaction that has written does not lose the update of another one', async () => {
  const { first, second } = await twoServers();
  const [own, other] = [first.connect(), second.connect()];
  await own.run('SET TRANSACTION ISOLATION LEVEL READ COMMITTED', 'BEGIN', 'UPDATE t SET v = v + 1');
  await other.run('UPDATE t SET v = v + 5');
  await expect(own.run('COMMIT')).rejects.toMatchObject({ code: 1213 });
});

test('in READ COMMITTED, a transaction that has written does not read through an index that is gone', async () => {
  const { first, second } = await twoServers();
  const [own, other] = [first.connect(), second.connect()];
  await own.run('CREATE INDEX by_v ON u (v)', "SET tx_isolation = 'READ-COMMITTED'", 'BEGIN', 'DELETE FROM t');
  await other.run('DROP INDEX by_v ON u');
  await expect(own.run('SELECT id FROM u WHERE v = 10')).rejects.toMatchObject({ code: 1412 });
});

test('a statement that is repeated after a conflict has only the effects of its last attempt', async () => {
  const { first, second, pass } = await twoServers();
  const [own, other] = [first.connect(), second.connect()];
  await own.run("SET sql_mode = 'ERROR_FOR_DIVISION_BY_ZERO'");
  first.link.commitDelayMs = 100;
  own.start('UPDATE t SET v = LAST_INSERT_ID(v) + IFNULL(v / 0, 1) WHERE v = 10');
  await pass(1);
  await other.run('UPDATE t SET v = 20');
  await pass(1_000);
  expect(await own.run('SELECT @@warning_count, LAST_INSERT_ID()')).toBe('0 0');
});
