import type { Random } from './random';
import { type NamedColumn, RandomExpressions } from './random-expressions';
import type { RandomTable } from './random-tables';

/** A random `SELECT`. A query with a `LIMIT` also has a total order, so that only one answer is correct. */
export function randomQuery(random: Random, tables: readonly RandomTable[]): string {
  return random.once(12) ? union(random, tables) : select(random, tables);
}

function union(random: Random, tables: readonly RandomTable[]): string {
  const part = (): string => {
    const { name, columns } = random.of(tables);
    const integers = columns.filter(({ kind }) => kind === 'integer');
    return `SELECT ${random.of(integers).name} AS a, ${random.of(columns).name} AS b FROM ${name}`;
  };
  return `${part()} UNION ${random.of(['', 'ALL '])}${part()}`;
}

function select(random: Random, tables: readonly RandomTable[]): string {
  const sources = random.list(1, random.once(3) ? 3 : 1, (i) => ({ table: random.of(tables), alias: `t${i}` }));
  const columns: NamedColumn[] = sources.flatMap(({ table, alias }) =>
    table.columns.map((column) => ({ ...column, source: alias })),
  );
  const expressions = new RandomExpressions(random, columns, tables);
  const from = sources.map(({ table, alias }, i) => {
    if (i === 0) return `${table.name} ${alias}`;
    const left = `${random.of(sources.slice(0, i)).alias}.${random.of(['id', ...integersOf(table)])}`;
    const known = new Set(
      columns.filter(({ source }) => source !== alias).map(({ source, name }) => `${source}.${name}`),
    );
    const on = known.has(left) ? `${left} = ${alias}.${random.of(integersOf(table))}` : `t0.id = ${alias}.id`;
    const more = random.once(4) ? ` AND ${alias}.id ${random.of(['<', '>'])} ${random.below(15)}` : '';
    return `${random.of(['JOIN', 'JOIN', 'LEFT JOIN', 'RIGHT JOIN'])} ${table.name} ${alias} ON ${on}${more}`;
  });
  const where = random.once(4) ? '' : ` WHERE ${expressions.condition(2)}`;
  return random.once(3)
    ? grouped(random, expressions, from.join(' '), where)
    : plain(random, expressions, sources, from.join(' '), where);
}

function integersOf({ columns }: RandomTable): string[] {
  return columns.filter(({ kind }) => kind === 'integer').map(({ name }) => name);
}

function plain(
  random: Random,
  expressions: RandomExpressions,
  sources: readonly { readonly alias: string }[],
  from: string,
  where: string,
): string {
  const output = random.once(6) ? '*' : random.list(1, 4, (i) => `${expressions.value(2)} AS o${i}`).join(', ');
  const isDistinct = output !== '*' && random.once(6);
  const direction = random.of(['', ' DESC']);
  // Often sort all columns in the same direction, because only then can an index deliver the order.
  const idDirection = random.of(['', direction]);
  const ids = sources.map(({ alias }) => `${alias}.id${idDirection}`).join(', ');
  const order =
    isDistinct || random.once(2)
      ? ''
      : ` ORDER BY ${random.once(2) ? '' : `${expressions.simple(['integer', 'text', 'date'])}${direction}, `}${ids}`;
  const limit =
    order !== '' && random.once(2)
      ? ` LIMIT ${random.below(10)}${random.once(3) ? ` OFFSET ${random.below(5)}` : ''}`
      : '';
  return `SELECT ${isDistinct ? 'DISTINCT ' : ''}${output} FROM ${from}${where}${order}${limit}`;
}

function grouped(random: Random, expressions: RandomExpressions, from: string, where: string): string {
  const keys = random.list(0, 2, () => expressions.column(['integer', 'text', 'date']) ?? 't0.id');
  const aggregates = random.list(1, 3, (i) => {
    // Avoid divisions: MariaDB rounds quotients before it sums them, but only if its plan has a temporary table.
    let argument = expressions.number(1);
    while (argument.includes('/')) argument = expressions.number(1);
    const name = random.of(['COUNT', 'SUM', 'AVG', 'MIN', 'MAX', 'COUNT', 'SUM']);
    return `${random.once(5) ? 'COUNT(*)' : `${name}(${random.once(6) ? 'DISTINCT ' : ''}${argument})`} AS a${i}`;
  });
  const groupBy = keys.length > 0 ? ` GROUP BY ${keys.join(', ')}` : '';
  const having =
    keys.length > 0 && random.once(3) ? ` HAVING COUNT(*) ${random.of(['>', '<', '='])} ${random.below(4)}` : '';
  return (
    `SELECT ${[...keys.map((key, i) => `${key} AS k${i}`), ...aggregates].join(', ')} FROM ` +
    `${from}${where}${groupBy}${having}`
  );
}
