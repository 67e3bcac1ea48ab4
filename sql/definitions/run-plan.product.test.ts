/**
 * Goal: a statement about the schema has all of its effects or none. Method: two nodes share data in virtual time. One
 * of them runs the statement, and fails at its first request for a timestamp, in the next run at its second one, and so
 * on. Then the other node must find the state before the statement or after it, with no key left over.
 */
import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { SqlError } from '#kit/sql/errors';
import { SCHEMA_KEY, decodeSchema } from '#sql/catalogue/schema';
import type { SchemaTimes } from '#sql/catalogue/schema-times';
import { belongsToTable } from '#sql/catalogue/table-import';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { TestSession } from '#sql/testing/memory-sql';

const TIMES: SchemaTimes = {
  refreshMs: 200,
  adoptMs: 400,
  leaseMs: 1_000,
  commitMs: 200,
  oldUseMs: 500,
  changeMs: 9_000,
};

const SET_UP = [
  'CREATE TABLE p (id INT PRIMARY KEY)',
  'CREATE TABLE t (id INT PRIMARY KEY, v INT, w INT, KEY by_w (w))',
  'INSERT INTO p VALUES (5), (6)',
  'INSERT INTO t VALUES (1, 5, 7), (2, 6, 7)',
];

/** @param delay is awaited before each timestamp of the node `first` */
async function twoNodes(clock: VirtualClock, delay: () => Promise<void>) {
  const now = (): number => clock.now();
  const options = await memoryOptions(transactionCalls, clock, now);
  const client = new TransactionClient(options);
  const slow = new TransactionClient({ ...options, timestamp: () => delay().then(options.timestamp) });
  const nodes = [slow, client].map((own) => new SqlNode({ client: own, runtime: clock, now, log() {}, times: TIMES }));
  const [first, second] = nodes.map((node) => new TestSession(node)) as [TestSession, TestSession];
  for (const sql of SET_UP) await second.run(sql);
  for (const node of nodes) await node.start();
  return { client, first, second, nodes };
}

/** The visible definitions and rows, the unfinished work, and the number of stored rows and index entries. */
async function stateOf(client: TransactionClient, session: TestSession): Promise<string> {
  const snapshot = await client.begin();
  const { databases, tables, jobs } = decodeSchema(await snapshot.get(SCHEMA_KEY));
  const keys = (await snapshot.scan({ limit: 1_000 })).filter(({ key }) => belongsToTable(key));
  const state: unknown[] = [databases, jobs, keys.length];
  for (const { name, columns, primaryKey, indexes, foreignKeys, checks, isBlocked } of tables) {
    const kept = columns.filter((column) => column.state !== 'dropped');
    state.push([
      name,
      kept,
      primaryKey,
      indexes,
      foreignKeys,
      checks,
      isBlocked,
      await session.run(`SELECT * FROM ${name}`),
    ]);
  }
  return JSON.stringify(state);
}

/** A node that `pauses` continues after the other one has taken it for dead. */
type Fault = 'dies' | 'pauses';

function runWithFault(sql: string, fault: Fault, step: number) {
  const clock = new VirtualClock();
  let [steps, resumeAtMs] = [-Infinity, 0];
  const delay = async (): Promise<void> => {
    if (++steps === step) resumeAtMs = clock.now() + (fault === 'dies' ? 1e9 : 3_000);
    if (clock.now() < resumeAtMs) await clock.sleep(resumeAtMs - clock.now());
  };
  const run = async () => {
    const { client, first, second } = await twoNodes(clock, delay);
    const before = await stateOf(client, second);
    let result: 'done' | 'failed' | undefined;
    let stepsTaken = 0;
    steps = 0;
    void first
      .run(sql)
      .then(
        () => (result = 'done'),
        () => (result = 'failed'),
      )
      .then(() => (stepsTaken = steps));
    await clock.sleep(fault === 'dies' ? 4_000 : 6_000);
    return { before, after: await stateOf(client, second), result, stepsTaken };
  };
  return clock.run(run());
}

