/** Random `FROM` clauses: tables, views and derived tables, joined with `ON`, `USING`, commas and parentheses. */
import { isAvoided } from './avoided';
import type { Random } from './random';
import { ID, type RandomColumn, type RandomTable } from './random-schema';

/** A column whose `name` has the alias of its table, as in `a.id`. */
export interface JoinedColumn extends RandomColumn {
  readonly shortName: string;
}

export interface RandomSource {
  readonly alias: string;
  /** Missing for a derived table. */
  readonly table?: RandomTable;
  readonly columns: readonly JoinedColumn[];
}

export interface RandomJoin {
  readonly sql: string;
  readonly sources: readonly RandomSource[];
  /** The columns that a name without a table can mean. */
  readonly shown: readonly JoinedColumn[];
}

/**
 * The place in which a statement may use a name that is unknown, ambiguous or repeated. There is at most one, because
 * SQL leaves open which of two errors is reported.
 */
export type Mistake = 'using' | 'on' | 'derived' | 'clause';

const JOINS = ['JOIN', 'JOIN', 'INNER JOIN', 'CROSS JOIN', 'LEFT JOIN', 'LEFT JOIN', 'RIGHT JOIN', 'RIGHT JOIN'];

export function randomMistake(random: Random): Mistake | undefined {
  return random.once(5) ? random.of<Mistake>(['using', 'on', 'derived', 'clause']) : undefined;
}

export function columnsOf({ columns }: Pick<RandomTable, 'columns'>, alias: string): JoinedColumn[] {
  return [ID, ...columns].map((column) => ({ ...column, name: `${alias}.${column.name}`, shortName: column.name }));
}

/** The names that the expressions of a join can use: each column with its table, and the unambiguous ones without. */
export function namesIn({ sources, shown }: Omit<RandomJoin, 'sql'>): RandomColumn[] {
  const short = unambiguous(shown).map((column) => ({ ...column, name: column.shortName }));
  return [...sources.flatMap(({ columns }) => columns), ...short];
}

function unambiguous(columns: readonly JoinedColumn[]): JoinedColumn[] {
  return columns.filter((column) => columns.every((other) => other === column || other.shortName !== column.shortName));
}

/** Draws a column of each list, such that the pair is not avoided. */
export function pairOf(random: Random, use: 'compare' | 'union', ...lists: (readonly RandomColumn[])[]): string[] {
  for (;;) {
    const [a, b] = lists.map((list) => random.of(list)) as [RandomColumn, RandomColumn];
    if ((a.type.kind === b.type.kind || random.once(4)) && isAllowed(use, a, b)) return [a.name, b.name];
  }
}

function isAllowed(use: 'compare' | 'union', a: RandomColumn, b: RandomColumn): boolean {
  return !isAvoided(use, { sql: a.name, type: a.type }, { sql: b.name, type: b.type });
}

/**
 * A query for a view or a derived table. It joins two tables by `id`, which therefore stays unique, and by their other
 * common columns.
 * @param repeatsNames whether `USING` has only `id`, so that the other common columns appear twice
 */
export function joinById(
  random: Random,
  tables: readonly RandomTable[],
  repeatsNames: boolean,
): { readonly sql: string; readonly columns: RandomColumn[] } {
  const [left, right, words] = [random.of(tables), random.of(tables), random.of(JOINS)];
  const [first, second] = words === 'RIGHT JOIN' ? [right, left] : [left, right];
  const partnerOf = ({ name }: RandomColumn, { columns }: RandomTable) => columns.find((other) => other.name === name);
  const common = repeatsNames ? [] : first.columns.filter((column) => partnerOf(column, second) !== undefined);
  if (!common.every((column) => isHarmless(column, partnerOf(column, second)!)))
    return { sql: `SELECT * FROM ${left.name}`, columns: [...left.columns] };
  const names = [...common, ID].map(({ name }) => name).join(', ');
  return {
    sql: `SELECT * FROM ${left.name} x ${words} ${right.name} y USING (${names})`,
    columns: [...first.columns, ...second.columns.filter((column) => partnerOf(column, first) === undefined)],
  };
}

/** Whether the comparison of two columns can cause neither an error nor a warning. */
function isHarmless(a: RandomColumn, b: RandomColumn): boolean {
  const isSameKind = a.type.kind === b.type.kind && !['text', 'enum', 'set'].includes(a.type.kind);
  return (isSameKind || a.type.sql === b.type.sql) && isAllowed('compare', a, b);
}

/** Draws one `FROM` clause. */
export class RandomJoins {
  private readonly sources: RandomSource[] = [];
  private hasMadeMistake = false;

