/**
 * Goal: a commit that is delayed for any time leaves no row without its index entry. Method: two SQL nodes in memory,
 * with a virtual clock. The test holds back the prewrites of the first one, while the second one changes the table.
 */
import type { RegionRequests } from '#cluster/client/region-requests';
import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { indexPrefix } from '#kit/sql/keys';
import { rangeOfPrefix } from '#kit/store/key-range';
import { backfillIndex } from '#labs/lab6b/backfill-index';
import { memoryOptions } from '#sql/memory/memory-options';
import { productionPacing } from '#sql/production/production-pacing';
import { SqlNode } from '#sql/sql-node';
import { TestSession } from '#sql/testing/memory-sql';

import { NodeHost } from './node-host';
import { SchemaNode } from './schema-node';
import { SCHEMA_TIMES } from './schema-times';

const PROTOCOLS = [
  { usesOnePhaseCommit: true },
  { usesOnePhaseCommit: false, usesAsyncCommit: true },
  { usesOnePhaseCommit: false },
];

/** After this time, no schema change waits for a silent node. */
const GIVEN_UP_MS = SCHEMA_TIMES.leaseMs + SCHEMA_TIMES.commitMs + 1;

type Send = RegionRequests['send'];

async function setUp(protocol: object) {
  const clock = new VirtualClock();
  const time = { leapMs: 0 };
  const now = (): number => clock.now() + time.leapMs;
  const options = await memoryOptions(transactionCalls, clock, now);
  const send: Send = options.requests.send.bind(options.requests);
  const link = { send };
  const requests = {
    regionOf: options.requests.regionOf.bind(options.requests),
    send: (...call: Parameters<Send>) => link.send(...call),
  } as RegionRequests;
  const nodes = [new TransactionClient({ ...options, ...protocol, requests }), new TransactionClient(options)].map(
    (client) => new SqlNode({ client, runtime: clock, now, log: () => undefined }),
  );
  const [first, second] = nodes.map((node) => new TestSession(node)) as [TestSession, TestSession];
  const run = async (session: TestSession, ...statements: string[]): Promise<string> => {
    let result = '';
    for (const sql of statements) result = await clock.run(session.run(sql));
    return result;
  };
  await run(second, 'CREATE TABLE t (id INT PRIMARY KEY, a INT)', 'CREATE TABLE u (id INT PRIMARY KEY, a INT)');
  await run(first, 'BEGIN', 'INSERT INTO t VALUES (1, 1)');
  /** Commits, but the first prewrite arrives only after the statement of the second node. */
  const commitAfter = (sql: string): Promise<string> => {
    link.send = async (...call) => {
      if (call[0] !== 'kvPrewrite') return send(...call);
      link.send = send;
      await clock.sleep(GIVEN_UP_MS);
      await second.run(sql);
      return send(...call);
    };
    return run(first, 'COMMIT');
  };
  const rowsAndEntries = async () => [
    await run(second, 'SELECT COUNT(*) FROM t WHERE id > 0'),
    await run(second, 'SELECT COUNT(*) FROM t WHERE a = 1'),
  ];
  return { options, clock, time, link, send, nodes, first, second, run, commitAfter, rowsAndEntries };
}

test.each(PROTOCOLS)('%j: a commit that arrives after a new index fails', async (protocol) => {
  const { commitAfter, rowsAndEntries } = await setUp(protocol);
  await expect(commitAfter('CREATE INDEX by_a ON t (a)')).rejects.toMatchObject({ code: 1412 });
  expect(await rowsAndEntries()).toEqual(['0', '0']);
});

test.each(PROTOCOLS)('%j: a late commit succeeds if only other tables have changed', async (protocol) => {
  const { commitAfter, rowsAndEntries } = await setUp(protocol);
  await commitAfter('CREATE INDEX by_a ON u (a)');
  expect(await rowsAndEntries()).toEqual(['1', '1']);
});