test.each<[string, Fault]>([
  ['ALTER TABLE t ADD x INT DEFAULT 1, DROP INDEX by_w, ADD FOREIGN KEY (v) REFERENCES p (id), RENAME u', 'dies'],
  ['ALTER TABLE t ADD x INT DEFAULT 1, ADD INDEX (v), ADD UNIQUE (w)', 'dies'],
  ['ALTER TABLE t DROP w, MODIFY v VARCHAR(3) NOT NULL UNIQUE', 'dies'],
  ['ALTER TABLE t DROP w, MODIFY v VARCHAR(3) NOT NULL UNIQUE', 'pauses'],
  ['CREATE TABLE c (id INT AUTO_INCREMENT PRIMARY KEY, FOREIGN KEY (id) REFERENCES p (id)) AUTO_INCREMENT = 5', 'dies'],
  ['DROP DATABASE test', 'dies'],
])('%s has all of its effects or none if its node %s at any step', async (sql, fault) => {
  const whole = await runWithFault(sql, fault, -1);
  expect(whole.result).toBe(sql.includes('UNIQUE (w)') ? 'failed' : 'done');
  const states = new Set<string>();
  for (let step = 1; step <= whole.stepsTaken; step++) {
    const { after, result } = await runWithFault(sql, fault, step);
    expect(
      result === undefined ? [whole.before, whole.after] : [result === 'done' ? whole.after : whole.before],
    ).toContain(after);
    states.add(after);
  }
  expect(states).toEqual(new Set([whole.before, whole.after]));
});

function beside(check: (parts: Awaited<ReturnType<typeof twoNodes>>, clock: VirtualClock) => Promise<void>) {
  return (): Promise<void> => {
    const clock = new VirtualClock();
    return clock.run(twoNodes(clock, () => clock.sleep(20)).then((parts) => check(parts, clock)));
  };
}

test(
  'a copy loses no write of another node, and the writes wait instead of failing',
  beside(async ({ first, second }, clock) => {
    let [isDone, count] = [false, 0];
    const altered = first.run('ALTER TABLE t MODIFY v VARCHAR(9)').then(() => (isDone = true));
    for (; !isDone; await clock.sleep(5)) await second.run(`INSERT INTO t VALUES (${10 + count++}, 1, 1)`);
    await altered;
    expect(await second.run('SELECT COUNT(*) FROM t WHERE w = 1')).toBe(String(count));
  }),
);

test(
  'a copy waits for a transaction that has written the table',
  beside(async ({ first, second }, clock) => {
    await second.run('BEGIN');
    await second.run('INSERT INTO t VALUES (3, 9, 0)');
    const copied = first.run('ALTER TABLE t MODIFY v CHAR(1)');
    await clock.sleep(500);
    await second.run('COMMIT');
    expect(await copied).toBe('3');
  }),
);

test.each(['INSERT INTO t VALUES (3, 9, 0)', 'DELETE FROM p WHERE id = 5'])(
  'a new foreign key sees the open transaction of another node that runs %s',
  (write) =>
    beside(async ({ first, second }, clock) => {
      await second.run('ALTER TABLE t ADD INDEX (v)');
      await second.run('BEGIN');
      await second.run(write);
      const added = first.run('ALTER TABLE t ADD FOREIGN KEY (v) REFERENCES p (id)').catch((error: unknown) => error);
      await clock.sleep(500);
      await second.run('COMMIT');
      expect(await added).toMatchObject({ code: 1452 });
    })(),
);

test(
  'statements of two nodes about one table take effect one after the other',
  beside(async ({ first, second }, clock) => {
    const copied = first.run('ALTER TABLE t MODIFY v CHAR(1)');
    await clock.sleep(100);
    await Promise.all([
      copied,
      second.run('ALTER TABLE t ADD x INT DEFAULT 3, ADD INDEX (v)'),
      second.run('ALTER TABLE t DROP w'),
    ]);
    expect(await first.run("SELECT * FROM t WHERE v = '5'")).toBe('1 5 3');
  }),
);

test.each(['ALTER TABLE t MODIFY v CHAR(1)', 'CREATE INDEX by_v ON t (v)'])('KILL undoes %s', (sql) =>
  beside(async ({ client, first, second }, clock) => {
    const before = await stateOf(client, second);
    const killed = first.run(sql).catch((error: unknown) => (error instanceof SqlError ? error.code : error));
    await clock.sleep(100);
    first.session.kill('query');
    expect(await killed).toBe(1317);
    await clock.sleep(2_000);
    expect(await stateOf(client, second)).toBe(before);
  })(),
);
