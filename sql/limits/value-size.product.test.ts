/** Goal: no expression has a value of more than 64 MiB. Method: parameters within the limit, and results beyond it. */
import { constant, deriveExpression } from '#sql/expressions/expression';
import { testSession } from '#sql/testing/memory-sql';
import { TEXT } from '#sql/values/sql-type';

const MIB = 1024 * 1024;

/** Each `?` stands for `text`, repeated `mebi` times 2^20 times. */
async function resultLength(expression: string, text: string, mebi: number): Promise<string> {
  const session = await testSession('CREATE TABLE t (id INT PRIMARY KEY)', 'INSERT INTO t VALUES (1)');
  const parameter = constant(text.repeat(mebi * MIB), TEXT);
  return session.run(`SELECT LENGTH(${expression}) FROM t`, [parameter, parameter]);
}

test.each([
  ['JSON_QUOTE(?)', '\x01', 11],
  ['JSON_OBJECT(id, ?)', '\x01', 11],
  ['JSON_ARRAYAGG(?)', '\x01', 11],
  ["JSON_SET('[]', '$[0]', ?)", 'a', 64],
  ['QUOTE(?)', 'a', 64],
  ['HEX(?)', 'a', 33],
  ['CONCAT(?, ?)', '€', 11],
  ['LOWER(?)', 'Ⱥ', 22],
  ['CONVERT(CONCAT(CONVERT(? USING latin1), CONVERT(? USING latin1)) USING utf8mb4)', 'é', 17],
])('%s is refused if its result has more than 64 MiB', async (expression, text, mebi) => {
  await expect(resultLength(expression, text, mebi)).rejects.toMatchObject({ code: 1301 });
});

test("a result beyond V8's longest string is refused with the same error", async () => {
  await expect(resultLength('JSON_ARRAY(id, ?, ?)', '\x01', 43)).rejects.toMatchObject({ code: 1301 });
});

test.each([
  ['CONCAT(?, ?)', 'é', 16],
  ['CONCAT(CONVERT(? USING latin1), CONVERT(? USING latin1))', 'é', 32],
])('%s can have exactly 64 MiB in its character set', async (expression, text, mebi) => {
  expect(await resultLength(expression, text, mebi)).toBe(String(64 * MIB));
});

test('JSON_EXTRACT stops at the limit if one path selects a large value many times', async () => {
  const nested = `CONCAT(REPEAT('[1,', 30), '"', ?, '"', REPEAT(']', 30))`;
  expect(await resultLength(`JSON_EXTRACT(${nested}, '$**[*]')`, 'a', 18)).toBe('NULL');
});

test("a constant beyond V8's longest string is refused at once, so that it is not computed again", () => {
  expect(() => deriveExpression(TEXT, [], () => 'a'.repeat(2 ** 32))).toThrow('larger than 64 MiB');
});