test('a late commit does not change a table that another session has locked meanwhile', async () => {
  const { commitAfter } = await setUp(PROTOCOLS[0]!);
  await expect(commitAfter('LOCK TABLES t READ')).rejects.toMatchObject({ code: 1412 });
});

test.each(PROTOCOLS)(
  '%j: a lease that has expired only in the time of the cluster allows no commit',
  async (protocol) => {
    const { time, first, second, run, rowsAndEntries } = await setUp(protocol);
    time.leapMs = GIVEN_UP_MS;
    await run(second, 'CREATE INDEX by_a ON t (a)');
    await expect(run(first, 'COMMIT')).rejects.toMatchObject({ code: 1412 });
    expect(await rowsAndEntries()).toEqual(['0', '0']);
  },
);

test('a transaction that begins after such a leap has the new schema', async () => {
  const { time, first, second, run } = await setUp(PROTOCOLS[0]!);
  await run(first, 'COMMIT');
  time.leapMs = GIVEN_UP_MS;
  await run(second, 'CREATE INDEX by_a ON t (a)');
  await run(first, 'BEGIN', 'INSERT INTO t VALUES (2, 1)', 'COMMIT');
  expect(await run(second, 'SELECT COUNT(*) FROM t WHERE a = 1')).toBe('2');
});

describe('a commit without an answer, whose node renews its lease,', () => {
  /** The prewrite arrives after the statement, which runs on the same node. */
  async function arriveAfter(sql: string) {
    const cluster = await setUp(PROTOCOLS[0]!);
    const { clock, link, send, nodes, first, run } = cluster;
    await clock.run(nodes[0]!.start());
    const delayed: Parameters<Send>[] = [];
    link.send = async (...call) => {
      if (call[0] === 'kvPrewrite') delayed.push(call);
      return { kind: 'unknown' };
    };
    await expect(run(first, 'COMMIT')).rejects.toThrow();
    link.send = send;
    await run(first, sql);
    await clock.run(send(...delayed[0]!));
    return cluster;
  }

  test('cannot take effect after a new index', async () => {
    const { rowsAndEntries } = await arriveAfter('CREATE INDEX by_a ON t (a)');
    expect(await rowsAndEntries()).toEqual(['0', '0']);
  });

  test('cannot take effect under a table lock', async () => {
    const { first, run } = await arriveAfter('LOCK TABLES t READ');
    expect(await run(first, 'SELECT COUNT(*) FROM t')).toBe('0');
  });
});

describe.each(['TRUNCATE t', 'DROP TABLE t'])('after %s has returned,', (change) => {
  /** The transaction also writes `u`, which shows whether it has taken effect. */
  async function withTwoTables(protocol: object) {
    const cluster = await setUp(protocol);
    await cluster.clock.run(Promise.all(cluster.nodes.map((node) => node.start())));
    await cluster.run(cluster.first, 'INSERT INTO u VALUES (1, 1)');
    return cluster;
  }

  test.each(PROTOCOLS)('%j: a commit that was in flight has ended', async (protocol) => {
    const { clock, link, send, first, second, run } = await withTwoTables(protocol);
    link.send = async (...call) => {
      link.send = send;
      await clock.sleep(2_000);
      return send(...call);
    };
    const committed = first.run('COMMIT');
    await clock.run(clock.sleep(1));
    expect(await run(second, change, 'SELECT COUNT(*) FROM u')).toBe('1');
    await clock.run(committed);
  });

  test('a commit without an answer cannot take effect', async () => {
    const { clock, link, send, first, second, run } = await withTwoTables(PROTOCOLS[0]!);
    const delayed: Parameters<Send>[] = [];
    link.send = async (...call) => {
      if (call[0] === 'kvPrewrite') delayed.push(call);
      return { kind: 'unknown' };
    };
    await expect(run(first, 'COMMIT')).rejects.toThrow();
    link.send = send;
    await run(second, change);
    await clock.run(send(...delayed[0]!));
    expect(await run(second, 'SELECT COUNT(*) FROM u')).toBe('0');
  });
});

