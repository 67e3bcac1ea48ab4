/**
 * Goal: a short statement cannot cause much work that nothing interrupts. Method: count steps, or expect a refusal.
 * `npx typekv bench --only statements` measures the times.
 */
import { Scope } from '#sql/expressions/scope';
import { testSession } from '#sql/testing/memory-sql';

const list = (n: number, text: string, separator = ', '): string =>
  Array.from({ length: n }, (_, i) => text.replaceAll('#', String(i))).join(separator);

const TABLE = 'CREATE TABLE t (a INT, day DATE)';

afterEach(() => jest.restoreAllMocks());

test.each([
  ['ORDER BY', `SELECT ${list(200, 'c# + 1 x#')} FROM w ORDER BY ${list(200, 'x#')}`],
  ['GROUP BY', `SELECT ${list(200, 'c# + 1 x#')} FROM w GROUP BY ${list(200, 'x#')}`],
  ['HAVING', `SELECT ${list(200, 'c# + 1 x#')} FROM w HAVING ${list(200, 'x#', ' OR ')}`],
  ['a view', `CREATE VIEW v AS SELECT ${list(200, '1 x#')}`],
  ['USING', `SELECT * FROM w JOIN w v USING (${list(200, 'c#')})`],
  ['INSERT', `INSERT INTO w (${list(200, 'c#')}) VALUES (${list(200, '1')})`],
  ['UPDATE', `UPDATE w SET ${list(200, 'c# = c#')}`],
  ['an upsert', `INSERT INTO w () VALUES () ON DUPLICATE KEY UPDATE ${list(200, 'c# = c#')}`],
])('the names in %s are not compared with all columns', async (_, sql) => {
  const session = await testSession(`CREATE TABLE w (${list(200, 'c# INT')})`);
  // Each comparison of names ignores their case.
  const comparisons = jest.spyOn(String.prototype, 'toLowerCase');
  await session.run(sql);
  expect(comparisons.mock.calls.length).toBeGreaterThan(200);
  expect(comparisons.mock.calls.length).toBeLessThan(200 * 30);
});

test('aggregates in nested subqueries are not compiled exponentially often', async () => {
  const session = await testSession(TABLE);
  const lookups = jest.spyOn(Scope.prototype, 'column');
  await session.run(`SELECT ${'(SELECT (SELECT SUM('.repeat(10)}(SELECT a FROM t)${')))'.repeat(10)}`);
  expect(lookups.mock.calls.length).toBeLessThan(30);
});

test.each([
  ['window functions', `SELECT ${list(501, 'RANK() OVER ()')} FROM t`],
  ['repeated aliases', `SELECT CONCAT(${list(2_000, 'a')}) x FROM t HAVING ${list(2_000, 'x', ' OR ')}`],
  ['variables', `SELECT ${list(201, '@v# := COALESCE(@v#, 0) + a')} FROM t`],
  ['columns', `CREATE TABLE w (${list(10_001, 'c# INT')})`],
  ['keys', `CREATE TABLE w (a INT, ${list(2_001, 'KEY k# (a)')})`],
  ['changes', `ALTER TABLE t ${list(2_001, 'ADD c# INT')}`],
])('too many %s are refused by name', async (name, sql) => {
  const session = await testSession(TABLE);
  await expect(session.run(sql)).rejects.toMatchObject({ code: 1235, message: expect.stringContaining(name) });
});

test('a column is renamed in a long check, unless its name has another meaning there, too', async () => {
  const session = await testSession(
    TABLE,
    `ALTER TABLE t ADD CHECK (1 IN (${list(1_000, 'a')})), ADD CHECK (1 IN (${list(1_000, 'day(day)')}))`,
  );
  await session.run('ALTER TABLE t RENAME COLUMN a TO b');
  await expect(session.run('ALTER TABLE t RENAME COLUMN day TO c')).rejects.toMatchObject({ code: 1235 });
});

test('the wildcards of a pattern are limited as a sum', async () => {
  const sql = "SELECT 'a' LIKE REPEAT(CONCAT(REPEAT('_', 1000), '%'), 200)";
  await expect((await testSession()).run(sql)).rejects.toMatchObject({ code: 3699 });
});

test('JSON_EXTRACT gives NULL if its paths select too much', async () => {
  const session = await testSession();
  expect(await session.run(`SELECT JSON_EXTRACT(JSON_ARRAY(SPACE(1000000)), ${list(70, "'$[*]'")}) IS NULL`)).toBe('1');
});
