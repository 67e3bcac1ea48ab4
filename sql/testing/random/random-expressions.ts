import { dateOfText, isInMonth } from '#sql/values/parse-temporal';

import { type Operand, isAvoided } from './avoided';
import type { Random } from './random';
import { ID, type RandomColumn, type RandomTable } from './random-schema';
import {
  COMPARED_KINDS,
  DATES,
  KINDS,
  type Kind,
  NUMBERS,
  SIMILAR_TEXTS,
  anyLiteral,
  ordinaryLiteral,
  randomKind,
} from './random-values';

const OPERATORS = ['=', '=', '<>', '<', '<=', '>', '>=', '<=>'];
const CASTS = ['SIGNED', 'UNSIGNED', 'DECIMAL(20,2)', 'DOUBLE', 'CHAR', 'BINARY', 'DATE', 'DATETIME(3)', 'TIME'];

/**
 * Whether a literal is a string that is not written as a date or a time of this kind. With `IN` and `<=>`, MariaDB
 * reads it as the zero value, but skips it if it uses an index.
 */
function isMalformed(kind: Kind, literal: string): boolean {
  if (!/^(_binary|x|b)?'|^0x/.test(literal)) return false;
  if (kind === 'time') return !/^'-?(\d )?\d+:[0-5]\d/.test(literal);
  if (kind !== 'date' && kind !== 'datetime') return false;
  const date = dateOfText(literal.slice(1, -1));
  return date === undefined || date.hasRest || !isInMonth(date.value) || !literal.includes('-');
}

/** Random expressions over the columns of a statement. */
export class RandomExpressions {
  constructor(
    private readonly random: Random,
    /** Their names are qualified if the statement needs that. */
    private readonly columns: readonly RandomColumn[],
    /** Tables for subqueries. */
    private readonly tables: readonly RandomTable[],
  ) {}

  column(kinds: readonly Kind[] = KINDS): Operand | undefined {
    const found = this.columns.filter(({ type }) => kinds.includes(type.kind));
    if (found.length === 0) return undefined;
    const { name, type } = this.random.of(found);
    return { sql: name, type };
  }

  /** A column or an ordinary literal. */
  simple(kinds: readonly Kind[]): string {
    const column = this.random.once(4) ? undefined : this.column(kinds);
    return column?.sql ?? ordinaryLiteral(this.random, this.random.of(kinds));
  }

  number(depth: number): string {
    const { random } = this;
    if (depth === 0) return this.simple(NUMBERS);
    const a = (): string => this.number(depth - 1);
    return random.of<() => string>([
      () => this.simple(NUMBERS),
      () => `(${a()} ${random.of(['+', '-', '*', '/', '%', 'DIV'])} ${a()})`,
      () => `(-${a()})`,
      () => `ABS(${a()})`,
      () => `ROUND(${a()}, ${random.below(3)})`,
      () => `${random.of(['FLOOR', 'CEIL', 'SIGN'])}(${a()})`,
      () => `${random.of(['LENGTH', 'CHAR_LENGTH'])}(${this.text(depth - 1)})`,
      () => `${random.of(['YEAR', 'MONTH', 'DAY', 'DAYOFWEEK', 'QUARTER'])}(${this.simple(DATES)})`,
      () => `DATEDIFF(${this.simple(DATES)}, ${this.simple(DATES)})`,
      () => `${random.of(['COALESCE', 'NULLIF', 'GREATEST'])}(${a()}, ${a()})`,
      () => `IF(${this.condition(depth - 1)}, ${a()}, ${a()})`,
      () => `CASE WHEN ${this.condition(depth - 1)} THEN ${a()} ELSE ${a()} END`,
      () => `CAST(${a()} AS DECIMAL(20,2))`,
    ])();
  }

  text(depth: number): string {
    const { random } = this;
    if (depth === 0) return this.simple(['text']);
    const a = (): string => this.text(depth - 1);
    return random.of<() => string>([
      () => this.simple(['text']),
      () => `CONCAT(${a()}, ${this.simple(['text', 'integer', 'decimal', 'date', 'enum'])})`,
      () => `${random.of(['UPPER', 'LOWER', 'TRIM', 'REVERSE'])}(${a()})`,
      () => `SUBSTRING(${a()}, ${random.below(4) - 1}, ${random.below(4)})`,
      () => `${random.of(['LEFT', 'RIGHT'])}(${a()}, ${random.below(4)})`,
      () => `REPLACE(${a()}, 'a', 'xy')`,
      () => `LPAD(${a()}, ${random.below(6)}, '*')`,
      () => `IFNULL(${a()}, ${a()})`,
      () => `CASE ${this.simple(['integer'])} WHEN 1 THEN ${a()} WHEN 2 THEN 'two' END`,
      () => `DATE_FORMAT(${this.simple(DATES)}, '%Y/%c %W %j')`,
    ])();
  }

  /** An expression of any type. */
  value(): string {
    const { random } = this;
    return random.of<() => string>([
      () => this.column()!.sql,
      () => this.number(2),
      () => this.text(2),
      () => this.condition(1),
      () => this.mixedCondition(),
      () => this.mixedCondition(),
      () => `COALESCE(${this.mixed('coalesce', 1).join(', ')})`,
      () => this.cast(),
    ])();
  }

  private cast(): string {
    for (;;) {
      const [operand, target] = [this.column()!, this.random.of(CASTS)];
      if (!isAvoided('cast', operand, { sql: target })) return `CAST(${operand.sql} AS ${target})`;
    }
  }

  /** A column, and `count` further operands of any type. They are often of the column's kind. */
  private mixed(use: 'compare' | 'coalesce', count: number): string[] {
    const { random } = this;
    const first = this.column()!;
    const others = random.list(count, count, (): Operand => {
      const kind = random.once(2) ? first.type!.kind : randomKind(random);
      return count === 1 && random.once(3) ? this.column()! : { sql: anyLiteral(random, kind) };
    });
    // In a list, MariaDB reads '0' as the year 2000 or as 0, depending on the other items. If it uses an index, it
    // reads a bound beyond the range of YEAR as 0.
    const isYearList =
      count > 1 && first.type!.kind === 'year' && others.some(({ sql }) => !/^(\d\d?|19[1-9]\d|20\d\d)$/.test(sql));
    if (isYearList || others.some((other) => isAvoided(use, first, other))) return this.mixed(use, count);
    return [first, ...others].map(({ sql }) => sql);
  }

  /** A comparison of values of any types. */
  mixedCondition(): string {
    const { random } = this;
    const not = random.of(['', '', 'NOT ']);
    const [column, a, b] = this.mixed('compare', random.once(3) ? 2 : 1);
    const { kind } = this.columns.find(({ name }) => name === column)!.type;
    if (b === undefined) {
      const operator = random.of(OPERATORS);
      return `${column} ${operator === '<=>' && isMalformed(kind, a!) ? '=' : operator} ${a}`;
    }
    const isList = random.once(2) && !isMalformed(kind, a!) && !isMalformed(kind, b);
    return isList ? `${column} ${not}IN (${a}, ${b})` : `${column} ${not}BETWEEN ${a} AND ${b}`;
  }

  /** A condition that cannot fail: it compares a column with ordinary values of its kind. */
  safeCondition(): string {
    const { random } = this;
    const { sql, type } = this.column(COMPARED_KINDS)!;
    const value = (): string => ordinaryLiteral(random, type!.kind).replace(/^[\d.]+$/, random.of(['$&', "'$&'"]));
    return random.of<() => string>([
      () => `${sql} ${random.of(OPERATORS)} ${value()}`,
      () => `${sql} ${random.of(OPERATORS)} ${value()}`,
      () => `${sql} IN (${value()}, ${value()})`,
      () => `${sql} ${random.of(['<=>', 'IS'])} NULL`,
      () => `${sql} IS NOT NULL`,
      () => `(${this.safeCondition()} ${random.of(['AND', 'OR'])} ${this.safeCondition()})`,
    ])();
  }

  condition(depth: number): string {
    const { random } = this;
    const simple = [
      () => `${this.number(depth)} ${random.of(OPERATORS)} ${this.number(depth)}`,
      () => `${this.text(depth)} ${random.of(OPERATORS)} ${this.text(depth)}`,
      () => `${this.simple(['text'])} ${random.of(OPERATORS)} ${random.of(SIMILAR_TEXTS)}`,
      () => this.safeCondition(),
      () =>
        `${this.simple(['text'])} ${random.of(['', 'NOT '])}LIKE ` +
        `'${random.of(['a%', '%b', '_', '%', 'a\\_%', '%a%'])}'`,
    ];
    if (depth === 0) return random.of(simple)();
    const a = (): string => this.condition(depth - 1);
    return random.of<() => string>([
      ...simple,
      () => `(${a()} ${random.of(['AND', 'OR'])} ${a()})`,
      () => `NOT (${a()})`,
      () => `(${a()}) IS ${random.of(['TRUE', 'FALSE', 'NOT TRUE'])}`,
      () => this.subquery(),
    ])();
  }

  private subquery(): string {
    const { random } = this;
    const { name, columns } = random.of(this.tables);
    const inner = `s.${random.of([ID, ...columns.filter(({ type }) => type.kind === 'integer')]).name}`;
    // In the subquery, a name without a table means its own column, if it has one.
    const outer = this.simple(['integer']);
    if (columns.some((column) => column.name === outer && column.type.kind !== 'integer')) return this.subquery();
    const not = random.of(['', 'NOT ']);
    return random.of([
      // If the subquery has a NULL and no match, some plans of MariaDB give 0 instead of NULL.
      `${outer} ${not}IN (SELECT ${inner} FROM ${name} s WHERE ${inner} < ${random.below(20)})`,
      `${not}EXISTS (SELECT 1 FROM ${name} s WHERE ${inner} = ${outer})`,
      `${outer} < (SELECT ${random.of(['MAX', 'MIN', 'COUNT'])}(${inner}) FROM ${name} s WHERE s.id <> ${outer})`,
    ]);
  }
}
