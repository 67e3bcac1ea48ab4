/**
 * Goal: a statement sends no request to the cluster that it does not need. Method: data in memory, with a count of all
 * requests.
 */
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { ProcessRuntime } from '#server/system/process-runtime';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { TestSession } from '#sql/testing/memory-sql';

const sent: string[] = [];
let session: TestSession;
/** The number of requests in flight, and its maximum so far. */
let [waiting, maxWaiting] = [0, 0];

beforeAll(async () => {
  const fail = (error: unknown): never => {
    throw error;
  };
  const runtime = new ProcessRuntime(fail);
  const options = await memoryOptions(transactionCalls, runtime, Date.now);
  const send = options.requests.send.bind(options.requests);
  jest.spyOn(options.requests, 'send').mockImplementation((method, ...others) => {
    sent.push(method);
    maxWaiting = Math.max(maxWaiting, ++waiting);
    return send(method, ...others).finally(() => waiting--);
  });
  const timestamp = (): Promise<bigint> => {
    sent.push('timestamp');
    return options.timestamp();
  };
  session = new TestSession(
    new SqlNode({ client: new TransactionClient({ ...options, timestamp }), runtime, now: Date.now, log: fail }),
  );
  await session.run('CREATE TABLE t (id INT PRIMARY KEY, u INT, v INT, UNIQUE (u))');
  await session.run('INSERT INTO t VALUES (1, 10, 100), (2, 20, 200)');
});

test.each([
  ['SELECT * FROM t WHERE id = 2', '2 20 200', 'timestamp kvGet'],
  ['SELECT v + 1 FROM t WHERE id = 2 AND v > 0 ORDER BY v LIMIT 1', '201', 'timestamp kvGet'],
  ['SELECT COUNT(*) FROM t WHERE id = 3', '0', 'timestamp kvGet'],
  ['SELECT id FROM t WHERE u = 20', '2', 'timestamp kvGet'],
  ['SELECT 1 + 1', '2', ''],
  ['SELECT @@version_comment', 'TypeKV', ''],
  ['SELECT v FROM t WHERE u = 20', '200', 'timestamp kvGet kvGet'],
  ['SELECT id FROM t WHERE id IN (1, 2)', '1, 2', 'timestamp kvGet kvGet'],
  ['SELECT a.v, b.v FROM t a JOIN t b ON b.id = a.id + 1 WHERE a.id = 1', '100 200', 'timestamp kvGet kvGet'],
  ['SELECT v FROM t WHERE id = 1 UNION SELECT v FROM t WHERE id = 2', '100, 200', 'timestamp kvGet kvGet'],
  ['SELECT v, (SELECT v FROM t WHERE id = 1) FROM t WHERE id = 2', '200 100', 'timestamp kvGet kvGet'],
  ['SELECT SUM(v) FROM t WHERE id BETWEEN 1 AND 256', '300', 'timestamp kvScan'],
  ['SELECT SUM(v) FROM t WHERE id BETWEEN 1 AND 257', '300', 'timestamp coprocessor'],
  ['SELECT v FROM t WHERE id = 1 FOR UPDATE', '100', 'timestamp kvGet'],
])('%s gives %s with the requests: %s', async (sql, rows, requests) => {
  sent.length = 0;
  expect(await session.run(sql)).toBe(rows);
  expect(sent.join(' ')).toBe(requests);
});

test('in a transaction, a read of one key is as of its BEGIN', async () => {
  await session.run('BEGIN');
  sent.length = 0;
  expect(await session.run('SELECT v FROM t WHERE id = 1')).toBe('100');
  expect(sent).toEqual(['kvGet']);
  await session.run('ROLLBACK');
});

test('rows with known keys are requested at the same time', async () => {
  maxWaiting = 0;
  expect(await session.run('SELECT id FROM t WHERE id IN (3, 2, 1)')).toBe('1, 2');
  expect(maxWaiting).toBe(3);
});

test('a duplicate in a batch that was read ahead makes CREATE UNIQUE INDEX fail', async () => {
  await session.run('CREATE TABLE wide (id INT PRIMARY KEY, v INT)');
  const rows = Array.from({ length: 600 }, (_, id) => `(${id}, ${id === 300 ? 255 : id})`);
  await session.run(`INSERT INTO wide VALUES ${rows.join()}`);
  await expect(session.run('CREATE UNIQUE INDEX by_v ON wide (v)')).rejects.toMatchObject({ code: 1062 });
  await session.run('CREATE INDEX by_v ON wide (v)');
  expect(await session.run('SELECT COUNT(*), SUM(v) FROM wide WHERE v >= 0')).toBe(`600 ${(599 * 600) / 2 - 45}`);
});
