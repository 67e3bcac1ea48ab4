import type { ExpressionNode } from './ast';
import { parse, parseCondition } from './parse';

/** Prints an expression with parentheses around each operation. */
function printed(node: ExpressionNode): string {
  switch (node.kind) {
    case 'literal':
      return typeof node.value === 'string' ? `'${node.value}'` : String(node.value);
    case 'column':
      return node.table === undefined ? node.name : `${node.table}.${node.name}`;
    case 'binary':
    case 'logical':
      return `(${printed(node.left)} ${node.operator} ${printed(node.right)})`;
    case 'unary':
      return `(${node.operator} ${printed(node.operand)})`;
    case 'is':
      return `(${printed(node.operand)} IS ${node.what})`;
    case 'in':
      return `(${printed(node.operand)} IN ${node.list.map(printed).join()})`;
    case 'like':
      return `(${printed(node.operand)} LIKE ${printed(node.pattern)})`;
    case 'call':
      return `${node.name}(${node.arguments.map(printed).join()})`;
    default:
      return node.kind;
  }
}

test.each([
  ['1 AND 0 OR 1', '((1 AND 0) OR 1)'],
  ['1 OR 0 XOR 1 AND 0', '(1 OR (0 XOR (1 AND 0)))'],
  ['NOT a = b', '(NOT (a = b))'],
  ['!a = b', '((NOT a) = b)'],
  ['a = b IS NULL', '((a = b) IS NULL)'],
  ['a = b IN (1, 2)', '(a = (b IN 1,2))'],
  ['a + b * c - d', '((a + (b * c)) - d)'],
  ['a | b & c << d + e', '(a | (b & (c << (d + e))))'],
  ['-a ^ b', '((- a) ^ b)'],
  ['a BETWEEN 1 AND 2 AND b', '(between AND b)'],
  ["a NOT LIKE 'x%' OR b", "((NOT (a LIKE 'x%')) OR b)"],
  ['(a, b) < (1, 2)', '((a < 1) OR ((a = 1) AND (b < 2)))'],
  ['-9223372036854775808', '-9223372036854775808'],
  ["'it''s' 'two' \"x\"", "'it'stwox'"],
  ["'a\\tb\\%'", "'a\tb\\%'"],
  ['d + INTERVAL 1 DAY', "DATE_ADD(d,1,'DAY')"],
  ['a /* no */ + /*!50000 1 */ /*!99999 + 2 */ /*M! + 3 */ -- end', '(a + 1)'],
])('%s binds as %s', (sql, expected) => {
  expect(printed(parseCondition({ condition: sql }))).toBe(expected);
});

test.each([
  ['SELECT 1 FROM a NATURAL JOIN b', 'NATURAL JOIN'],
  ['WITH RECURSIVE x AS (SELECT 1) SELECT * FROM x', 'WITH RECURSIVE'],
  ['SELECT SUM(a) OVER (ORDER BY a) FROM t', 'SUM with OVER'],
  ['GRANT ALL ON t TO u', 'GRANT'],
])('%s is refused by name', (sql, what) => {
  expect(() => parse(sql)).toThrow(`TypeKV does not support ${what}`);
});

test('a mistake is reported with its place', () => {
  expect(() => parse('SELECT a\nFROM WHERE b')).toThrow(expect.objectContaining({ code: 1064, sqlState: '42000' }));
  expect(() => parse('SELECT a\nFROM WHERE b')).toThrow("near 'WHERE b' at line 2");
  expect(() => parse('SELECT 1 2')).toThrow("near '2' at line 1");
  expect(() => parse("SELECT 'a")).toThrow('is not closed');
});

test('too many parentheses are refused before the stack overflows', () => {
  expect(() => parse(`SELECT ${'('.repeat(100_000)}1`)).toThrow('200 parentheses');
});

test('a stored check can have a date literal that a statement cannot have', () => {
  const literal = "TIMESTAMP '2024-01-01'";
  expect(parseCondition({ condition: literal })).toMatchObject({ value: '2024-01-01 00:00:00' });
  expect(() => parse(`SELECT ${literal}`)).toThrow('Incorrect TIMESTAMP value');
});
