import type { Random } from './random';
import { type Kind, type RandomColumn, type RandomTable, literal } from './random-tables';

/** A column with the alias of its table. */
export interface NamedColumn extends RandomColumn {
  readonly source: string;
}

const NUMBERS: readonly Kind[] = ['integer', 'decimal', 'double'];
const DATES: readonly Kind[] = ['date', 'datetime'];
export const KINDS: readonly Kind[] = [...NUMBERS, 'text', ...DATES];

/** Random expressions over the columns of a query. */
export class RandomExpressions {
  constructor(
    private readonly random: Random,
    private readonly columns: readonly NamedColumn[],
    /** Tables for subqueries. */
    private readonly tables: readonly RandomTable[],
  ) {}

  column(kinds: readonly Kind[]): string | undefined {
    const found = this.columns.filter(({ kind }) => kinds.includes(kind));
    if (found.length === 0) return undefined;
    const { source, name } = this.random.of(found);
    return `${source}.${name}`;
  }

  /** A column or a literal. */
  simple(kinds: readonly Kind[]): string {
    const column = this.random.once(4) ? undefined : this.column(kinds);
    return column ?? literal(this.random, this.random.of(kinds));
  }

  number(depth: number): string {
    const { random } = this;
    if (depth === 0) return this.simple(NUMBERS);
    const [a, b] = [() => this.number(depth - 1), () => this.number(depth - 1)];
    return random.of<() => string>([
      () => this.simple(NUMBERS),
      () => `(${a()} ${random.of(['+', '-', '*', '/', '%', 'DIV'])} ${b()})`,
      () => `(-${a()})`,
      () => `ABS(${a()})`,
      () => `ROUND(${a()}, ${random.below(3)})`,
      () => `${random.of(['FLOOR', 'CEIL', 'SIGN'])}(${a()})`,
      () => `LENGTH(${this.text(depth - 1)})`,
      () => `CHAR_LENGTH(${this.text(depth - 1)})`,
      () => `${random.of(['YEAR', 'MONTH', 'DAY', 'DAYOFWEEK', 'QUARTER'])}(${this.simple(DATES)})`,
      () => `DATEDIFF(${this.simple(DATES)}, ${this.simple(DATES)})`,
      () => `COALESCE(${a()}, ${b()})`,
      () => `IF(${this.condition(depth - 1)}, ${a()}, ${b()})`,
      () => `CASE WHEN ${this.condition(depth - 1)} THEN ${a()} ELSE ${b()} END`,
      () => `CAST(${this.simple(['integer', 'text'])} AS SIGNED)`,
      () => `CAST(${a()} AS DECIMAL(20,2))`,
      () => `NULLIF(${a()}, ${b()})`,
      () => `GREATEST(${a()}, ${b()})`,
    ])();
  }

  text(depth: number): string {
    const { random } = this;
    if (depth === 0) return this.simple(['text']);
    const a = (): string => this.text(depth - 1);
    return random.of<() => string>([
      () => this.simple(['text']),
      () => `CONCAT(${a()}, ${this.simple(['text', 'integer', 'decimal', 'date'])})`,
      () => `UPPER(${a()})`,
      () => `LOWER(${a()})`,
      () => `SUBSTRING(${a()}, ${random.below(4) - 1}, ${random.below(4)})`,
      () => `${random.of(['LEFT', 'RIGHT'])}(${a()}, ${random.below(4)})`,
      () => `REPLACE(${a()}, 'a', 'xy')`,
      () => `TRIM(${a()})`,
      () => `LPAD(${a()}, ${random.below(6)}, '*')`,
      () => `IFNULL(${a()}, ${a()})`,
      () => `REVERSE(${a()})`,
      () => `CASE ${this.simple(['integer'])} WHEN 1 THEN ${a()} WHEN 2 THEN 'two' END`,
      () => `DATE_FORMAT(${this.simple(DATES)}, '%Y/%c %W %j')`,
    ])();
  }

  /** A random expression of any type: a number, a text, a date or a condition. */
  value(depth: number): string {
    return this.random.of([
      () => this.number(depth),
      () => this.text(depth),
      () => this.simple(DATES),
      () => this.condition(depth),
    ])();
  }

  condition(depth: number): string {
    const { random } = this;
    const operator = (): string => random.of(['=', '<>', '<', '<=', '>', '>=', '<=>']);
    const list = (kind: Kind): string => random.list(1, 4, () => literal(random, kind)).join(', ');
    const simple = [
      () => `${this.number(depth)} ${operator()} ${this.number(depth)}`,
      () => `${this.simple(['integer'])} ${operator()} ${literal(random, 'integer')}`,
      () => `${this.text(depth)} ${operator()} ${this.text(depth)}`,
      () => `${this.simple(DATES)} ${operator()} ${this.simple(DATES)}`,
      () => `${this.simple(KINDS)} IS ${random.of(['', 'NOT '])}NULL`,
      () => `${this.simple(['integer'])} ${random.of(['', 'NOT '])}IN (${list('integer')})`,
      () => `${this.simple(['text'])} ${random.of(['', 'NOT '])}IN (${list('text')})`,
      () => `${this.simple(['integer'])} BETWEEN ${random.below(5)} AND ${5 + random.below(9)}`,
      () =>
        `${this.simple(['text'])} ${random.of(['', 'NOT '])}LIKE ` +
        `'${random.of(['a%', '%b', '_', '%', 'a\\_%', '%a%'])}'`,
    ];
    if (depth === 0) return random.of(simple)();
    const a = (): string => this.condition(depth - 1);
    return random.of<() => string>([
      ...simple,
      () => `(${a()} AND ${a()})`,
      () => `(${a()} OR ${a()})`,
      () => `NOT (${a()})`,
      () => `(${a()}) IS ${random.of(['TRUE', 'FALSE', 'NOT TRUE'])}`,
      () => this.subquery(),
    ])();
  }

  private subquery(): string {
    const { random } = this;
    const { name, columns } = random.of(this.tables);
    const inner = random.of(columns.filter(({ kind }) => kind === 'integer'));
    const outer = this.simple(['integer']);
    return random.of([
      () => `${outer} ${random.of(['', 'NOT '])}IN (SELECT ${inner.name} FROM ${name} WHERE id < ${random.below(20)})`,
      () => `${random.of(['', 'NOT '])}EXISTS (SELECT 1 FROM ${name} s WHERE s.${inner.name} = ${outer})`,
      () =>
        `${outer} ${random.of(['<', '=', '>'])} (SELECT ${random.of(['MAX', 'MIN', 'COUNT'])}(s.${inner.name}) ` +
        `FROM ${name} s WHERE s.id <> ${outer})`,
    ])();
  }
}
