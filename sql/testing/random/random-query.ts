import type { Random } from './random';
import { RandomExpressions } from './random-expressions';
import { type RandomJoin, RandomJoins, columnsOf, namesIn, pairOf, randomMistake } from './random-join';
import type { RandomSchema, RandomStatement } from './random-schema';
import { COMPARED_KINDS, type Kind } from './random-values';

/** A random `SELECT`. A query with a `LIMIT` also has a total order, so that only one answer is correct. */
export function randomQuery(schema: RandomSchema): RandomStatement {
  const sql = schema.random.once(12) ? union(schema) : select(schema);
  return { sql, kind: 'query', isOrdered: sql.includes('ORDER BY') };
}

function union({ random, tables }: RandomSchema): string {
  const [first, second] = [random.of(tables), random.of(tables)];
  const [a, b] = pairOf(random, 'union', columnsOf(first, 'a'), columnsOf(second, 'b'));
  // SQL leaves open which of several equal texts a UNION keeps. With the ids, only the two sides can be equal.
  const all = random.of(['', 'ALL ']);
  return `SELECT a.id, ${a} AS o1 FROM ${first.name} a UNION ${all}SELECT b.id, ${b} FROM ${second.name} b`;
}

function select({ random, tables, views }: RandomSchema): string {
  const count = random.of([1, 1, 1, 1, 2, 2, 2, 3, 3, 4]);
  const mistake = count === 1 ? undefined : randomMistake(random);
  // A view can have become invalid, which would be a second error.
  const sources = mistake === undefined ? [...tables, ...views] : tables;
  const join = new RandomJoins(random, sources, { mistake, mustNotFail: false }).list(count);
  if (mistake === 'clause') return withAnyName(random, join);
  if (mistake !== undefined) return `SELECT ${stars(random, join)} FROM ${join.sql}`;
  const expressions = new RandomExpressions(random, namesIn(join), tables);
  const condition = random.once(2) ? expressions.mixedCondition() : expressions.condition(1);
  const from = `FROM ${join.sql}${random.once(count === 1 ? 3 : 2) ? '' : ` WHERE ${condition}`}`;
  return random.once(4) ? grouped(random, expressions, from) : plain(random, expressions, join, from);
}

function stars(random: Random, { sources }: RandomJoin): string {
  const ofTable = `${random.of(sources).alias}.*`;
  return random.of(['*', '*', '*', ofTable, `*, ${ofTable}`]);
}

/** Uses a name without its table in one clause. The name can be ambiguous, or mean a column of the select list. */
function withAnyName(random: Random, join: RandomJoin): string {
  const { name, shortName } = random.of(join.shown.filter(({ type }) => type.kind === 'integer'));
  const from = `FROM ${join.sql}`;
  const namesake = random.of(namesIn(join).filter((column) => column.name.endsWith(`.${shortName}`)));
  const column = namesake.type.kind === 'integer' ? namesake.name : name;
  const output = random.of([stars(random, join), column, `${column} AS p`, 'a.id']);
  // In MariaDB, the select list decides an ambiguous name of GROUP BY, unless it first finds it twice inside a USING.
  const isDecided = !from.includes('USING') || namesIn(join).some((other) => other.name === shortName);
  return random.of([
    `SELECT ${shortName} ${from}`,
    `SELECT ${output} ${from} WHERE ${shortName} > 1`,
    `SELECT ${output} ${from} WHERE EXISTS (SELECT 1 FROM (SELECT 2 AS two) s WHERE two < ${shortName})`,
    `SELECT ${output} ${from} HAVING ${random.of([shortName, name])} > 1`,
    `SELECT COUNT(*) AS o0 ${from} GROUP BY ${column} HAVING ${random.of([shortName, name])} > 1`,
    `SELECT ${output} ${from} ORDER BY ${shortName}${random.of(['', ' + 1'])}, ${idsOf(join).join(', ')}`,
    `SELECT COUNT(*) AS o0 ${from} GROUP BY ${shortName}`,
    `SELECT ${name}, COUNT(*) AS o0 ${from} GROUP BY ${isDecided ? `${shortName}, ` : ''}${name}`,
  ]);
}

function idsOf({ sources }: RandomJoin): string[] {
  return sources.map(({ alias }) => `${alias}.id`);
}

function plain(random: Random, expressions: RandomExpressions, join: RandomJoin, from: string): string {
  const ids = idsOf(join);
  const output = random.once(ids.length === 1 ? 6 : 2)
    ? stars(random, join)
    : random.list(1, 2, (i) => `${expressions.value()} AS o${i}`).join(', ');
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
