/** Random statements that call every function and operator with extreme values of every type. */
import { FUNCTIONS_BY_SUBJECT } from '#sql/expressions/functions/call-function';
import { AGGREGATES } from '#sql/parser/parse-call';
import type { Random } from '#sql/testing/random/random';

function items(text: string): string[] {
  return text.trim().split(/\s*[;\n]\s*/);
}

export const EXTREME_VALUES = [
  ...items(String.raw`
    NULL; TRUE; 0; 1; -1; 2; 7; 31; 64; -100; 309; -308; 2147483647; -2147483649; 4294967296; 9007199254740993
    9223372036854775807; -9223372036854775808; 18446744073709551615; 18446744073709551616; 99991231235959.9999999
    0.5; -0.0; -0e0; 1e15; 1e21; 1e-7; 3.5e38; 1e308; -1.7976931348623157e308; 5e-324; '1e999'; '-1e400'; '1e-400'
    ''; ' '; 'a'; 'a,b'; 'ß😀'; '\0'; '%'; '\\'; '(a*)*['; _latin1 x'e9'; x'ff'; x''; 0xffffffffffffffffff; b'1'
    '0000-00-00'; '2020-00-31'; '2020-02-30'; '9999-12-31 23:59:59.9999999'; DATE '0000-01-01'; DATE '2020-01-00'
    TIMESTAMP '9999-12-31 23:59:59.999999'; TIMESTAMP '0000-00-00 00:00:00'; TIME '-838:59:59.999999'; '99999:59:59'
    '%Y%m%d %f %j %U %X %V %a %b %D'; '%W %M %r %p %x %v %'; '+14:00'; 'Europe/Berlin'; 'all'; 'one'
    '{"a": [1e999, -0, null, {"b": "\\ud800"}]}'; '[]'; '"a"'; '$'; '$.a[last]'; '$**.b'; '$[99999999999999999999]'
  `),
  '9'.repeat(65),
  `-${'9'.repeat(310)}`,
  `0.${'0'.repeat(390)}1`,
  `'${'9'.repeat(500)}'`,
  `'${'9'.repeat(400)}:1'`,
  `'${'['.repeat(31)}${']'.repeat(31)}'`,
];

const COLUMN_TYPES = items(`
  TINYINT; INT UNSIGNED; BIGINT; BIGINT UNSIGNED; BIT(64); YEAR; DECIMAL(65,30); DECIMAL(65); FLOAT; DOUBLE; DOUBLE
  DOUBLE(255,30); FLOAT(5,2); CHAR(3); VARCHAR(600) COLLATE utf8mb4_unicode_ci; VARCHAR(20) CHARSET latin1; TEXT
  BINARY(2); BLOB; ENUM('a','1'); SET('a','b'); JSON; DATE; DATETIME(6); TIMESTAMP NULL; TIME; TIME(6)
`);
const CAST_TYPES = items(`
  SIGNED; UNSIGNED; DOUBLE; FLOAT; DECIMAL(65,30); DECIMAL; CHAR; CHAR(1) CHARSET ascii; BINARY(3); DATE; DATETIME(6)
  TIME; TIME(6); JSON
`);
const OPERATORS = '+ - * / DIV % & | ^ << >> = <=> <> < >= AND OR XOR LIKE REGEXP'.split(' ');
const FACTORS = ['1.0', '0.1', '99999', '1e30', '@v'];
const UNITS = 'MICROSECOND SECOND HOUR DAY WEEK MONTH QUARTER YEAR DAY_MICROSECOND HOUR_SECOND YEAR_MONTH'.split(' ');
const VARIABLES = 'sql_mode group_concat_max_len time_zone autocommit collation_connection sql_select_limit'.split(' ');
const COLUMNS = ['a', 'b', 'c', 'd'];

/** These functions wait, or build a value whose length an argument gives. */
const SLOW_FUNCTIONS = new Set(['SLEEP', 'REPEAT', 'SPACE', 'LPAD', 'RPAD']);
/** Each length is either short or beyond the limit for a value. */
const LENGTHS = ['NULL', '-1', '0', '3', '2147483648', '1e308'];
const FUNCTIONS = Object.values(FUNCTIONS_BY_SUBJECT)
  .flatMap((functions) => Object.entries(functions))
  .filter(([name]) => !SLOW_FUNCTIONS.has(name) && !name.includes(' '));

export class ExtremeStatements {
  private hasColumns = false;
  private hasParameters = false;

  constructor(private readonly random: Random) {}

  /** The statements that create and fill the table `t`, which the other statements use. */
  setUp(): string[] {
    const { random } = this;
    const columns = COLUMNS.map((name) => `${name} ${random.of(COLUMN_TYPES)}`);
    const row = (): string => `(${COLUMNS.map(() => random.of(EXTREME_VALUES)).join(', ')})`;
    return [
      `CREATE TABLE t (id BIGINT PRIMARY KEY AUTO_INCREMENT, ${columns.join(', ')})`,
      'CREATE INDEX ab ON t (a, b)',
      ...random.list(6, 6, () => `INSERT IGNORE INTO t (${COLUMNS.join(', ')}) VALUES ${row()}`),
    ];
  }

