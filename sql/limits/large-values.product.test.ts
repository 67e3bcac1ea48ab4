/**
 * Goal: the values that a statement holds at the same time are limited as a sum, wherever they stand. Method: a node
 * with 4 MiB for rows, and statements with 50 values of 100 kB.
 */
import { SqlNode } from '#sql/sql-node';
import { TestSession, memoryData } from '#sql/testing/memory-sql';

import { memoryLimits } from './server-memory';

const many = (text: string, separator = ', '): string =>
  Array.from({ length: 50 }, (_, i) => text.replaceAll('#', String(i))).join(separator);

const LARGE = "REPEAT(CONCAT(s, '#'), 50000)";
const CONSTANT = "REPEAT('a#', 50000)";

async function start(): Promise<{ node: SqlNode; session: TestSession }> {
  const node = new SqlNode({ ...(await memoryData()), limits: { ...memoryLimits(), rows: 4 * 1024 * 1024 } });
  const session = new TestSession(node);
  await session.run('CREATE TABLE t (id INT PRIMARY KEY, s LONGTEXT, large LONGBLOB)');
  await session.run("INSERT INTO t VALUES (1, 'a', REPEAT('a', 100000))");
  await session.run('CREATE TABLE u (id INT PRIMARY KEY, s LONGTEXT)');
  await session.run(`INSERT INTO u VALUES ${many("(#, 'a')")}`);
  await session.run("SET @large = REPEAT('a', 100000)");
  return { node, session };
}

test.each([
  ['constants of a row', `SELECT ${many(CONSTANT)}`],
  ['computed values of a row', `SELECT ${many(LARGE)} FROM t`],
  ['copies of a column', `SELECT ${many('large')} FROM t`],
  ['copies of all columns', `SELECT ${many('t.*')} FROM t`],
  ['copies of a variable', `SELECT ${many('@large')}`],
  ['operands of a call', `SELECT LENGTH(CONCAT(${many(LARGE)})) FROM t WHERE id = 1`],
  ['uses of an alias', `SELECT ${LARGE} x FROM t HAVING CONCAT(${many('x')}) = ''`],
  ['items of a list', `SELECT s IN (${many(CONSTANT)}) FROM t`],
  ['operands of several lists', `SELECT ${many(`${LARGE} IN ('a', 'b')`, ' OR ')} FROM t`],
  ['patterns', `SELECT ${many(`s LIKE ${LARGE}`, ' OR ')} FROM t`],
  ['regular expressions', `SELECT ${many(`REGEXP_LIKE(NULL, ${LARGE})`, ' OR ')} FROM t`],
  ['operands of BETWEEN', `SELECT ${many(`${LARGE} BETWEEN 'b' AND 'c'`, ' OR ')} FROM t`],
  ['operands of CASE', `SELECT ${many(`CASE ${LARGE} WHEN 'b' THEN 1 END`, ' OR ')} FROM t`],
  ['operands of NULLIF', `SELECT ${many(`LENGTH(NULLIF(${LARGE}, 'b'))`, ' + ')} FROM t`],
  ['operands of FIELD', `SELECT ${many(`FIELD(${LARGE}, 'b', 'c')`, ' + ')} FROM t`],
  ['results of subqueries', `SELECT ${many('LENGTH((SELECT t.large))', ' + ')} FROM t`],
  ['sort keys', `SELECT 1 FROM t ORDER BY ${many(LARGE)}`],
  ['aggregates', `SELECT ${many(`LENGTH(MAX(${LARGE}))`)} FROM t WHERE id = 1`],
  ['maxima of groups', `SELECT LENGTH(MAX(${LARGE})) FROM u GROUP BY id`],
  ['variables', `SET ${many(`@v = ${CONSTANT}`)}`],
  ['rows of INSERT', `INSERT INTO u VALUES ${many(`(100 + #, ${CONSTANT})`)}`],
  ['assignments of UPDATE', `UPDATE t SET ${many(`large = ${LARGE}`)}`],
  ['rows of UPDATE', `UPDATE u SET s = ${LARGE}`],
  ['rows of an upsert', `INSERT INTO u VALUES ${many("(#, '')")} ON DUPLICATE KEY UPDATE s = ${LARGE}`],
  ['values of a check', `ALTER TABLE t ADD CHECK (CONCAT(${many(LARGE)}) <> '')`],
])('too many large %s are refused, and their memory is given back', async (_, sql) => {
  const { node, session } = await start();
  await expect(session.run(sql)).rejects.toMatchObject({ code: 1038 });
  expect(node.memory.rows.usedBytes).toBe(0);
  expect(await session.run('SELECT 1')).toBe('1');
});

test.each([
  ['constants', `SELECT ${many(`LENGTH(${CONSTANT})`, ' + ')} > 0`],
  ['operands', `SELECT ${many(`LENGTH(${LARGE})`, ' + ')} > 0 FROM t`],
  ['nested calls', `SELECT LENGTH(${many('UPPER(', '')}large${many(')', '')}) > 0 FROM t`],
  ['reads of a column', `SELECT ${many("large NOT LIKE 'b#%' AND large NOT IN ('#', '')", ' AND ')} FROM t`],
  ['rows', `SELECT COUNT(${LARGE}) = 50 FROM u`],
  ['repeated keys', `SELECT 1 FROM (SELECT large FROM t GROUP BY ${many('1')} ORDER BY ${many('1')}) d`],
])('large %s that are not needed at the same time do not add up', async (_, sql) => {
  const { session } = await start();
  expect(await session.run(sql)).toBe('1');
});

test('a statement that is only prepared keeps no values', async () => {
  const { node, session } = await start();
  await session.session.describe(node.parse(`SELECT ${CONSTANT}`));
  expect(node.memory.rows.usedBytes).toBe(0);
});
