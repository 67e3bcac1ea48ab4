/**
 * Goal: a statement with a prefetched timestamp has the same effect and result as one with a fresh timestamp. Method:
 * two servers on data in memory, one of which has a stale timestamp.
 */
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryParts } from '#sql/testing/memory-sql';

const sent: string[] = [];
let [own, other]: TestSession[] = [];

beforeAll(async () => {
  const { options, ...parts } = await memoryParts();
  // Freeze the clock. A prefetched timestamp expires after 200 ms, and a busy machine can take that long between two
  // statements.
  jest.spyOn(options.runtime, 'now').mockReturnValue(options.runtime.now());
  const send = options.requests.send.bind(options.requests);
  jest.spyOn(options.requests, 'send').mockImplementation((method, ...others) => {
    sent.push(method);
    return send(method, ...others);
  });
  const session = (prefetchesTimestamps: boolean): TestSession =>
    new TestSession(
      new SqlNode({
        ...parts,
        client: new TransactionClient({ ...options, prefetchesTimestamps, usesOnePhaseCommit: true }),
      }),
    );
  [own, other] = [session(true), session(false)];
  await own.run('CREATE TABLE t (id INT PRIMARY KEY, u INT, v INT, UNIQUE (u), KEY (v))');
  await own.run('INSERT INTO t VALUES (1, 10, 100), (2, 20, 200)');
});

/** Makes the first server prefetch a timestamp, which is older than all later writes of the test. */
async function haveTimestamp(): Promise<void> {
  await own!.run('UPDATE t SET v = v + 1 WHERE id = 2');
  await new Promise((resolve) => setTimeout(resolve, 5));
  sent.length = 0;
}

test('a change of one row needs a read and one write', async () => {
  await haveTimestamp();
  expect(await own!.run('UPDATE t SET v = 5 WHERE id = 1')).toBe('1');
  expect(sent).toEqual(['kvGet', 'kvPrewrite']);
});

test.each([
  ['a row that was added', 'INSERT INTO t VALUES (3, 30, 300)', 'UPDATE t SET v = 1 WHERE id = 3', '1'],
  ['a row that was changed', 'UPDATE t SET v = 7 WHERE id = 3', 'UPDATE t SET v = v + 1 WHERE id = 3', '1'],
  ['a row that was changed back', 'UPDATE t SET v = 9 WHERE id = 3', 'UPDATE t SET v = 8 WHERE id = 3', '1'],
  [
    'a value of a unique index that is free again',
    'UPDATE t SET u = 31 WHERE id = 3',
    'INSERT INTO t VALUES (4, 30, 0)',
    '1',
  ],
  ['a row that was deleted', 'DELETE FROM t WHERE id = 4', 'INSERT INTO t VALUES (4, 30, 0)', '1'],
  ['a row that is gone', 'DELETE FROM t WHERE id = 4', 'UPDATE t SET v = 1 WHERE id = 4', '0'],
  ['a range', 'INSERT INTO t VALUES (5, 50, 0)', 'DELETE FROM t WHERE id >= 4', '1'],
])('a statement sees %s just before', async (_, before, statement, affected) => {
  await haveTimestamp();
  await other!.run(before);
  expect(await own!.run(statement)).toBe(affected);
});

test('after these statements, the rows and the indexes are right', async () => {
  expect(await other!.run('SELECT id, u, v FROM t ORDER BY id')).toMatch(/^1 10 5, 2 20 \d+, 3 31 8$/);
  expect(await other!.run('SELECT COUNT(*) FROM t WHERE v >= 0')).toBe('3');
});

test('an error is that of the newest data', async () => {
  await haveTimestamp();
  await other!.run('INSERT INTO t VALUES (6, 60, 0)');
  await expect(own!.run('INSERT INTO t VALUES (6, 61, 0)')).rejects.toMatchObject({ code: 1062 });
});
