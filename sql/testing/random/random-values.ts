/** Column types and literals. There are few distinct values, so that comparisons, joins and keys often match. */
import type { Random } from './random';

export const NUMBERS = ['integer', 'decimal', 'double'] as const;
export const DATES = ['date', 'datetime'] as const;
export const KINDS = [...NUMBERS, ...DATES, 'time', 'year', 'bit', 'text', 'binary', 'enum', 'set', 'json'] as const;
/** Stated: JSON is compared, sorted and grouped by its value. MariaDB uses its text. */
export const COMPARED_KINDS = KINDS.filter((kind) => kind !== 'json');
export type Kind = (typeof KINDS)[number];

export interface RandomType {
  readonly kind: Kind;
  readonly sql: string;
}

/** Splits a list whose items are separated by `|`. */
function items(text: string): string[] {
  return text.split(/ *\|\s*/);
}

const TYPES: Readonly<Record<Kind, readonly string[]>> = {
  integer: items('TINYINT|SMALLINT|MEDIUMINT|INT|INT|BIGINT|BIGINT').flatMap((name) => [name, `${name} UNSIGNED`]),
  decimal: items('DECIMAL(10,2)|DECIMAL(8,3)|DECIMAL(5,0)|DECIMAL(30,10)|DECIMAL(20,0)|DECIMAL(6,2) UNSIGNED'),
  double: items('DOUBLE|DOUBLE|FLOAT'),
  date: ['DATE'],
  datetime: items('DATETIME|DATETIME(3)|DATETIME(6)|TIMESTAMP|TIMESTAMP(2)'),
  time: items('TIME|TIME(3)|TIME(6)'),
  year: ['YEAR'],
  bit: items('BIT(4)|BIT(8)|BIT(12)|BIT(64)'),
  text: items('VARCHAR(30)|VARCHAR(30)|VARCHAR(40)|CHAR(30)|TINYTEXT|TEXT|MEDIUMTEXT|LONGTEXT'),
  binary: items('VARBINARY(30)|VARBINARY(4)|BINARY(4)|TINYBLOB|BLOB|MEDIUMBLOB|LONGBLOB'),
  enum: items("ENUM('b','a','abc')|ENUM('a','b','abc','12')|ENUM('abc','a','b')"),
  set: items("SET('b','a','abc')|SET('a','b','abc','12')"),
  json: ['JSON'],
};

/** The collations besides the default one. */
export const COLLATIONS = items(`utf8mb4_nopad_bin|utf8mb4_bin|utf8mb4_general_ci|utf8mb4_unicode_ci|
  utf8mb4_unicode_520_ci|utf8mb4_uca1400_ai_ci|utf8mb3_bin|utf8mb3_general_ci|
  utf8mb3_unicode_ci|latin1_bin|latin1_swedish_ci|latin1_general_ci|ascii_bin|ascii_general_ci`);

/** Values that fit all types of their kind. */
const ORDINARY: Readonly<Record<Kind, readonly string[]>> = {
  integer: items('0|1|1|2|2|3|4|5|7|12|100'),
  decimal: items('0.00|1.50|2.25|10.10|99.99|3|0.5|12.0'),
  double: items('0e0|1.5e0|2.5e0|1e3|1.25e-1|7e0'),
  date: items("'2000-01-01'|'2023-12-28'|'2024-02-29'|'2024-01-31'"),
  datetime: items("'2000-01-01 00:00:00'|'2023-12-28 12:30:00'|'2024-02-29 23:59:59'|'2024-02-29 00:00:00.25'"),
  time: items("'00:00:00'|'12:30:00'|'00:00:12'|'-01:00:00'|'100:00:00.5'"),
  year: items('2000|2024|1999|1970'),
  bit: items("b'0'|b'1'|b'101'|b'1100'"),
  text: items("'a'|'A'|'ab'|'abc'|'b'|'B'|'a '|'zoo'|'12'|''|'a b'|'%'|'a_b'|'ss'|'e'"),
  binary: items("x'61'|x'4142'|x'00'|x'6100'|x'89504E47'|x'FF'|x''|'a'|'12'"),
  enum: items("'a'|'b'|'abc'"),
  set: items("'a'|'b'|'a,b'|'abc,a'|''"),
  json: items(`'1'|'"a"'|'[1, 2]'|'{"a": 1}'|'null'`),
};

