import { parse } from './parse';

test.each(['SELECT * FROM @', 'UPDATE @ SET a = 1', 'DELETE t FROM @'])(
  'parentheses around a table cannot overflow the stack: %s',
  (sql) => {
    const nested = (levels: number): string => sql.replace('@', `${'('.repeat(levels)}t${')'.repeat(levels)}`);
    expect(() => parse(nested(200))).not.toThrow();
    expect(() => parse(nested(20_000))).toThrow('more than 200 parentheses');
  },
);

test('a long list of the targets of a DELETE cannot overflow the stack', () => {
  expect(() => parse(`DELETE FROM t${', t'.repeat(30_000)} USING t`)).not.toThrow();
});
