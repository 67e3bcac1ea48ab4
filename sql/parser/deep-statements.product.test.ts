/** Goal: no statement turns a stack overflow into an internal error. Method: repeat each construct that can nest. */
import { execFileSync } from 'node:child_process';

import { type TestSession, testSession } from '#sql/testing/memory-sql';

const MANY = 20_000;
const TOO_DEEP = /at most|more than/;

function withTable(): Promise<TestSession> {
  return testSession('CREATE TABLE t (a INT PRIMARY KEY)', 'INSERT INTO t VALUES (1)');
}

function nested(count: number, before: string, core: string, after = ''): string {
  return before.repeat(count) + core + after.repeat(count);
}

test.each<[string, (count: number) => string]>([
  ['parentheses around a table', (count) => `SELECT a FROM ${nested(count, '(', 't', ')')}`],
  ['derived tables', (count) => nested(count, 'SELECT a FROM (', 'SELECT a FROM t', ') d')],
  ['parentheses around a query', (count) => nested(count, '(', 'SELECT 1', ') LIMIT 1')],
  ['unions with limits', (count) => nested(count, '', 'SELECT 1', ' UNION SELECT 1 LIMIT 1')],
  ['unions in parentheses', (count) => nested(count, 'SELECT 1 UNION (', 'SELECT 1', ')')],
  ['WITH', (count) => nested(count, 'WITH w AS (', 'SELECT 1', ') SELECT 1')],
  ['POSITION', (count) => `SELECT ${nested(count, 'POSITION(', '1', ' IN 1)')}`],
  ['CASE', (count) => `SELECT ${nested(count, 'CASE WHEN 1 THEN ', '1', ' END')}`],
  ['assignments', (count) => `SELECT ${nested(count, '@a := ', '1')}`],
  ['intervals', (count) => `SELECT ${nested(count, 'INTERVAL 0 DAY + ', "'2020-01-01'")} > 0`],
  ['COLLATE', (count) => `SELECT ${nested(count, '', "'1'", ' COLLATE utf8mb4_bin')}`],
  ['IS', (count) => `SELECT ${nested(count, '', '1', ' IS TRUE')}`],
  ['rows', (count) => `SELECT ${nested(count, '(1, ', '1', ')')} IN (${nested(count, '(1, ', '1', ')')})`],
  ['wide rows', (count) => `SELECT (${nested(count, '1, ', '1')}) <= (${nested(count, '1, ', '1')})`],
])('%s can be nested, and too many levels are refused with the limit', async (_, build) => {
  const session = await withTable();
  expect(await session.run(build(20))).toBe('1');
  await expect(session.run(build(MANY))).rejects.toThrow(TOO_DEEP);
});

test.each<[string, (view: string) => string]>([
  ['derived tables', (view) => nested(150, 'SELECT a FROM (', `SELECT a FROM ${view}`, ') d')],
  ['operators', (view) => `SELECT (SELECT a FROM ${view})${' * 1'.repeat(950)} AS a`],
])('the %s of views that read each other count together', async (_, build) => {
  const session = await withTable();
  await session.run('CREATE VIEW v0 AS SELECT a FROM t');
  const createAll = async (): Promise<void> => {
    for (let i = 1; i < 30; i++) await session.run(`CREATE VIEW v${i} AS ${build(`v${i - 1}`)}`);
  };
  await expect(createAll()).rejects.toMatchObject({ code: 1436 });
  expect(await session.run('SELECT a FROM v1')).toBe('1');
});

// An expression needs the most stack before the code that compiles it is optimized. Node's stack has 984 KB.
test('the deepest queries that are allowed run in a new process, and leave a sixth of the stack', () => {
  const queries = [' * 1', ' IS TRUE'].map((operator) => `SELECT a${operator.repeat(999)} FROM t`);
  queries.push(nested(255, '', `SELECT a${' * 1'.repeat(900)} FROM t`, ' UNION SELECT 1 ORDER BY 1 LIMIT 1'));
  const code = `require('#sql/testing/memory-sql').testSession('CREATE TABLE t (a INT)', 'INSERT INTO t VALUES (1)')
    .then(async (session) => { for (const query of process.argv.slice(1)) console.log(await session.run(query)); });`;
  const options = ['--stack-size=820', '-C', 'reference', '-r', require.resolve('#harness/typescript/register')];
  expect(String(execFileSync(process.execPath, [...options, '-e', code, ...queries]))).toBe('1\n1\n1\n');
});
