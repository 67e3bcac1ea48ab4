/**
 * Goal: no statement makes a store compute for long, and the results stay right. Method: see which requests the
 * coprocessor of an in-memory store completes. It gets no clock, so only steps count.
 */
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { ComputationRuntime, Coprocessor } from '#cluster/transactions/coprocessor';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { EMPTY_BYTES } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { rowKey } from '#kit/sql/keys';
import { encodeRow } from '#labs/lab6a/row-codec';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryParts } from '#sql/testing/memory-sql';

import { sqlCoprocessor } from './coprocessor';
import { encodeScan } from './store-scan';

const list = (count: number, text: string, separator = ', '): string =>
  Array.from({ length: count }, (_, i) => text.replaceAll('#', String(i))).join(separator);

let session: TestSession;
let outcomes: string[] = [];

beforeAll(async () => {
  const real = sqlCoprocessor(EMPTY_BYTES);
  const coprocessor: Coprocessor = {
    ...real,
    compute(computation) {
      const result = real.compute({ ...computation, runtime: undefined });
      result.then(
        () => outcomes.push('completed'),
        (error: Error) => outcomes.push(error.message),
      );
      return result;
    },
  };
  const { runtime, now, log } = await memoryParts();
  const client = new TransactionClient(await memoryOptions(transactionCalls, runtime, now, coprocessor));
  session = new TestSession(new SqlNode({ client, runtime, now, log }));
  await session.run('CREATE TABLE t (n INT, s TEXT, body LONGTEXT COLLATE utf8mb4_general_ci, j JSON)');
  await session.run(`INSERT INTO t VALUES (1, 'a', REPEAT('я', 20000), '[${list(3_000, '#')}]')`);
});

beforeEach(() => {
  outcomes = [];
});

const where = (condition: string): string => `SELECT COUNT(*) FROM t WHERE ${condition}`;

test.each([
  ['many patterns', where(list(40, "body NOT REGEXP '\\\\w+ spam#'", ' AND '))],
  ['a large automaton', where("body NOT REGEXP 'я{1,50}b'")],
  ['backtracking', where("LEFT(body, 17) NOT REGEXP '^(?=я)(я+)+b'")],
  ['compiling a pattern', where(`s REGEXP '[${'\\\\v'.repeat(40_000)}a]'`)],
  ['compiling short patterns', where(list(10, "s NOT REGEXP '(b{100}){200}#'", ' AND '))],
  ['LIKE', where(`body NOT LIKE '%${'я_'.repeat(50)}b%'`)],
  ['compiling LIKE', where(`s NOT LIKE '${'%b'.repeat(20_000)}'`)],
  ['REPEAT', where('LENGTH(REPEAT(s, 1000000)) > 0')],
  ['REPLACE', where("LENGTH(REPLACE(body, 'я', REPEAT('b', 50))) > 0")],
  ['nested functions', where(`${'UPPER('.repeat(40)}body${')'.repeat(40)} <> ''`)],
  ['FIELD', where(`FIELD(REVERSE(body), ${list(40, "'#'")}) = 0`)],
  ['CASE', where(`CASE REVERSE(body) ${list(40, "WHEN '#' THEN 0", ' ')} ELSE 1 END`)],
  ['JSON_CONTAINS', where("JSON_CONTAINS(j, CONCAT('[', REPEAT('2999,', 200), n, ']'))")],
  ['JSON_EXTRACT', where(`JSON_EXTRACT(j, ${list(40, "'$[*]'")}) IS NOT NULL`)],
  ['JSON_SET', where(`JSON_SET(j, ${list(200, "'$[#]', 0")}) IS NOT NULL`)],
  ['aggregates', `SELECT COALESCE(${list(40, "MAX(CONCAT(body, '#')) > ''")}) FROM t`],
  ['grouping keys', `SELECT COUNT(*) FROM t GROUP BY ${list(40, "CONCAT(body, '#')")}`],
])('a store leaves a row with %s to the SQL server', async (_, sql) => {
  expect(await session.run(sql)).toBe('1');
  expect(outcomes).toEqual([expect.stringContaining('too much work')]);
});

test.each(["body REGEXP '^\\\\w+$'", "body LIKE '%я'", "j->'$[1]' = 1", `n IN (${list(1_000, '#')})`])(
  'a store evaluates the ordinary condition %# itself',
  async (condition) => {
    expect(await session.run(where(condition))).toBe('1');
    expect(outcomes).toEqual(['completed']);
  },
);

test('the time between two turns of the event loop does not grow with the number of requests', async () => {
  const column = { name: 'v', type: { name: 'int' }, isNullable: true, state: 'public' } as const;
  const table = { id: 1, columns: [column], primaryKey: [] };
  const data = encodeScan({ source: { table }, filter: [], columns: [] }, 0);
  let [nowMs, turnMs, longestMs] = [0, 0, 0];
  const value = encodeRow([1n]);
  const slowEntry: KeyValue = {
    key: rowKey(table, Uint8Array.of(1)),
    get value() {
      longestMs = Math.max(longestMs, ++nowMs - turnMs);
      return value;
    },
  };
  async function* entries(): AsyncGenerator<readonly KeyValue[]> {
    yield new Array<KeyValue>(10).fill(slowEntry);
  }
  const runtime: ComputationRuntime = {
    now: () => nowMs,
    async sleep() {
      await new Promise((resolve) => setImmediate(resolve));
      turnMs = nowMs;
    },
    setTimer: () => ({ cancel() {} }),
  };
  const { compute } = sqlCoprocessor(EMPTY_BYTES);
  await Promise.all(
    Array.from({ length: 50 }, () => compute({ data, maxRows: Infinity, entries: entries(), runtime })),
  );
  expect(longestMs).toBeLessThanOrEqual(8);
});