  next(hasParameters: boolean): string {
    const { random } = this;
    this.hasParameters = hasParameters;
    const expression = (hasColumns: boolean): string => {
      this.hasColumns = hasColumns;
      return this.expression(random.below(3));
    };
    const [ofRow, constant] = [(): string => expression(true), (): string => expression(false)];
    const [column, ignore] = [random.of(COLUMNS), random.of(['', 'IGNORE'])];
    const aggregate = (): string => `${random.of(AGGREGATES)}(${random.of(['', 'DISTINCT'])} ${ofRow()})`;
    const query = (): string => `SELECT ${ofRow()} AS x FROM t`;
    const definition = (): string => `${random.of(COLUMN_TYPES)} DEFAULT ${this.value()}`;
    const rare = [
      () => `ALTER TABLE t MODIFY ${column} ${random.once(2) ? definition() : random.of(COLUMN_TYPES)}`,
      () => `ALTER TABLE t ADD e${random.below(9)} ${definition()}`,
      () => `ALTER TABLE t ADD CHECK (${ofRow()})`,
      () => `ALTER TABLE t AUTO_INCREMENT = ${this.value()}`,
      () => `CREATE OR REPLACE VIEW v AS ${query()}`,
      () => `SET ${random.of(VARIABLES)} = ${constant()}`,
      () => `REPLACE INTO t (id) VALUES (${this.value()})`,
      () => `DELETE FROM t WHERE ${ofRow()} LIMIT 1`,
      () => `EXPLAIN ${query()} WHERE ${ofRow()}`,
      () => random.of(['SHOW CREATE TABLE t', 'SHOW WARNINGS', 'SELECT * FROM v', 'SELECT * FROM t']),
    ];
    return random.of([
      () => `SELECT ${constant()}`,
      () => `SELECT ${this.call(() => this.value())}`,
      query,
      () => `${query()} WHERE ${ofRow()} ORDER BY x LIMIT ${random.once(4) ? this.value() : 9}`,
      () => `SELECT id FROM t WHERE ${column} ${random.of(['=', '<', '>=', 'LIKE'])} ${constant()}`,
      () => `SELECT ${aggregate()} FROM t ${random.once(2) ? '' : `GROUP BY ${ofRow()}`}`,
      () => `${query()} UNION ${query()}`,
      () => `SELECT x, RANK() OVER (ORDER BY x) FROM (${query()}) u JOIN t ON x = ${column}`,
      () => `SET @v = ${constant()}`,
      () => `INSERT ${ignore} INTO t (${column}) VALUES (${constant()})`,
      () => `UPDATE t SET ${column} = ${ofRow()}`,
      () => random.of(rare)(),
    ])();
  }

  private value(): string {
    return this.hasParameters && this.random.once(2) ? '?' : this.random.of(EXTREME_VALUES);
  }

  private call(operand: () => string): string {
    const [name, { count }] = this.random.of(FUNCTIONS);
    return `${name}(${this.random.list(count[0], Math.min(count[1], count[0] + 3), operand).join(', ')})`;
  }

  private expression(depth: number): string {
    const { random } = this;
    if (depth === 0 && this.hasColumns && random.once(2)) return random.of(COLUMNS);
    if (depth === 0) return random.once(12) ? '@v' : this.value();
    const a = (): string => this.expression(random.below(depth));
    if (random.once(2)) return this.call(a);
    return random.of([
      () => `(${a()} ${random.of(OPERATORS)} ${a()})`,
      () => `(${a()} ${random.of(['+', '-', '*', '/', '%'])} ${a()})`,
      () => `(${a()}${` ${random.of(['+', '*', '/'])} ${random.of(FACTORS)}`.repeat(60)})`,
      () => `(${random.of(['-', '~', 'NOT', 'BINARY', '@v :=', 'SELECT'])} ${a()})`,
      () => `CAST(${a()} AS ${random.of(CAST_TYPES)})`,
      () => `CASE ${a()} WHEN ${a()} THEN ${a()} ELSE ${a()} END`,
      () => random.of([`(${a()} BETWEEN ${a()} AND ${a()})`, `(${a()} IN (${a()}, ${a()}))`]),
      () => `((${a()}, ${a()}) ${random.of(['<', '=', 'IN'])} ((${a()}, ${a()})))`,
      () => `(${a()} ${random.of(['+', '-'])} INTERVAL ${a()} ${random.of(UNITS)})`,
      () => `EXTRACT(${random.of(UNITS)} FROM ${a()})`,
      () => `${random.of(['TIMESTAMPADD', 'TIMESTAMPDIFF'])}(${random.of(UNITS)}, ${a()}, ${a()})`,
      () => `TRIM(${random.of(['LEADING', 'TRAILING', 'BOTH'])} ${a()} FROM ${a()})`,
      () => `${random.of(['LPAD', 'RPAD'])}(${a()}, ${random.of(LENGTHS)}, ${a()})`,
      () => random.of([`REPEAT(${a()}, ${random.of(LENGTHS)})`, `SPACE(${random.of(LENGTHS)})`]),
    ])();
  }
}
