/** Goal: `LOCK TABLES` holds across servers, and ends with its holder. Method: two servers in virtual time. */
import { SCHEMA_TIMES } from '#sql/catalogue/schema-times';

import { twoServers } from './testing/two-servers';

async function setUp() {
  const servers = await twoServers();
  return { ...servers, holder: servers.first.connect(), other: servers.second.connect() };
}

test('a write on another server waits for a READ lock, and then sees what happened meanwhile', async () => {
  const { holder, other, pass } = await setUp();
  await holder.run('LOCK TABLES t READ, u WRITE');
  expect(await other.run('SELECT v FROM t', 'SET autocommit = 0', 'SELECT 1')).toBe('1');
  const write = other.start('UPDATE t SET v = (SELECT v FROM u)');
  await pass(10_000);
  expect([write.outcome, other.session.activity.state]).toEqual([undefined, 'Waiting for table lock']);
  await holder.run('UPDATE u SET v = 11', 'UNLOCK TABLES');
  await pass(1_000);
  expect(await other.run('COMMIT', 'SELECT v FROM t')).toBe('11');
});

test('the commit of a transaction that wrote before the lock waits for it', async () => {
  const { holder, other, pass } = await setUp();
  await other.run('BEGIN', 'UPDATE t SET v = 5', 'UPDATE u SET v = 15');
  expect(await holder.run('LOCK TABLES t READ, u READ', 'SELECT v FROM t')).toBe('10');
  const commit = other.start('COMMIT');
  await pass(10_000);
  expect([commit.outcome, await holder.run('SELECT v FROM u')]).toEqual([undefined, '10']);
  await holder.run('UNLOCK TABLES');
  await pass(1_000);
  expect([commit.outcome, await holder.run('SELECT v FROM u')]).toEqual(['0', '15']);
});

test.each(['first', 'second'] as const)('LOCK TABLES waits for a commit in flight on the %s server', async (name) => {
  const servers = await setUp();
  const writer = servers[name].connect();
  await writer.run('BEGIN', 'UPDATE t SET v = 11');
  servers[name].link.commitDelayMs = 2_000;
  writer.start('COMMIT');
  await servers.pass(1);
  expect(await servers.holder.run('LOCK TABLES t READ', 'SELECT v FROM t')).toBe('11');
});

test('of two sessions that lock the same tables in opposite orders, one gets all of them', async () => {
  const { holder, other, pass } = await setUp();
  const locks = [holder.start('LOCK TABLES t WRITE, u WRITE'), other.start('LOCK TABLES u WRITE, t WRITE')];
  await pass(5_000);
  expect(locks.map(({ outcome }) => outcome ?? 'waiting').sort()).toEqual(['0', 'waiting']);
  await (locks[0]!.outcome === '0' ? holder : other).run('UNLOCK TABLES');
  await pass(5_000);
  expect(locks.map(({ outcome }) => outcome)).toEqual(['0', '0']);
});

test('a closed connection releases its locks, even if the cluster does not answer at that moment', async () => {
  const { first, holder, other, pass } = await setUp();
  await holder.run('LOCK TABLES t WRITE');
  first.link.isCut = true;
  holder.session.close();
  await pass(2_000);
  first.link.isCut = false;
  expect(await other.run('SET lock_wait_timeout = 3', 'SELECT v FROM t')).toBe('10');
});

test('a connection that closes during LOCK TABLES leaves no lock', async () => {
  const { holder, other, pass } = await setUp();
  holder.start('LOCK TABLES t WRITE');
  await pass(1);
  holder.session.close();
  await pass(2_000);
  expect(await other.run('SET lock_wait_timeout = 0', 'SELECT v FROM t')).toBe('10');
});

test('the locks of a server end with its lease, and their holder is told', async () => {
  const { first, holder, other, pass } = await setUp();
  await holder.run('LOCK TABLES t WRITE', 'SET autocommit = 0', 'INSERT INTO t VALUES (2, 20)');
  first.link.isCut = true;
  const write = other.start('UPDATE t SET v = 11');
  await pass(SCHEMA_TIMES.leaseMs / 3);
  expect(write.outcome).toBeUndefined();
  await pass(SCHEMA_TIMES.leaseMs);
  expect(write.outcome).toBe('1');
  first.link.isCut = false;
  await expect(holder.run('COMMIT')).rejects.toThrow('have expired');
  expect(await other.run('SELECT * FROM t')).toBe('1 11');
});

test('a server that stops releases its locks at once', async () => {
  const { clock, first, holder, other } = await setUp();
  await holder.run('LOCK TABLES t WRITE');
  await clock.run(first.node.stop());
  expect(await other.run('SET lock_wait_timeout = 0', 'SELECT v FROM t')).toBe('10');
});