test('a query after a leap does not read an index that was dropped meanwhile', async () => {
  const { time, first, second, run } = await setUp(PROTOCOLS[0]!);
  await run(first, 'COMMIT', 'CREATE INDEX by_a ON t (a)');
  time.leapMs = GIVEN_UP_MS;
  await run(second, 'DROP INDEX by_a ON t');
  expect(await run(first, 'SELECT COUNT(*) FROM t WHERE a = 1')).toBe('1');
});

test.each([
  ['TRUNCATE t; INSERT INTO t VALUES (1, 5)', 'SELECT a FROM t WHERE id = 1', '5'],
  ['RENAME TABLE t TO old, u TO t', 'SELECT COUNT(*) FROM t WHERE id = 1', '0'],
  ['ALTER TABLE t ADD b INT DEFAULT 7', 'SELECT * FROM t WHERE id = 1', '1 1 7'],
  ['CREATE TABLE v (id INT)', 'SELECT COUNT(*) FROM v', '0'],
  ['CREATE TABLE v (id INT)', "SELECT COUNT(*) FROM information_schema.tables WHERE table_name = 'v'", '1'],
  ['CREATE DATABASE other', 'USE other; SELECT DATABASE()', 'other'],
  ['DROP TABLE t', 'SELECT a FROM t WHERE id = 1', 'error 1146'],
  ['DROP TABLE t', 'LOCK TABLES t READ', 'error 1146'],
  ['DROP TABLE t', 'DELETE FROM t WHERE id = NULL', 'error 1146'],
])('a server that was suspended during %s answers %s with %s', async (change, statements, expected) => {
  const { time, first, second, run } = await setUp({ ...PROTOCOLS[0], prefetchesTimestamps: true });
  await run(first, 'COMMIT', 'UPDATE t SET a = 1 WHERE id = 1', 'SELECT SLEEP(0.01)');
  time.leapMs = GIVEN_UP_MS;
  await run(second, ...change.split('; '));
  const answer = run(first, ...statements.split('; ')).catch(({ code }: { code: number }) => `error ${code}`);
  expect(await answer).toBe(expected);
});

test.each([
  ['CREATE TABLE v (id INT)', 'v', ['id']],
  ['ALTER TABLE t ADD b INT', 't', ['id', 'a', 'b']],
])('a server that was suspended during %s prepares a statement with the new columns', async (change, table, names) => {
  const { clock, time, nodes, first, second, run } = await setUp(PROTOCOLS[0]!);
  time.leapMs = GIVEN_UP_MS;
  await run(second, change);
  const columns = await clock.run(first.session.describe(nodes[0]!.parse(`SELECT * FROM ${table}`)));
  expect(columns.map(({ name }) => name)).toEqual(names);
});

test('a commit that was waiting when its node gave up the lease does not start', async () => {
  const { options, clock } = await setUp(PROTOCOLS[0]!);
  const node = new SchemaNode(new TransactionClient(options), clock, SCHEMA_TIMES, productionPacing(clock));
  const tracked = await clock.run(node.begin());
  tracked.willWrite(tracked.schema.tables[0]!, node.current);
  await clock.run(clock.sleep(GIVEN_UP_MS));
  const [commit] = await clock.run(Promise.allSettled([node.commit(tracked), node.leave()]));
  expect(commit).toMatchObject({ reason: { code: 1412 } });
});

test('a backfill that resumes after its index was dropped writes no entries', async () => {
  const { options, clock, first, run } = await setUp(PROTOCOLS[0]!);
  await run(first, 'COMMIT', 'CREATE INDEX by_a ON t (a)');
  const client = new TransactionClient(options);
  const host = new NodeHost(new SchemaNode(client, clock, SCHEMA_TIMES, productionPacing(clock)));
  const table = (await clock.run(host.readSchema())).tables[0]!;
  await run(first, 'DROP INDEX by_a ON t');
  await clock.run(backfillIndex(host, table, { ...table.indexes[0]!, state: 'backfill' }));
  const entries = { ...rangeOfPrefix(indexPrefix(table, table.indexes[0]!)), limit: 9 };
  expect(await clock.run(client.run((transaction) => transaction.scan(entries)))).toEqual([]);
});

