/**
 * Goal: a commit that is delayed for any time leaves no row without its index entry. Method: two SQL nodes in memory,
 * with a virtual clock. The test holds back the prewrites of the first one, while the second one changes the table.
 */
import type { RegionRequests } from '#cluster/client/region-requests';
import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { TestSession } from '#sql/testing/memory-sql';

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
  const sessionOf = (client: TransactionClient) =>
    new TestSession(new SqlNode({ client, runtime: clock, now, log: () => undefined }));
  const first = sessionOf(new TransactionClient({ ...options, ...protocol, requests }));
  const second = sessionOf(new TransactionClient(options));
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
  return { clock, time, link, send, first, second, run, commitAfter, rowsAndEntries };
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

test('a commit without an answer cannot take effect after a new index, although its node renews the lease', async () => {
  const { clock, link, send, first, run, rowsAndEntries } = await setUp(PROTOCOLS[0]!);
  const delayed: Parameters<Send>[] = [];
  link.send = async (...call) => {
    if (call[0] === 'kvPrewrite') delayed.push(call);
    return { kind: 'unknown' };
  };
  await expect(run(first, 'COMMIT')).rejects.toThrow();
  link.send = send;
  // The first node's own statements load each new version, and publish it in its lease.
  await run(first, 'CREATE INDEX by_a ON t (a)');
  await clock.run(send(...delayed[0]!));
  await clock.run(clock.sleep(GIVEN_UP_MS));
  const [rows, entries] = await rowsAndEntries();
  expect(entries).toBe(rows);
});
