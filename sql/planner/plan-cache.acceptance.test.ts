/**
 * Goal: a cached plan changes no answer. Method: one session repeats a prepared statement with other values, and a new
 * session, which has no plans, runs each of them too.
 */
import { onCover } from '#cluster/coverage';
import type { Value } from '#kit/sql/value';
import { typeOfValue } from '#sql/expressions/compile';
import { constant } from '#sql/expressions/expression';
import { TableLocks } from '#sql/session/table-locks';
import type { SqlNode } from '#sql/sql-node';
import { TestSession, memoryNode } from '#sql/testing/memory-sql';

let node: SqlNode;
let session: TestSession;
let reused = 0;

beforeEach(async () => {
  onCover((point) => void (reused += Number(point === 'a statement ran with a cached plan')));
  node = await memoryNode();
  session = new TestSession(node);
  await session.run(`CREATE TABLE t (id INT PRIMARY KEY, k INT, name VARCHAR(9), y YEAR, d DATE,
    latin VARCHAR(9) CHARACTER SET latin1, KEY by_k (k), KEY (name))`);
  await session.run(`INSERT INTO t VALUES (1, 10, 'ann', 2001, '2001-01-01', 'é'),
    (2, 20, 'Bob', 2002, '2002-02-02', 'b'), (3, 20, 'cy', 1999, NULL, 'c'),
    (400, NULL, 'al', NULL, NULL, NULL)`);
  await session.run('CREATE VIEW v AS SELECT id, k + 1 AS next FROM t');
  reused = 0;
});

/** The rows or the error of a statement, and its warnings. */
async function outcome(on: TestSession, sql: string, ...values: readonly Value[]): Promise<string> {
  const parameters = values.map((value) => constant(value, typeOfValue(value)));
  const result = await on.run(sql, parameters).catch(({ code }) => `error ${code}`);
  return `${result}${on.session.warningCount > 0 ? `; ${await on.run('SHOW WARNINGS')}` : ''}`;
}

test.each<[sql: string, isKept: boolean, ...Value[][]]>([
  ['SELECT name FROM t WHERE id = ?', true, [1n], [2n], [9n], [null], ['2x'], [2.5], [3n], [1n]],
  ['SELECT id FROM t WHERE name = ?', true, ['ann'], ['BOB'], ['nobody']],
  ['SELECT id FROM t WHERE id BETWEEN ? AND ?', true, [1n, 2n], [2n, 500n], [3n, 1n], [-9n, 2n ** 40n]],
  ['SELECT k, COUNT(*) FROM t WHERE id > ? GROUP BY k ORDER BY k', true, [0n], [2n], [1n]],
  ['SELECT DISTINCT k FROM t WHERE k >= ? ORDER BY k DESC', true, [0n], [15n]],
  ['SELECT a.id, b.id FROM t a JOIN t b ON b.k = a.k WHERE a.id = ?', true, [1n], [2n]],
  ['SELECT next FROM v WHERE id = ?', true, [1n], [2n]],
  ['SELECT id FROM t WHERE id = ? UNION SELECT ?', true, [1n, 7n], [2n, 2n]],
  ['SELECT id FROM t ORDER BY id LIMIT ?', false, [1n], [3n]],
  ['SELECT id FROM t WHERE id IN (?, ?)', false, [1n, 2n], [3n, 9n]],
  ['SELECT id FROM t WHERE name LIKE ?', false, ['a%'], ['%b']],
  ['SELECT id FROM t WHERE id = ? + 1', false, [1n], [2n]],
  ['SELECT id FROM t WHERE y = ?', false, [1n], [99n]],
  ['SELECT id FROM t WHERE d = ?', false, ['2001-01-01'], ['2002-2-2']],
  ['SELECT id FROM t WHERE latin = ?', false, ['é'], ['漢'], ['b']],
  ['SELECT id, 1 / 0 FROM t WHERE id = ?', false, [1n], [2n]],
  ['SELECT id FROM t WHERE k = (SELECT k FROM t WHERE id = ?)', false, [1n], [2n]],
  ['SELECT RAND(5) FROM t WHERE id = ?', false, [1n], [1n]],
])('%s has the answers of a new plan', async (sql, isKept, ...executions) => {
  for (const values of executions)
    expect(await outcome(session, sql, ...values)).toBe(await outcome(new TestSession(node), sql, ...values));
  expect(reused > 0).toBe(isKept);
});

test('updates and deletes with a cached plan change the rows of their own parameters', async () => {
  for (const id of [1n, 2n]) await outcome(session, 'UPDATE t SET k = k + ? WHERE id = ?', id * 100n, id);
  for (const id of [3n, 400n]) await outcome(session, 'DELETE FROM t WHERE id = ?', id);
  expect([await session.run('SELECT id, k FROM t'), reused]).toEqual(['1 110, 2 220', 2]);
});

const BY_K = 'SELECT * FROM v WHERE next > ?';

test.each<[sql: string, change: string[], expected: string]>([
  ['SELECT id FROM t WHERE k = ?', ['DROP INDEX by_k ON t', 'UPDATE t SET k = 20 WHERE id = 1'], '1, 2, 3'],
  [BY_K, ['CREATE OR REPLACE VIEW v AS SELECT 21 AS next'], '21'],
  [BY_K, ['SET sql_select_limit = 1'], '2 21'],
  [BY_K, ['USE information_schema'], 'error 1109'],
  ['SELECT id FROM t WHERE k = ?', ['CREATE TABLE u (a INT)', 'LOCK TABLES u READ'], 'error 1100'],
  ['SELECT @a FROM t WHERE k = ?', ['SET @a = 5'], '5, 5'],
])('%s notices %j', async (sql, change, expected) => {
  await outcome(session, sql, 20n);
  for (const statement of change) await session.run(statement);
  expect((await outcome(session, sql, 20n)).split(';')[0]).toBe(expected);
});

test('a cached plan checks the table locks again', async () => {
  const sql = 'SELECT id FROM t WHERE id = ?';
  await outcome(session, sql, 1n);
  const check = jest.spyOn(TableLocks.prototype, 'check');
  expect([await outcome(session, sql, 2n), reused]).toEqual(['2', 1]);
  expect(check).toHaveBeenCalledWith({ database: 'test', name: 't', mode: 'read' });
});
