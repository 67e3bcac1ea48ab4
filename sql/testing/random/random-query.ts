import { isAvoided } from './avoided';
import type { Random } from './random';
import { RandomExpressions } from './random-expressions';
import { ID, type RandomColumn, type RandomSchema, type RandomStatement, type RandomTable } from './random-schema';
import { COMPARED_KINDS, type Kind } from './random-values';

/** A random `SELECT`. A query with a `LIMIT` also has a total order, so that only one answer is correct. */
export function randomQuery(schema: RandomSchema): RandomStatement {
  const sql = schema.random.once(12) ? union(schema) : select(schema);
  return { sql, kind: 'query', isOrdered: sql.includes('ORDER BY') };
}

export function columnsOf({ columns }: RandomTable, alias: string): RandomColumn[] {
  return [ID, ...columns].map((column) => ({ ...column, name: `${alias}.${column.name}` }));
}

/** Draws a column of each list, such that the pair is not avoided. */
function pairOf(random: Random, use: 'compare' | 'union', ...lists: (readonly RandomColumn[])[]): string[] {
  for (;;) {
    const [a, b] = lists.map((list) => random.of(list)).map(({ name, type }) => ({ sql: name, type }));
    if ((a!.type.kind === b!.type.kind || random.once(4)) && !isAvoided(use, a!, b!)) return [a!.sql, b!.sql];
  }
}

function union({ random, tables }: RandomSchema): string {
  const [first, second] = [random.of(tables), random.of(tables)];
  const [a, b] = pairOf(random, 'union', columnsOf(first, 'a'), columnsOf(second, 'b'));
  // SQL leaves open which of several equal texts a UNION keeps. With the ids, only the two sides can be equal.
  const all = random.of(['', 'ALL ']);
  return `SELECT a.id, ${a} AS o1 FROM ${first.name} a UNION ${all}SELECT b.id, ${b} FROM ${second.name} b`;
}

function select({ random, tables, views }: RandomSchema): string {
  const sources = random.list(1, random.once(3) ? 3 : 1, (i) => ({
    table: random.of([...tables, ...views]),
    alias: 'abc'[i]!,
  }));
  const columns = sources.map(({ table, alias }) => columnsOf(table, alias));
  const expressions = new RandomExpressions(random, columns.flat(), tables);
  const joins = sources.map(({ table, alias }, i) => {
    if (i === 0) return `${table.name} ${alias}`;
    const on = pairOf(random, 'compare', columns.slice(0, i).flat(), columns[i]!).join(' = ');
    const more = random.once(4) ? ` AND ${alias}.id ${random.of(['<', '>'])} ${random.below(15)}` : '';
    return `${random.of(['JOIN', 'JOIN', 'LEFT JOIN', 'RIGHT JOIN'])} ${table.name} ${alias} ON ${on}${more}`;
  });
  const condition = random.once(2) ? expressions.mixedCondition() : expressions.condition(1);
  const from = `FROM ${joins.join(' ')}${random.once(3) ? '' : ` WHERE ${condition}`}`;
  const ids = sources.map(({ alias }) => `${alias}.id`);
  return random.once(4) ? grouped(random, expressions, from) : plain(random, expressions, ids, from);
}

function plain(random: Random, expressions: RandomExpressions, ids: readonly string[], from: string): string {
  const output = random.once(6) ? '*' : random.list(1, 2, (i) => `${expressions.value()} AS o${i}`).join(', ');
  if (random.once(2)) return `SELECT ${output} ${from}`;
  const direction = random.of(['', ' DESC']);
  // Often sort all columns in the same direction, because only then can an index deliver the order.
  const idDirection = random.of(['', direction]);
  const keys = [
    ...random.list(0, 1, () => expressions.column(COMPARED_KINDS)!.sql + direction),
    ...ids.map((id) => id + idDirection),
  ];
  const limit = random.once(2) ? ` LIMIT ${random.below(10)}${random.once(3) ? ` OFFSET ${random.below(5)}` : ''}` : '';
  return `SELECT ${output} ${from} ORDER BY ${keys.join(', ')}${limit}`;
}

/**
 * SQL leaves open which of several equal texts stands for a group, or is the minimum. So texts are not
 * selected. Nor is a BIT or a YEAR, whose form in MariaDB depends on the plan.
 */
const SELECTED_KINDS: readonly Kind[] = COMPARED_KINDS.filter((kind) => !['text', 'bit', 'year'].includes(kind));

/** MariaDB finds the minimum of an ENUM or a SET by its text, but by its number if it uses an index. */
const EXTREME_KINDS = SELECTED_KINDS.filter((kind) => kind !== 'enum' && kind !== 'set');

function grouped(random: Random, expressions: RandomExpressions, from: string): string {
  if (random.once(6)) return `SELECT DISTINCT ${expressions.column(SELECTED_KINDS)!.sql} AS o0 ${from}`;
  const keys = random.list(0, 2, () => expressions.column(COMPARED_KINDS)!);
  const aggregates = random.list(1, 2, () =>
    random.of<() => string>([
      () => 'COUNT(*)',
      () => `COUNT(${random.of(['', 'DISTINCT '])}${expressions.column(COMPARED_KINDS)!.sql})`,
      () => `${random.of(['MIN', 'MAX'])}(${expressions.column(EXTREME_KINDS)!.sql})`,
      // The sum of doubles depends on the order of the rows.
      () =>
        `${random.of(['SUM', 'AVG'])}(${random.of(['', 'DISTINCT '])}${expressions.simple(['integer', 'decimal'])})`,
    ])(),
  );
  const shown = keys.filter(({ type }) => SELECTED_KINDS.includes(type!.kind)).map(({ sql }) => sql);
  const output = [...shown, ...aggregates].map((sql, i) => `${sql} AS o${i}`).join(', ');
  // If MariaDB reads MIN or MAX from an index, it rounds the constants of WHERE: 1.5 then equals 2.
  if (keys.length === 0) return `SELECT ${output} ${/MIN|MAX/.test(output) ? from.split(' WHERE ')[0] : from}`;
  const having = random.once(3) ? ` HAVING COUNT(*) ${random.of(['>', '<', '='])} ${random.below(4)}` : '';
  return `SELECT ${output} ${from} GROUP BY ${keys.map(({ sql }) => sql).join(', ')}${having}`;
}