/** Values at the limits of the types, and just beyond them. */
const BOUNDARY: Readonly<Record<Kind, readonly string[]>> = {
  integer: [7n, 8n, 15n, 16n, 23n, 24n, 31n, 32n, 53n, 63n, 63n, 64n]
    .flatMap((bits) => [2n ** bits - 1n, 2n ** bits, -(2n ** bits), -(2n ** bits) - 1n, 2n ** bits + 1n, -1n])
    .map(String),
  decimal: items(`-0.5|-0.004|2.5|127.5|99999.5|99999.9995|99999999.99|99999999.995|-1.005|0.00000000005|
    9007199254740993.0|99999999999999999999.9999999999`),
  double: items('-0.5e0|0.1e0|-2.5e0|1e15|1e-7|16777217e0|3.4e38|3.5e38|1e100|9007199254740992e0'),
  date: items("'1000-01-01'|'9999-12-31'|'0000-00-00'|'2023-02-29'|'2024-13-01'|'24-2-9'|20240229|DATE '2024-02-29'"),
  datetime: items(`'1970-01-01 00:00:01'|'2038-01-19 03:14:07'|'2023-12-31 23:59:59.999999'|'2024-02-29 24:00:00'|
    '2024-02-29T12:30:00'|20231228123000|TIMESTAMP '2023-12-28 12:30:00'|'0000-00-00 00:00:00'`),
  time: items("'838:59:59'|'-838:59:59'|'839:00:00'|'12:60:00'|'1 02:00:00'|'12:30'|123000|TIME '12:30:00'"),
  year: items("0|'0'|69|70|1900|1901|2155|2156"),
  bit: items("b'11111111'|b'100000000'|0xFFF|0xFFFFFFFFFFFFFFFF"),
  text: items(`'é'|'É'|'ß'|'ä'|'日本'|'😀'|' a'|'a\\t'|'a\\0'|'it''s'|'\\\\'|'3 cats'|' 12'|'12 '|'1e2'|'-5'|
    '${'x'.repeat(30)}'|'${'x'.repeat(30)} '|'${'x'.repeat(31)}'`),
  binary: items("x'0000000000'|x'C3A9'|x'C3'|x'6120'|_binary'a'|0x3132"),
  enum: items("'A'|'a '|'x'|1|3|'2'|0|9"),
  set: items("'b,a,b'|'A'|'a,x'|3|7|64"),
  json: items(`'{"a": {"b": [1.50, "é"]}}'|'{a}'|'[1'|'true'`),
};

/**
 * Texts that differ only in case, accents or trailing spaces. The default collation ignores the first two. `ß` is not
 * among them, because MariaDB finds it equal to `ss`, except when it uses a prefix index.
 */
export const SIMILAR_TEXTS = items("'a'|'A'|'á'|'Ä'|'a '|'Á '|'e'|'é'|'É'|'é '|'zoé'|'Zoe'");

export function randomType(random: Random, kind = randomKind(random)): RandomType {
  const name = random.of(TYPES[kind]);
  // Under the default collation, MariaDB finds 'e' and 'é' equal in a CHAR, but does not sort them as equal.
  const hasCollation = name.startsWith('CHAR') || (['text', 'enum', 'set'].includes(kind) && random.once(2));
  return { kind, sql: `${name}${hasCollation ? ` COLLATE ${random.of(COLLATIONS)}` : ''}` };
}

export function randomKind(random: Random): Kind {
  return random.of<Kind>([...KINDS, 'integer', 'integer', 'text', 'text', 'text']);
}

export function ordinaryLiteral(random: Random, kind: Kind): string {
  return random.of(ORDINARY[kind]);
}

/** An ordinary or a boundary value of a kind. A number is sometimes quoted, as drivers do with large ones. */
export function anyLiteral(random: Random, kind: Kind): string {
  const literal = random.of(random.once(2) ? ORDINARY[kind] : BOUNDARY[kind]);
  return /^-?[\d.]+(e-?\d+)?$/.test(literal) && random.once(3) ? `'${literal}'` : literal;
}
