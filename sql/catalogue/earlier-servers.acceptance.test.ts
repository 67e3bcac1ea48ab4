/**
 * Goal: no schema change stops a running server of an earlier release, or waits for one forever. Method: a fake server
 * renews its lease as the released ones do, and refuses the feature levels that its release does not know.
 */
import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { bytesOf, textOf } from '#kit/bytes';
import { catalogueKey } from '#kit/sql/keys';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { TestSession } from '#sql/testing/memory-sql';

import type { ProbedSchema } from './later-features';
import { startTimeMs } from './leases';
import { FIRST_SCHEMA, SCHEMA_KEY, decodeSchema, encodeSchema } from './schema';
import { SCHEMA_TIMES } from './schema-times';
import { TableImport } from './table-import';

const VIEW = 'CREATE VIEW v AS SELECT 1';
const TEXTS = 'CREATE TABLE texts (s VARCHAR(9) COLLATE utf8mb4_unicode_ci)';
const PREFIX_INDEX = 'ALTER TABLE texts ADD UNIQUE u (s(3))';
const REFUSAL = 'A SQL server of an earlier version of TypeKV is running';

class EarlierServer {
  isRunning = true;
  /** Whether its lease has ever expired. Then it refuses its clients' statements. */
  hasFailed = false;
  private lease = { version: 0, expiresAtMs: Infinity };

  constructor(
    private readonly client: TransactionClient,
    private readonly level: number,
  ) {}

  refresh(): Promise<void> {
    return this.client.run(async (transaction) => {
      const nowMs = startTimeMs(transaction);
      const { version, rowFormat = '' } = JSON.parse(textOf((await transaction.get(SCHEMA_KEY))!)) as ProbedSchema;
      const canRead = Number(/^features (\d)/.exec(rowFormat)?.[1] ?? 1) <= this.level;
      const hasExpired = nowMs > this.lease.expiresAtMs || (!canRead && this.lease.version === 0);
      const isDue = version !== this.lease.version || this.lease.expiresAtMs - nowMs < SCHEMA_TIMES.leaseMs / 2;
      this.hasFailed ||= hasExpired;
      if (canRead ? !isDue : !hasExpired) return;
      this.lease = { version: canRead ? version : 0, expiresAtMs: nowMs + SCHEMA_TIMES.leaseMs };
      transaction.put(catalogueKey('lease/old'), bytesOf(JSON.stringify({ node: 'old', older: {}, ...this.lease })));
    });
  }
}

/** A current server that has run `statements`, and an earlier one that knows the features up to `level`. */
async function setUp(level: number, ...statements: readonly string[]) {
  const clock = new VirtualClock();
  const now = (): number => clock.now();
  const client = new TransactionClient(await memoryOptions(transactionCalls, clock, now));
  const node = new SqlNode({ client, runtime: clock, now, log: () => undefined });
  await clock.run(node.start());
  const start = (sql: string): Promise<string> => new TestSession(node).run(sql).catch(({ message }: Error) => message);
  const run = (sql: string): Promise<string> => clock.run(start(sql));
  for (const sql of ['CREATE TABLE t (id INT PRIMARY KEY)', ...statements]) await run(sql);

  const earlier = new EarlierServer(client, level);
  await clock.run(earlier.refresh());
  void (async () => {
    for (; earlier.isRunning; await clock.sleep(SCHEMA_TIMES.refreshMs)) await earlier.refresh();
  })();
  const stored = async (): Promise<ProbedSchema> => decodeSchema(await clock.run(client.getNewest(SCHEMA_KEY)));
  return { clock, client, earlier, start, run, stored, pass: (ms: number) => clock.run(clock.sleep(ms)) };
}

test.each([
  { level: 1, before: [], sql: VIEW },
  { level: 1, before: [], sql: TEXTS },
  { level: 1, before: [], sql: 'ALTER TABLE t ADD CHECK (id > 0)' },
  { level: 2, before: [TEXTS], sql: PREFIX_INDEX },
  { level: 2, before: [], sql: 'CREATE TABLE w (s TEXT COLLATE utf8mb4_unicode_ci, UNIQUE (s(3)))' },
])('beside a server of level $level, $sql is refused, and works after its end', async ({ level, before, sql }) => {
  const { clock, earlier, start, run, pass } = await setUp(level, ...before);
  const startedAtMs = clock.now();
  expect(await run(sql)).toContain(REFUSAL);
  expect(clock.now() - startedAtMs).toBeLessThan(SCHEMA_TIMES.leaseMs / 2);
  for (const result of await clock.run(Promise.all(Array.from({ length: 6 }, () => start(sql)))))
    expect(result).toContain(REFUSAL);
  await pass(60_000);
  expect(earlier.hasFailed).toBe(false);

  earlier.isRunning = false;
  expect(await run(sql)).toBe('0');
});

test.each([
  { level: 1, sql: 'CREATE TABLE u (id INT)', versions: 1 },
  { level: 2, sql: VIEW, versions: 3 },
  { level: 3, sql: 'CREATE TABLE w (s TEXT COLLATE utf8mb4_unicode_ci, UNIQUE (s(3)))', versions: 3 },
])('beside a server of level $level, $sql works', async ({ level, sql, versions }) => {
  const { run, stored } = await setUp(level);
  const { version } = await stored();
  expect(await run(sql)).toBe('0');
  expect((await stored()).version - version).toBe(versions);
});

test('current servers need no probe', async () => {
  const { stored } = await setUp(3, VIEW);
  expect((await stored()).version).toBe(FIRST_SCHEMA.version + 2);
});

test('an import with later features is refused before it writes rows', async () => {
  const imported = await (await setUp(3, 'DROP TABLE t', TEXTS)).stored();
  const { clock, client } = await setUp(1);
  const tables = new TableImport({ client, runtime: clock }, imported, 'snapshot');
  await expect(clock.run(tables.begin(false))).rejects.toThrow(REFUSAL);
});

test('a server ends the probe of a program that has died', async () => {
  const { clock, client, earlier, stored, pass } = await setUp(1);
  const schema = await stored();
  const version = schema.version + 1;
  const probed: ProbedSchema = { ...schema, version, probe: { level: 3, version, endsAtMs: clock.now() + 3_000 } };
  await clock.run(client.run(async (transaction) => transaction.put(SCHEMA_KEY, encodeSchema(probed))));
  await pass(60_000);
  expect([(await stored()).probe, earlier.hasFailed]).toEqual([undefined, false]);
});

test('a change beside a server that already refuses the schema ends with the reason', async () => {
  const { run } = await setUp(1, VIEW);
  for (const sql of ['CREATE TABLE u (id INT)', 'CREATE TABLE IF NOT EXISTS t (id INT)', 'DROP TABLE t'])
    expect(await run(sql)).toContain('earlier version');
});

test('a server says so if a later version has written the schema', async () => {
  const { clock, client, run, stored } = await setUp(3);
  const later = bytesOf(JSON.stringify({ ...(await stored()), rowFormat: 'features 4;' }));
  await clock.run(client.run(async (transaction) => transaction.put(SCHEMA_KEY, later)));
  expect(await run('SHOW TABLES')).toContain('later version of TypeKV');
});