  constructor(
    private readonly random: Random,
    private readonly tables: readonly RandomTable[],
    /** `mustNotFail` allows only comparisons that cause neither an error nor a warning. */
    private readonly options: { readonly mistake: Mistake | undefined; readonly mustNotFail: boolean },
  ) {}

  /** Joins `count` sources. A comma binds less tightly than `JOIN`, so it is always at the top. */
  list(count: number): RandomJoin {
    if (count === 1 || !this.random.once(4)) return this.chain(count);
    const leftCount = 1 + this.random.below(count - 1);
    const [left, right] = [this.list(leftCount), this.chain(count - leftCount)];
    return { ...sideBySide(left, right), sql: `${left.sql}, ${right.sql}` };
  }

  private chain(count: number): RandomJoin {
    const { random } = this;
    if (count === 1) return this.source();
    const rightCount = random.once(3) ? 1 + random.below(count - 1) : 1;
    const left = random.once(5) ? this.inParentheses(count - rightCount) : this.chain(count - rightCount);
    const right = rightCount === 1 ? this.source() : this.inParentheses(rightCount);
    const words = random.of(JOINS);
    const start = `${left.sql} ${words} ${right.sql}`;
    const names = random.once(3) ? [] : this.usingNames(left, right);
    const both = sideBySide(left, right);
    if (names.length === 0) {
      const hasCondition = /LEFT|RIGHT/.test(words) || !random.once(6);
      return { ...both, sql: hasCondition ? `${start} ON ${this.condition(left, right)}` : start };
    }
    const merged = (words === 'RIGHT JOIN' ? left : right).shown.filter(({ shortName }) => names.includes(shortName));
    const shown = both.shown.filter((column) => !merged.includes(column));
    const spelled = names.map((name) => (random.once(8) ? name.toUpperCase() : name));
    return { ...both, shown, sql: `${start} USING (${spelled.join(', ')})` };
  }

  private inParentheses(count: number): RandomJoin {
    const join = this.list(count);
    return { ...join, sql: `(${join.sql})` };
  }

  private source(): RandomJoin {
    const { random, tables } = this;
    const alias = 'abcd'[this.sources.length]!;
    const repeatsNames = this.makesMistake('derived');
    const query = repeatsNames || random.once(6) ? joinById(random, tables, repeatsNames) : undefined;
    const table = random.of(tables);
    const source = { alias, columns: columnsOf(query ?? table, alias), ...(query === undefined && { table }) };
    this.sources.push(source);
    return { sql: `${query ? `(${query.sql})` : table.name} ${alias}`, sources: [source], shown: source.columns };
  }

  /** The list can have a name twice. */
  private usingNames(left: RandomJoin, right: RandomJoin): string[] {
    const { random } = this;
    const isMistake = this.makesMistake('using');
    const [first, second] = [left, right].map(({ shown }) => (isMistake ? shown : unambiguous(shown)));
    const candidates = first!.filter((column) => {
      const partners = second!.filter(({ shortName }) => shortName === column.shortName);
      return (isMistake || partners.length > 0) && partners.every((partner) => this.canCompare(column, partner));
    });
    return candidates.length === 0 ? [] : random.list(1, random.once(2) ? 3 : 1, () => random.of(candidates).shortName);
  }

  private condition(left: RandomJoin, right: RandomJoin): string {
    const { random } = this;
    const { alias } = random.of(right.sources);
    // `id` can be ambiguous, and another table can be outside of this join, or come after it.
    if (this.makesMistake('on')) return `${random.of(['', 'a.', 'a.', 'b.', 'c.', 'd.'])}id = ${alias}.id`;
    const names = namesIn(sideBySide(left, right));
    const [first, second] = [left, right].map((side) =>
      namesIn(side).filter(({ name }) => names.some((other) => other.name === name)),
    );
    for (;;) {
      const [a, b] = [random.of(first!), random.of(second!)];
      if (!this.canCompare(a, b) || (a.type.kind !== b.type.kind && !random.once(4))) continue;
      const more = random.once(4) ? ` AND ${alias}.id ${random.of(['<', '>'])} ${random.below(15)}` : '';
      return `${a.name} = ${b.name}${more}`;
    }
  }

  private canCompare(a: RandomColumn, b: RandomColumn): boolean {
    const { mistake, mustNotFail } = this.options;
    return mustNotFail || mistake !== undefined ? isHarmless(a, b) : isAllowed('compare', a, b);
  }

  private makesMistake(place: Mistake): boolean {
    if (this.hasMadeMistake || this.options.mistake !== place || this.random.once(2)) return false;
    this.hasMadeMistake = true;
    return true;
  }
}

function sideBySide(left: RandomJoin, right: RandomJoin): Omit<RandomJoin, 'sql'> {
  return { sources: [...left.sources, ...right.sources], shown: [...left.shown, ...right.shown] };
}
