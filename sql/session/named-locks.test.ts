/** Goal: `GET_LOCK` holds across servers, and ends with its holder. Method: two servers in virtual time. */
import { SCHEMA_TIMES } from '#sql/catalogue/schema-times';

import { twoServers } from './testing/two-servers';

test('a named lock has one holder, until it has released the lock as often as it got it', async () => {
  const { first, second, pass } = await twoServers();
  const [holder, other] = [first.connect(), second.connect()];
  expect(await holder.run("SELECT GET_LOCK('m', 0), GET_LOCK('m', 0)")).toBe('1 1');
  expect(await other.run("SELECT GET_LOCK('m', 1), RELEASE_LOCK('m'), IS_FREE_LOCK('m')")).toBe('0 0 0');
  const waiting = other.start("SELECT GET_LOCK('m', 100)");
  expect(await holder.run("SELECT RELEASE_LOCK('m')")).toBe('1');
  await pass(2 * SCHEMA_TIMES.leaseMs);
  expect(waiting.outcome).toBeUndefined();
  expect(await holder.run("SELECT RELEASE_LOCK('m'), RELEASE_LOCK('other')")).toBe('1 NULL');
  await pass(1_000);
  expect(waiting.outcome).toBe('1');
});

test('a named lock ends with its connection, and with the lease of its server', async () => {
  const { first, second, pass } = await twoServers();
  const [closed, cutOff, other] = [first.connect(), first.connect(), second.connect()];
  await closed.run("DO GET_LOCK('a', 0)");
  await cutOff.run("DO GET_LOCK('b', 0)");
  closed.session.close();
  expect(await other.run("SELECT GET_LOCK('a', 1), GET_LOCK('b', 1)")).toBe('1 0');
  first.link.isCut = true;
  expect(await other.run("SELECT GET_LOCK('b', 20)")).toBe('1');
  first.link.isCut = false;
  await pass(1_000);
  await expect(cutOff.run("SELECT RELEASE_LOCK('b')")).rejects.toThrow('have expired');
  expect(await other.run("SELECT RELEASE_LOCK('b')")).toBe('1');
});

test('a statement that is repeated after a conflict gets or releases its lock only once', async () => {
  const { first, second, pass } = await twoServers();
  const [holder, other] = [first.connect(), second.connect()];
  const withConflict = async (call: string): Promise<string> => {
    first.link.commitDelayMs = 500;
    holder.start(`UPDATE t SET v = v + ${call} WHERE id = 1`);
    await pass(100);
    await other.run('UPDATE t SET v = 20 WHERE id = 1');
    await pass(2_000);
    return holder.run("SELECT v, IS_FREE_LOCK('m') FROM t");
  };
  expect(await withConflict("GET_LOCK('m', 0) + GET_LOCK('m', 0)")).toBe('22 0');
  expect(await withConflict("RELEASE_LOCK('m')")).toBe('21 0');
  expect(await withConflict('RELEASE_ALL_LOCKS()')).toBe('21 1');
});
