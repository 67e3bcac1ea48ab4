/**
 * Goal: without faults, no statement runs into a time limit of the server as long as the work before it fits into that
 * limit, and beyond it the error is clear and on time. Method: sessions on two servers that are far from the stores, in
 * virtual time.
 */
import { OVERLOADED } from '#cluster/client/client-windows';
import { KeyTurns } from '#cluster/client/transactions/key-turns';
import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { SchemaNode } from '#sql/catalogue/schema-node';
import { SCHEMA_TIMES } from '#sql/catalogue/schema-times';
import { Interruption } from '#sql/executor/interruption';
import { memoryOptions } from '#sql/memory/memory-options';
import { TestSession } from '#sql/testing/memory-sql';

import { runAutocommit } from './autocommit';
import { twoServers } from './testing/two-servers';

/** One or two servers with a round trip of 50 ms to the stores and to the scheduler. */
async function distantServers(count: 1 | 2 = 2) {
  const { clock, first, second } = await twoServers();
  first.link.distanceMs = second.link.distanceMs = 25;
  /** Runs the statements of each session in order, all sessions at once. @returns the errors */
  const failuresOf = async (sessions: number, statements: (session: number) => string[]): Promise<string[]> => {
    const failures: string[] = [];
    const work = async (_: unknown, i: number): Promise<void> => {
      const session = new TestSession((i % count === 0 ? first : second).node);
      for (const sql of statements(i))
        await session.run(sql).catch((error: Error) => failures.push(`${sql}: ${error.message}`));
    };
    await clock.run(Promise.all(Array.from({ length: sessions }, work)));
    return failures;
  };
  return { failuresOf, ...first.connect() };
}

const times = (count: number, ...statements: string[]): string[] => Array<string[]>(count).fill(statements).flat();

test.each([
  [4, 2, 1, 1.5],
  [2, 2, 1, 25],
  [4, 1, 10, 1.5],
  [4, 2, 10, 1.5],
  [32, 1, 10, 0],
  [32, 2, 10, 0],
] as const)('%i sessions on %i servers each update one row %i times, in %d s, and all succeed', async (...load) => {
  const [sessions, servers, count, seconds] = load;
  const { failuresOf, run } = await distantServers(servers);
  const update = `UPDATE t SET v = v + 1 + SLEEP(${seconds}) WHERE id = 1`;
  expect(await failuresOf(sessions, () => times(count, update))).toEqual([]);
  expect(await run('SELECT v FROM t')).toBe(String(10 + sessions * count));
});

test('a statement that is killed while it waits for its turn ends at once, and blocks nobody', async () => {
  const { first, pass } = await twoServers();
  const [slow, killed, other] = [first.connect(), first.connect(), first.connect()];
  const update = 'UPDATE t SET v = v + 1 WHERE id = 1';
  const id = await killed.run('SELECT CONNECTION_ID()');
  const retried = slow.start('UPDATE t SET v = v + 1 + SLEEP(4) WHERE id = 1');
  await pass(100);
  await other.run(update);
  await pass(4_100);
  const waiting = killed.start(update);
  await pass(100);
  const next = first.connect().start(update);
  await other.run(`KILL QUERY ${id}`);
  await pass(100);
  expect([retried.outcome, waiting.outcome, next.outcome]).toEqual([undefined, 'error 1317', undefined]);
  while (retried.outcome === undefined) await pass(100);
  await pass(100);
  expect([retried.outcome, next.outcome]).toEqual(['1', '1']);
});

test('a slow update that loses every conflict with another server is told what helps', async () => {
  const { failuresOf } = await distantServers();
  const update = (seconds: number): string => `UPDATE t SET v = v + 1 + SLEEP(${seconds}) WHERE id = 1`;
  const failures = await failuresOf(2, (i) => (i === 0 ? [update(5)] : times(60, update(0.5))));
  expect(failures).toEqual([expect.stringMatching(/SLEEP\(5\).*Deadlock.*can lose every attempt: make it shorter/)]);
});

test('a slow update of many rows commits while another session updates the last row without a pause', async () => {
  const { failuresOf, run } = await distantServers(1);
  await run('INSERT INTO t VALUES (2, 0), (3, 0)');
  const [slow, fast] = ['UPDATE t SET v = v + 1 + SLEEP(0.5)', 'UPDATE t SET v = v + 1 + SLEEP(0.3) WHERE id = 3'];
  expect(await failuresOf(2, (i) => (i === 0 ? [slow] : times(60, fast)))).toEqual([]);
  expect(await run('SELECT v FROM t')).toBe('11, 1, 61');
});

