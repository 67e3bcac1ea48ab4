import { Decimal } from '#kit/sql/decimal';
import { constant } from '#sql/expressions/expression';
import { testSession } from '#sql/testing/memory-sql';
import { BINARY, DOUBLE, TEXT, UNSIGNED, decimalType } from '#sql/values/sql-type';

test.each([
  ['text', constant('1e400', TEXT)],
  ['binary string', constant(new TextEncoder().encode('9'.repeat(350)), BINARY)],
  ['decimal', constant(Decimal.of(10n ** 400n), decimalType(0))],
  ['double', constant(Number.MAX_VALUE, DOUBLE)],
  ['integer', constant(2n ** 64n - 1n, UNSIGNED)],
])('a huge %s in LIMIT or OFFSET means all rows, and they are counted exactly', async (_, huge) => {
  const session = await testSession('CREATE TABLE t (id INT PRIMARY KEY)', 'INSERT INTO t VALUES (1), (2), (3)');
  for (const query of ['SELECT id FROM t', 'SELECT SQL_CALC_FOUND_ROWS id FROM t', 'SELECT id FROM t UNION SELECT 1']) {
    expect(await session.run(`${query} ORDER BY id LIMIT ? OFFSET 1`, [huge])).toBe('2, 3');
    expect(await session.run('SELECT FOUND_ROWS()')).toBe('3');
    expect(await session.run(`${query} LIMIT ?, ?`, [huge, huge])).toBe('');
    expect(await session.run('SELECT FOUND_ROWS()')).toBe('3');
  }
  expect(await session.run('INSERT INTO t SELECT id + 3 FROM t LIMIT ?', [huge])).toBe('3');
  expect(await session.run('UPDATE t SET id = -id ORDER BY id LIMIT ?', [huge])).toBe('6');
  expect(await session.run('DELETE FROM t LIMIT ?', [huge])).toBe('6');
});
