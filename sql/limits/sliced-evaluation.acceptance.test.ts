/**
 * Goal: a SQL server can end a statement within one row, and a pause changes no result. Method: a clock that jumps
 * whenever it is read, so that the server pauses at every chance.
 */
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { Runtime } from '#kit/runtime';
import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryParts, testSession } from '#sql/testing/memory-sql';

const TABLE = [
  'CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(20))',
  "INSERT INTO t VALUES (1, 'a1'), (2, '2b'), (3, 'a1')",
];

const list = (count: number, text: string, separator = ', '): string =>
  Array.from({ length: count }, (_, i) => text.replaceAll('#', String(i))).join(separator);

async function pausingNode(onPause: () => void = () => undefined): Promise<SqlNode> {
  const { options, runtime: real, now, log } = await memoryParts();
  let nowMs = 0;
  const changes: Partial<Runtime> = {
    now: () => (nowMs += 20),
    async sleep(delayMs) {
      if (delayMs > 0) return real.sleep(delayMs);
      onPause();
      return new Promise((resolve) => setImmediate(resolve));
    },
  };
  const runtime = Object.assign(Object.create(real) as Runtime, changes);
  const node = new SqlNode({ client: new TransactionClient(options), runtime, now, log });
  for (const sql of TABLE) await new TestSession(node).run(sql);
  return node;
}

/** A store does not evaluate the expressions for a short range. */
const ROWS = 'FROM t WHERE id BETWEEN 1 AND 3';

test.each([
  `SELECT CONCAT(UPPER(s), LOWER(s), REVERSE(s)), LENGTH(s) ${ROWS} AND (s LIKE 'x%' OR s REGEXP '1|2')`,
  `SELECT RAND(7), UPPER(s), IF(RAND(3) < 0.5, UPPER(s), REVERSE(s)), RAND(7) ${ROWS}`,
  `SELECT @n, UPPER(s), @n := COALESCE(@n, 0) + id, LOWER(s), @n ${ROWS}`,
  `SELECT id / 0, UPPER(s), s + 1, id / 0, LOWER(s) ${ROWS}`,
  `SELECT NULLIF(UPPER(s), 'A1'), CASE REVERSE(s) WHEN 'x' THEN 1 WHEN 'b2' THEN 2 END, id + 0 BETWEEN s AND 2 ${ROWS}`,
  `SELECT LOWER(s) IN ('x', UPPER(s), NULL), (id, s) IN ((2, LOWER(s)), (id, 'a1')) ${ROWS}`,
  `SELECT COUNT(*), SUM(LENGTH(s)), GROUP_CONCAT(UPPER(s), LOWER(s)), MAX(s) ${ROWS} GROUP BY UPPER(s), LENGTH(s)`,
  `SELECT CONCAT(UPPER(s), (SELECT MAX(UPPER(u.s)) FROM t u WHERE u.id <= t.id), LOWER(s)) ${ROWS}`,
])('pauses change neither the result nor the warnings of %s', async (sql) => {
  const answer = async (session: TestSession): Promise<string[]> => [
    await session.run(sql),
    await session.run('SHOW WARNINGS'),
  ];
  expect(await answer(new TestSession(await pausingNode()))).toEqual(await answer(await testSession(...TABLE)));
});

const ROW = 'FROM t WHERE id = 1';

test.each([
  ['a condition', `SELECT 1 ${ROW} AND (${list(200, "s REGEXP 'x#'", ' OR ')})`],
  ['a result', `SELECT ${list(200, "CONCAT(s, '#')")} ${ROW}`],
  ['aggregates', `SELECT ${list(200, "MAX(CONCAT(s, '#'))")} ${ROW}`],
  ['FIELD', `SELECT FIELD(s, ${list(200, "'#'")}) ${ROW}`],
  ['a list', `SELECT 'x' IN (${list(200, 's')}) ${ROW}`],
  ['VALUES', `INSERT INTO t (id) VALUES (9 + LENGTH(CONCAT(${list(200, 'HEX(RAND())')})))`],
  ['UPDATE', `UPDATE t SET s = LEFT(CONCAT(${list(200, 'UPPER(s)')}), 1) WHERE id = 1`],
  ['SET', `SET @a = CONCAT(${list(200, 'HEX(RAND())')})`],
  ['an upsert', `INSERT INTO t (id) VALUES (1) ON DUPLICATE KEY UPDATE s = LEFT(CONCAT(${list(200, 'UPPER(s)')}), 1)`],
  ['the key of a join', `SELECT 1 FROM t JOIN t u ON CONCAT(${list(200, 'UPPER(t.s)')}) = UPPER(u.s) WHERE t.id = 1`],
  ['OR before a subquery', `SELECT ${list(200, "s REGEXP 'x#'", ' OR ')} OR (SELECT 1) ${ROW}`],
])('KILL ends a statement within one row of %s', async (_, sql) => {
  let pausesLeft = Infinity;
  const node = await pausingNode(() => {
    if (--pausesLeft === 0) void killer.run(`KILL QUERY ${id}`);
  });
  const [session, killer] = [new TestSession(node), new TestSession(node)];
  const id = await session.run('SELECT CONNECTION_ID()');
  pausesLeft = 50;
  await expect(session.run(sql)).rejects.toMatchObject({ code: 1317 });
});
