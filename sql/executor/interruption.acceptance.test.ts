/** Runs plans in memory, where no step waits for the network. Only a pause lets a timer fire, which aborts the plan. */
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { sqlError } from '#kit/sql/errors';
import type { Row } from '#kit/sql/value';
import { SCHEMA_KEY, decodeSchema } from '#sql/catalogue/schema';
import type { QueryNode } from '#sql/parser/ast';
import { QueryPlanner } from '#sql/planner/query-planner';
import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryParts } from '#sql/testing/memory-sql';
import { INTEGER } from '#sql/values/sql-type';
import { HeldValues } from '#sql/limits/held-values';

import { Interruption } from './interruption';
import { MemoryBudget } from './memory-budget';
import { type Execution, type PlanNode, collectRows } from './plan-node';
import { Sort } from './sort';

const KILLED = sqlError('ER_QUERY_INTERRUPTED', 'Query execution was interrupted');

const FACTS = {
  database: 'test',
  user: '',
  connectionId: 1,
  lastInsertId: 0n,
  rowCount: 0n,
  startedAtMs: 0,
  heldValues: new HeldValues(),
  variable: () => undefined,
};

let parts: Awaited<ReturnType<typeof memoryParts>>;
let client: TransactionClient;
let node: SqlNode;
let session: TestSession;

beforeAll(async () => {
  parts = await memoryParts();
  client = new TransactionClient(parts.options);
  node = new SqlNode({ ...parts, client });
  session = new TestSession(node);
  await session.run('CREATE TABLE t (v INT PRIMARY KEY, w INT)');
  await session.run(`INSERT INTO t VALUES ${Array.from({ length: 100 }, (_, v) => `(${v}, 0)`).join()}`);
});

async function start(memory = new MemoryBudget()): Promise<Execution> {
  return { transaction: await client.begin(), memory, interruption: new Interruption(parts.runtime) };
}

async function plan(sql: string, execution: Execution): Promise<PlanNode> {
  const schema = decodeSchema(await client.getNewest(SCHEMA_KEY));
  const environment = { schema, session: FACTS, parameters: [], virtualTable: () => undefined };
  return new QueryPlanner({ ...environment, execution: () => execution }).plan(node.parse(sql).node as QueryNode).node;
}

const SIX = 't a, t b, t c, t d, t e, t f';

test.each([
  `SELECT COUNT(*) FROM ${SIX}`,
  `SELECT 1 FROM ${SIX} WHERE a.v + b.v + c.v + d.v + e.v + f.v < 0`,
  `SELECT DISTINCT a.w FROM ${SIX}`,
  `SELECT a.v FROM ${SIX} ORDER BY f.v LIMIT 1`,
  `SELECT 1 FROM ${SIX} LIMIT 1000000000000, 1`,
  `SELECT MAX(f.v) FROM ${SIX} WHERE a.w = b.w AND b.w = c.w AND c.w = d.w AND d.w = e.w AND f.v = e.v + a.v`,
  `SELECT (SELECT COUNT(*) FROM ${SIX} WHERE a.v >= t.v) FROM t`,
])('a timer can abort %s', async (sql) => {
  const execution = await start();
  const planned = await plan(sql, execution);
  parts.runtime.setTimer(20, () => execution.interruption.abort(KILLED));
  await expect(collectRows(planned, execution)).rejects.toBe(KILLED);
});

function rowsThen(rows: readonly Row[], atEnd: () => void): PlanNode {
  return {
    line: { step: 'test' },
    inputs: [],
    async *rows() {
      yield rows;
      atEnd();
    },
  };
}

test('a sort of many runs is stable, and can be aborted after it has read its input', async () => {
  const rows = Array.from({ length: 3_000 }, (_, i) => [BigInt((i * 7_919) % 101), BigInt(i)]);
  const expected = rows.toSorted((left, right) => Number(left[0]! - right[0]!));
  const keys = [{ slot: 0, type: INTEGER, isDescending: false }];
  const input = rowsThen(rows, () => undefined);
  expect(await collectRows(new Sort(input, keys, Infinity), await start())).toEqual(expected);
  expect(await collectRows(new Sort(input, keys, 300), await start())).toEqual(expected.slice(0, 300));

  const execution = await start();
  const aborting = rowsThen(rows, () => execution.interruption.abort(KILLED));
  await expect(collectRows(new Sort(aborting, keys, Infinity), execution)).rejects.toBe(KILLED);
});

test('rows that a correlated subquery or a lookup has dropped do not count as memory', async () => {
  const execution = await start(new MemoryBudget(40_000));
  const sql = 'SELECT COUNT(*) FROM t a JOIN t b ON b.v = a.v WHERE a.v IN (SELECT v FROM t WHERE v <= a.v)';
  expect(await collectRows(await plan(sql, execution), execution)).toEqual([[100n]]);
});

test('the values that an aggregate retains count as memory', async () => {
  const execution = await start(new MemoryBudget(50_000));
  const planned = await plan('SELECT COUNT(DISTINCT a.v, b.v) FROM t a, t b', execution);
  await expect(collectRows(planned, execution)).rejects.toMatchObject({ code: 1038 });
});

test.each([
  'SELECT s FROM texts ORDER BY s',
  'SELECT s FROM texts ORDER BY s LIMIT 10',
  'SELECT DISTINCT s FROM texts',
  'SELECT s FROM texts UNION SELECT s FROM texts',
  'SELECT COUNT(*) FROM texts GROUP BY s',
  'SELECT COUNT(DISTINCT s) FROM texts',
  'SELECT 1 FROM texts a JOIN texts b ON a.s = b.s',
  'SELECT 1 FROM texts WHERE s IN (SELECT s FROM texts)',
])('the weights of a collation count as memory in %s', async (sql) => {
  // The texts have 10,000 bytes. Each `ß` has two weights of two bytes.
  await session.run('CREATE TABLE IF NOT EXISTS texts (id INT PRIMARY KEY, s TEXT COLLATE utf8mb4_unicode_ci)');
  await session.run("REPLACE INTO texts SELECT v, CONCAT(v, REPEAT('ß', 999)) FROM t WHERE v < 10");
  const execution = await start(new MemoryBudget(35_000));
  await expect(collectRows(await plan(sql, execution), execution)).rejects.toMatchObject({ code: 1038 });
});

test('a union of 5,000 operands needs no deep stack', async () => {
  const operands = Array.from({ length: 5_000 }, (_, i) => `SELECT ${i % 7} AS v`);
  expect(await session.run(`SELECT SUM(v) FROM (${operands.join(' UNION ')}) u`)).toBe('21');
});