test('the holder of a table lock writes a row although the statement with its turn waits for that lock', async () => {
  const { failuresOf, run } = await distantServers(1);
  const [slow, fast] = ['UPDATE t SET v = v + 1 + SLEEP(3) WHERE id = 1', 'UPDATE t SET v = v + 1 WHERE id = 1'];
  const holder = [fast, 'DO SLEEP(3.5)', 'LOCK TABLES t WRITE', fast, 'UNLOCK TABLES'];
  expect(await failuresOf(2, (i) => (i === 0 ? ['SET lock_wait_timeout = 15', slow] : holder))).toEqual([]);
  expect(await run('SELECT v FROM t')).toBe('13');
});

test('sessions that insert more rows than one reservation of ids has all succeed', async () => {
  const { failuresOf, run } = await distantServers();
  await run('CREATE TABLE a (id INT PRIMARY KEY AUTO_INCREMENT)');
  const insert = `INSERT INTO a VALUES ${times(300, '(NULL)').join(', ')}`;
  expect(await failuresOf(8, () => [insert])).toEqual([]);
  expect(await run('SELECT COUNT(*) FROM a')).toBe('2400');
});

test('sessions that change the schema at the same time all succeed', async () => {
  const { failuresOf } = await distantServers();
  const statements = (i: number) => [`CREATE TABLE s${i} (id INT PRIMARY KEY, v INT)`, `CREATE INDEX v ON s${i} (v)`];
  expect(await failuresOf(4, statements)).toEqual([]);
});

test('a transaction that works for longer than a lease on the schema commits', async () => {
  const { failuresOf } = await distantServers();
  const sleep = `DO SLEEP(${(SCHEMA_TIMES.leaseMs + SCHEMA_TIMES.commitMs) / 1_000})`;
  const statements = (i: number) => ['BEGIN', `INSERT INTO t VALUES (${2 + i}, 0)`, sleep, 'COMMIT'];
  expect(await failuresOf(2, statements)).toEqual([]);
});

test('an index is built while slow transactions write its table, and none of them fails', async () => {
  const { failuresOf } = await distantServers();
  const writes = [2, 3, 4, 5, 6, 7].flatMap((id) => ['BEGIN', `INSERT INTO t VALUES (${id}, SLEEP(1.5))`, 'COMMIT']);
  expect(await failuresOf(2, (i) => (i === 0 ? ['CREATE INDEX v ON t (v)'] : writes))).toEqual([]);
});

test('slow holders of a table lock all get their turn', async () => {
  const { failuresOf } = await distantServers();
  const turns = ['LOCK TABLES t WRITE', 'DO SLEEP(1.5)', 'UNLOCK TABLES'];
  expect(await failuresOf(4, () => ['SET lock_wait_timeout = 20', ...turns])).toEqual([]);
});

test.each([1, 2] as const)('slow holders of a named lock on %i servers all get their turns', async (servers) => {
  const { failuresOf, run } = await distantServers(servers);
  const turn = (id: number) => [
    `INSERT INTO u VALUES (${id}, GET_LOCK('a', 20))`,
    'DO SLEEP(1.5)',
    "DO RELEASE_LOCK('a')",
  ];
  const statements = (i: number) => Array.from({ length: 10 }, (_, round) => turn(2 + 10 * i + round)).flat();
  expect(await failuresOf(4, statements)).toEqual([]);
  expect(await run('SELECT SUM(v) FROM u WHERE id > 1')).toBe('40');
});

test.each([
  ['a conflict', 'another transaction wrote a key', 32],
  ['an overloaded client', OVERLOADED, 8],
])('a statement that works for 8 s and always meets %s fails with that reason', async (_, reason, seconds) => {
  const clock = new VirtualClock();
  const now = (): number => clock.now();
  const node = new SchemaNode(new TransactionClient(await memoryOptions(transactionCalls, clock, now)), clock);
  const beganAt = now();
  const commit = async () => ({ kind: 'aborted', reason, isQueued: reason === OVERLOADED }) as const;
  const [turns, interruption] = [new KeyTurns(clock, 1), new Interruption(clock)];
  const statement = runAutocommit({ node, now, commit, turns, interruption }, () => clock.sleep(8_000));
  await expect(clock.run(statement)).rejects.toMatchObject({ code: 1213, message: expect.stringContaining(reason) });
  expect(Math.floor((now() - beganAt) / 1_000)).toBe(seconds);
});
