/** Goal: planning pauses or ends within its budget, and a pause changes no answer. Method: count attempts, not time. */
import { constant } from '#sql/expressions/expression';
import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryData, memoryNode, testSession } from '#sql/testing/memory-sql';
import { TEXT } from '#sql/values/sql-type';

import { PlanningBudget } from './planning-budget';
import { memoryLimits } from './server-memory';

const list = (count: number, text: string, separator = ', '): string =>
  Array.from({ length: count }, (_, i) => text.replaceAll('#', String(i))).join(separator);
const nested = (depth: number, text: string): string => `${'UPPER('.repeat(depth)}${text}${')'.repeat(depth)}`;

const TABLE = ['CREATE TABLE t (id INT PRIMARY KEY, s TEXT)', "INSERT INTO t VALUES (1, 'a')"];
const LARGE = "REPEAT('a', 1000000)";
/** Folding it needs several pauses. */
const SLOW = `LENGTH(${nested(6, LARGE)})`;

afterEach(() => jest.restoreAllMocks());

test.each([
  ['a result', `SELECT ${SLOW}`, '1000000'],
  ['a condition', `SELECT id FROM t WHERE ${SLOW} = 0 OR NOT ${SLOW} = 0 OR s IS NULL`, '1'],
  ['an alias', `SELECT ${SLOW} + id n FROM t GROUP BY n HAVING n > ${SLOW}`, '1000001'],
  ['VALUES', `INSERT INTO t VALUES (2, ${SLOW}), (3, ${SLOW})`, '2'],
  ['UPDATE', `UPDATE t SET s = ${SLOW}`, '1'],
  ['SET', `SET @a = ${SLOW}`, '0'],
])('folding the constants of %s pauses, and the statement gets its answer', async (_, sql, expected) => {
  const session = await testSession(...TABLE, 'BEGIN');
  const attempts = jest.spyOn(PlanningBudget.prototype, 'startAttempt');
  expect(await session.run(sql)).toBe(expected);
  expect(attempts.mock.calls.length).toBeGreaterThan(4);
});

test('each warning of a constant is reported once, however often planning pauses', async () => {
  const session = await testSession();
  await session.run(`SELECT ${SLOW} / 0, 1 / 0, ${SLOW}, ${SLOW} + '1x'`);
  expect((await session.rows('SHOW WARNINGS')).map(([, code]) => code)).toEqual(['1365', '1365', '1292']);
});

test('a plan whose parameter was folded before a pause is not used for the next value', async () => {
  const node = await memoryNode();
  const session = new TestSession(node);
  const lengthOf = (length: number): Promise<string> =>
    session.run('SELECT CHAR_LENGTH(?)', [constant('a'.repeat(length), TEXT)]);
  expect([await lengthOf(3_000_000), await lengthOf(5)]).toEqual(['3000000', '5']);
});

test.each([
  ['literals', LARGE],
  ['a variable', '@large'],
  ['a parameter', '?'],
])('KILL ends the folding of %s', async (_, operand) => {
  const node = await memoryNode();
  const session = new TestSession(node);
  await session.run(`SET @large = ${LARGE}`);
  setTimeout(() => session.session.kill('query'), 0);
  const answer = session.run(`SELECT LENGTH(${nested(40, operand)})`, [constant('a'.repeat(1_000_000), TEXT)]);
  await expect(answer).rejects.toMatchObject({ code: 1317 });
});

test('max_execution_time ends the folding', async () => {
  const session = await testSession('SET max_execution_time = 1');
  await expect(session.run(`SELECT LENGTH(${nested(100, LARGE)})`)).rejects.toMatchObject({ code: 3024 });
});

test.each([
  ['a view', `CREATE VIEW v AS SELECT LENGTH(${nested(60, LARGE)})`],
  ['the checks of a table together', `CREATE TABLE u (a INT, ${list(10, `CHECK (a < ${SLOW})`)})`],
  ['a list of large constants', `SELECT CAST(s AS BINARY) IN (${list(60, '@large')}) FROM t`],
  ['the bound of a lookup', `SELECT 1 FROM t JOIN t u ON u.id = LENGTH(${nested(60, 'REPEAT(t.s, 1000000)')})`],
])('%s cannot pause, so too much work is an error', async (_, sql) => {
  const session = await testSession(...TABLE, "SET @large = REPEAT(x'00', 1000000)");
  await expect(session.run(sql)).rejects.toMatchObject({ code: 3699 });
});

test('a constant that fails is evaluated once, not by each operation around it', async () => {
  const session = await testSession();
  const failing = "REPEAT('a', 777) REGEXP CONCAT('(', REPEAT('b', 1))";
  const spent = jest.spyOn(PlanningBudget.prototype, 'spend');
  await session.run(`SELECT IF(1, 1, ${failing})`);
  const once = spent.mock.calls.filter(([steps]) => steps > 0).length;
  spent.mockClear();
  await session.run(`SELECT IF(1, 1, (${failing}) ${list(50, '+ 1', ' ')})`);
  expect(spent.mock.calls.filter(([steps]) => steps > 0)).toHaveLength(once);
});

test('the expressions of all uses of a table of WITH count, and a plan that does not fit is refused', async () => {
  const node = new SqlNode({ ...(await memoryData()), limits: { ...memoryLimits(), rows: 4 * 1024 * 1024 } });
  const session = new TestSession(node);
  const uses = (count: number): string =>
    `WITH w AS (SELECT 1 IN (${list(1_000, '#')})) SELECT 1 FROM ${list(count, 'w w#')}`;
  expect(await session.run(uses(2))).toBe('1');
  await expect(session.run(uses(20))).rejects.toMatchObject({ code: 1038 });
  expect(node.memory.rows.usedBytes).toBe(0);
});

test('more than 300,000 expressions are refused, unless the statement pauses between them', () => {
  const thread = { pauses: 0 };
  const budget = new PlanningBudget(thread);
  budget.countExpressions(300_000);
  thread.pauses++;
  budget.countExpressions(300_000);
  expect(() => budget.countExpressions(1)).toThrow('more than 300000 expressions');
});

test('JSON_SET with many paths needs few steps in a large object', async () => {
  const session = await testSession(`SET @j = '{${list(20_000, '"k#": 0')}}'`);
  const paths = list(5_000, "'$.new#', #");
  expect(await session.run(`SELECT JSON_LENGTH(JSON_SET(@j, ${paths}, '$.k7', 1, '$.new7', 1))`)).toBe('25000');
});
