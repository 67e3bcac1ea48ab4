import { testSession } from '#sql/testing/memory-sql';

const TERMS = 20_000;

function terms(count: number, term: (i: number) => string, separator: string): string {
  return Array.from({ length: count }, (_, i) => term(i)).join(separator);
}

function pairs(): ReturnType<typeof testSession> {
  return testSession('CREATE TABLE t (a INT PRIMARY KEY, b INT)', 'INSERT INTO t VALUES (1, 1), (2, 3), (-1, -1)');
}

test.each([
  ['OR', terms(TERMS, (i) => `b = ${i}`, ' OR '), '2'],
  ['AND', terms(TERMS, (i) => `b <> ${i}`, ' AND '), '1'],
  [
    'IN with values of several types',
    `b IN (${terms(TERMS, (i) => [`${i}`, `'${i}'`, `a + ${i}`][i % 3]!, ',')})`,
    '2',
  ],
  ['IN with rows', `(a, b) IN (${terms(TERMS, (i) => `(${i}, ${i})`, ',')})`, '1'],
])('a long %s does not overflow the stack', async (_, condition, count) => {
  expect(await (await pairs()).run(`SELECT COUNT(*) FROM t WHERE ${condition}`)).toBe(count);
});

test.each([
  ['a sum', 995, (count: number) => terms(count, () => 'b', ' + ')],
  ['parentheses', 195, (count: number) => `${'('.repeat(count)}b${')'.repeat(count)}`],
  ['calls', 195, (count: number) => `${'CONCAT('.repeat(count)}b${')'.repeat(count)}`],
  ['NOT', 394, (count: number) => `${'NOT '.repeat(count)}b`],
  ['BETWEEN', 195, (count: number) => `${'('.repeat(count)}b${' BETWEEN -5 AND 5)'.repeat(count)}`],
  ['subqueries', 55, (count: number) => `${'(SELECT '.repeat(count)}b${')'.repeat(count)}`],
  ['comparisons of rows', 3, (count: number) => `${'('.repeat(count)}b${', 1) < (9, 9)'.repeat(count)}`],
])('%s can be nested up to a limit, and beyond it the error says so', async (_, depth, build) => {
  const session = await pairs();
  expect(await session.run(`SELECT COUNT(*) FROM t WHERE ${build(depth)}`)).toBe('3');
  await expect(session.run(`SELECT COUNT(*) FROM t WHERE ${build(20 * depth)}`)).rejects.toThrow(/at most|more than/);
});
