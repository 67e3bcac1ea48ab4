/**
 * Goal: a session whose lock has lapsed commits nothing more, wherever the pause of its server falls.
 * Method: two servers in virtual time. The first one is suspended, so its clock stands still, and the second one takes
 * the lock.
 */
import { SCHEMA_TIMES } from '#sql/catalogue/schema-times';

import { twoServers } from './testing/two-servers';

const LAPSED = 'error 1927';
const PAUSE_MS = 4 * SCHEMA_TIMES.leaseMs;

describe.each([
  { lock: "DO GET_LOCK('m', 0)", take: "SELECT GET_LOCK('m', 0) - 1", release: "DO RELEASE_LOCK('m')" },
  { lock: 'LOCK TABLES t WRITE, u WRITE', take: 'LOCK TABLES t WRITE', release: 'UNLOCK TABLES' },
])('$lock', ({ lock, take, release }) => {
  async function setUp() {
    const { first, second, pass } = await twoServers();
    const [holder, other] = [first.connect(), second.connect()];
    await holder.run(lock);
    const lapse = async (): Promise<void> => {
      first.suspend();
      await pass(PAUSE_MS);
      expect(await other.run(take)).toBe('0');
      await other.run(release, 'SELECT * FROM t, u');
      first.resume();
    };
    const outcomeOf = async (sql: string): Promise<string | undefined> => {
      const started = holder.start(sql);
      await pass(5_000);
      return started.outcome;
    };
    return { first, holder, other, pass, lapse, outcomeOf };
  }
  const WRITES = ['UPDATE t SET v = 11 WHERE id = 1', 'DELETE FROM u', 'DROP TABLE u', 'ALTER TABLE u ADD w INT'];

  test.each([...WRITES, release, lock])('%s ends the session after the pause', async (sql) => {
    const { other, lapse, outcomeOf } = await setUp();
    await lapse();
    expect([await outcomeOf(sql), await outcomeOf(WRITES[0]!)]).toEqual([LAPSED, LAPSED]);
    expect(await other.run('SELECT * FROM t, u')).toBe('1 10 1 10');
  });

  test.each(WRITES)('%s has no effect if its commit is in flight during the pause', async (sql) => {
    const { first, holder, other, pass, lapse } = await setUp();
    first.link.commitDelayMs = 200;
    const write = holder.start(sql);
    await pass(100);
    await lapse();
    await pass(5_000);
    expect([write.outcome, await other.run('SELECT * FROM t, u')]).toEqual([LAPSED, '1 10 1 10']);
  });

  test.each(['DO 1', release, lock, 'DO RELEASE_ALL_LOCKS()'])('an open transaction is lost after %s', async (sql) => {
    const { holder, other, lapse, outcomeOf } = await setUp();
    await holder.run('SET autocommit = 0', 'UPDATE u SET v = 11');
    await lapse();
    await outcomeOf(sql);
    expect([await outcomeOf('COMMIT'), await other.run('SELECT v FROM u')]).toEqual([LAPSED, '10']);
  });

  test('a new lease does not revive the lock of an idle session', async () => {
    const { first, other, pass, outcomeOf } = await setUp();
    first.suspend();
    await pass(PAUSE_MS);
    first.resume();
    await pass(5_000);
    expect(await other.run('SET lock_wait_timeout = 0', take)).toBe('0');
    expect(await outcomeOf('SELECT 1')).toBe(LAPSED);
  });

  test('a session that has released its lock survives the pause', async () => {
    const { holder, lapse, outcomeOf } = await setUp();
    await holder.run(release);
    await lapse();
    expect(await outcomeOf(WRITES[0]!)).toBe('1');
  });

  test('a slow commit succeeds while the server renews its lease', async () => {
    const { first, holder, other, pass } = await setUp();
    first.link.commitDelayMs = 2 * SCHEMA_TIMES.leaseMs;
    const write = holder.start(WRITES[0]!);
    await pass(100);
    other.start('CREATE DATABASE d');
    await pass(PAUSE_MS);
    expect(write.outcome).toBe('1');
  });
});

test('a session that only waits for a lock survives the pause', async () => {
  const { first, second, pass } = await twoServers();
  const [waiter, other] = [first.connect(), second.connect()];
  await other.run("DO GET_LOCK('m', 0)");
  const waiting = waiter.start("SELECT GET_LOCK('m', -1)");
  await pass(100);
  first.suspend();
  await pass(PAUSE_MS);
  await other.run("DO RELEASE_LOCK('m')");
  first.resume();
  await pass(5_000);
  expect([waiting.outcome, await waiter.run('UPDATE t SET v = 11')]).toEqual(['1', '1']);
});

test('a named lock stays until a commit without an answer can no longer take effect', async () => {
  const { first, second, pass } = await twoServers();
  const [holder, other] = [first.connect(), second.connect()];
  await holder.run("DO GET_LOCK('m', 0)", 'BEGIN', 'UPDATE t SET v = 11');
  first.link.losesRequests = true;
  await expect(holder.run('COMMIT')).rejects.toThrow('it may have taken effect');
  first.link.losesRequests = false;
  holder.session.close();
  await pass(1_000);
  expect(await other.run("SELECT GET_LOCK('m', 0), GET_LOCK('m', 20)")).toBe('0 1');
});