describe('when a table is dropped and created after the lease of a node has expired', () => {
  const RECREATE = ['DROP TABLE t', 'CREATE TABLE t (id INT PRIMARY KEY, a INT)'];

  test('a late renewal of the lease does not bring the old table back', async () => {
    const { clock, link, send, first, second, run } = await setUp({});
    await run(first, 'ROLLBACK');
    await clock.run(clock.sleep(SCHEMA_TIMES.leaseMs / 2 + 1));
    link.send = async (...call) => {
      if (call[0] !== 'kvPrewrite') return send(...call);
      link.send = send;
      for (const sql of RECREATE) await second.run(sql);
      return send(...call);
    };
    // The statement refreshes the schema, because it finds no such table.
    await expect(run(first, 'DROP TABLE IF EXISTS missing')).resolves.toBeDefined();
    await run(first, 'INSERT INTO t VALUES (1, 1)');
    expect(await run(second, 'SELECT COUNT(*) FROM t')).toBe('1');
  });

  test('an open transaction of a node whose clock stood still does not commit into the old table', async () => {
    const { time, first, second, run } = await setUp({});
    time.leapMs = SCHEMA_TIMES.leaseMs + 1;
    await run(second, ...RECREATE);
    await expect(run(first, 'INSERT INTO t VALUES (2, 2)', 'COMMIT')).rejects.toMatchObject({ code: 1412 });
  });

  test.each([
    ['in a transaction', ['BEGIN', 'INSERT INTO t VALUES (1, 1)', 'COMMIT']],
    ['with a prefetched timestamp', ['INSERT INTO t VALUES (1, 1)']],
  ])('a node whose clock stood still writes the new table, %s', async (_, statements) => {
    const { time, first, second, run } = await setUp({ prefetchesTimestamps: true, usesAsyncCommit: true });
    await run(first, 'ROLLBACK', 'INSERT INTO u VALUES (1, 1)');
    time.leapMs = SCHEMA_TIMES.leaseMs + 1;
    await run(second, ...RECREATE);
    await run(first, ...statements);
    expect(await run(second, 'SELECT COUNT(*) FROM t')).toBe('1');
  });
});

test('a named lock that is taken after a leap has one holder', async () => {
  const { time, first, second, run } = await setUp({});
  time.leapMs = SCHEMA_TIMES.leaseMs + 1;
  const take = "SELECT GET_LOCK('x', 0)";
  expect([await run(first, take), await run(second, take)]).toEqual(['1', '0']);
});

test('a renewal whose answer arrives after a leap does not make the lease valid again', async () => {
  const { options, clock, time } = await setUp({});
  const node = new SchemaNode(new TransactionClient(options), clock, SCHEMA_TIMES, productionPacing(clock));
  await clock.run(node.refresh());
  await clock.run(clock.sleep(SCHEMA_TIMES.leaseMs / 2 + 1));
  const transaction = await clock.run(node.client.begin());
  const commit = transaction.commit.bind(transaction);
  jest.spyOn(node.client, 'begin').mockResolvedValueOnce(transaction);
  jest.spyOn(transaction, 'commit').mockImplementation(async () => {
    const outcome = await commit();
    time.leapMs = GIVEN_UP_MS;
    node.readsAt((await node.client.begin()).startTimestamp);
    return outcome;
  });
  await clock.run(node.refresh());
  const refresh = jest.spyOn(node, 'refresh');
  await clock.run(node.withSchema(async () => undefined));
  expect(refresh).toHaveBeenCalled();
});
