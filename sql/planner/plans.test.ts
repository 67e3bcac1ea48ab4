import { MemoryBudget } from '#sql/executor/memory-budget';
import { type TestSession, testSession } from '#sql/testing/memory-sql';

import { QueryPlanner } from './query-planner';

let session: TestSession;

beforeAll(async () => {
  const rows = Array.from({ length: 40 }, (_, id) => `(${id}, ${id % 5}, 'b${id % 7}', ${id < 35 ? id * 2 : 'NULL'})`);
  session = await testSession(
    'CREATE TABLE t (id INT PRIMARY KEY, a INT, b VARCHAR(10) COLLATE utf8mb4_0900_bin, c INT, ' +
      'KEY by_ab (a, b), UNIQUE KEY by_c (c))',
    `INSERT INTO t VALUES ${rows.join()}`,
  );
});

test.each([
  ['SELECT * FROM t WHERE id = 7', 'get t primary key: id = 7'],
  ['SELECT * FROM t WHERE c = 8', 'get t index by_c: c = 8'],
  ['SELECT * FROM t WHERE id IN (3, 5, 3)', 'get t primary key: id in 3 values'],
  ['SELECT * FROM t WHERE id > 30 AND id <= 35', 'range t primary key: id > 30, id <= 35'],
  ["SELECT * FROM t WHERE b LIKE 'b3%' AND a = 2", "range t index by_ab: a = 2, b starts with 'b3'"],
  ['SELECT a, id FROM t WHERE a < 2', 'range t index by_ab only: a < 2'],
  ['SELECT * FROM t ORDER BY c LIMIT 3', 'index scan t index by_c'],
  ['SELECT * FROM t ORDER BY id DESC LIMIT 3', 'full scan t primary key, descending'],
  [
    'SELECT a, id FROM t WHERE a = 3 ORDER BY a, b DESC, id DESC LIMIT 2',
    'range t index by_ab only: a = 3, descending',
  ],
  ['SELECT * FROM t WHERE id IN (3, 9) ORDER BY id DESC', 'get t primary key: id in 2 values, descending'],
  ['SELECT MAX(c) FROM t', 'index scan t index by_c only, descending'],
  ['SELECT MIN(c) FROM t WHERE c > 7', 'range t index by_c only: c > 7'],
  ['SELECT x.id FROM t x JOIN t y ON y.id = x.c', 'index join y primary key: id = ...'],
  ['SELECT * FROM t WHERE a <> 2', 'full scan t primary key'],
])('%s reads: %s', async (sql, line) => {
  const plan = (await session.run(`EXPLAIN ${sql}`)).replace(/ +/g, ' ');
  expect(plan).toContain(line);
  // Run the same query with `+ 0` on each column, which prevents the use of an index. The result must be the same.
  const plain = sql.replace(/\b(id|a|c) (=|IN|>|<=|<)/g, '$1 + 0 $2');
  const sorted = async (query: string): Promise<string[]> => (await session.run(query)).split(', ').sort();
  expect(await sorted(sql)).toEqual(await sorted(plain));
});

test('of two equal choices, a join begins with the range of a primary key', async () => {
  await session.run('CREATE TABLE pairs (x INT, y INT, PRIMARY KEY (x, y), KEY by_y (y))');
  const plan = await session.run('EXPLAIN SELECT 1 FROM pairs p JOIN pairs q ON q.y = p.x WHERE p.y = 1 AND q.x = 2');
  expect(plan).toContain('range q primary key: x = 2');
});

test('a random value is no bound of an index, because each row gets its own', async () => {
  expect(await session.run('EXPLAIN SELECT * FROM t WHERE id = FLOOR(RAND() * 40)')).toContain('full scan');
});

test('rows are sorted by the random values that they show', async () => {
  const found = (await session.rows('SELECT RAND() AS r FROM t ORDER BY r')).map(Number);
  expect(found).toEqual(found.toSorted((left, right) => left - right));
});

test('a very long condition is tested on the server', async () => {
  const query = `SELECT COUNT(*) FROM t WHERE a + 0 IN (${Array.from({ length: 6_000 }, (_, i) => i + 4).join()})`;
  expect(await session.run(`EXPLAIN ${query}`)).toContain('filter NULL NULL server');
  expect(await session.run(query)).toBe('8');
});

test('rows that look the same are one row for DISTINCT and GROUP BY', async () => {
  expect(await session.run('SELECT DISTINCT 1 / (id + 2000) FROM t')).toBe('0.0005');
  expect(await session.run('SELECT COUNT(*) FROM t GROUP BY 1 / (id + 2000)')).toBe('40');
});

test('a statement that would keep too many rows in memory is refused', () => {
  const budget = new MemoryBudget(1_000);
  budget.take([[1n, 'x'.repeat(500)]]);
  expect(() => budget.take([[1n, 'x'.repeat(500)]])).toThrow(expect.objectContaining({ code: 1038 }));
});

test('each of many nested derived tables with conditions is planned once', async () => {
  let query = 'SELECT * FROM t';
  for (let i = 0; i < 20; i++) query = `SELECT * FROM (${query}) d WHERE id < ${23 - i}`;
  const expected = await session.run('SELECT * FROM t WHERE id < 4');
  const plan = QueryPlanner.prototype.plan;
  let filtered = 0;
  const spy = jest.spyOn(QueryPlanner.prototype, 'plan').mockImplementation(function (this: QueryPlanner, ...all) {
    const planned = plan.apply(this, all);
    const inner = planned.filtered!;
    return Object.assign(planned, {
      filtered: (on: Parameters<typeof inner>[0]) => {
        filtered++;
        return inner(on);
      },
    });
  });
  const found = await session.run(query).finally(() => spy.mockRestore());
  expect([found, filtered]).toEqual([expected, 20]);
});
