import { isAvoided } from './avoided';
import type { Random } from './random';
import { RandomExpressions } from './random-expressions';
import { type RandomJoin, RandomJoins, namesIn, randomMistake } from './random-join';
import {
  ID,
  type RandomColumn,
  type RandomSchema,
  type RandomStatement,
  type RandomTable,
  hasForeignKey,
} from './random-schema';
import { SIMILAR_TEXTS, anyLiteral, ordinaryLiteral, randomKind } from './random-values';

/** Ids are drawn from a small range, so that rows often collide. */
const IDS = 16;

export function randomWrite(schema: RandomSchema): RandomStatement {
  const joined = schema.random.once(5) ? joinedWrite(schema) : undefined;
  if (joined !== undefined) return joined;
  const table = schema.random.of(schema.tables);
  const write = schema.random.of([insert, insert, insert, insert, insertSelect, update, update, update, remove]);
  return { sql: write(schema, table), kind: 'write', table };
}

/** Gives a new table its first rows. */
export function fill({ random }: RandomSchema, table: RandomTable): RandomStatement {
  const rows = random.list(4, 10, (i) => [i + 1, ...table.columns.map((column) => valueFor(random, column, 4))]);
  return { sql: `INSERT IGNORE INTO ${table.name} ${valuesOf(table.columns, rows)}`, kind: 'write', table };
}

export function randomTransactionStatement({ random }: RandomSchema): RandomStatement {
  const savepoint = random.of(['p', 'q']);
  const sql = random.of([
    ...['BEGIN', 'BEGIN', 'BEGIN', 'COMMIT', 'ROLLBACK', `RELEASE SAVEPOINT ${savepoint}`],
    ...[`SAVEPOINT ${savepoint}`, `ROLLBACK TO ${savepoint}`].flatMap((twice) => [twice, twice]),
  ]);
  return { sql, kind: 'transaction' };
}

/** @param rarity one of so many values is a boundary value, or has another type */
function valueFor(random: Random, { name, type, isNullable }: RandomColumn, rarity: number): string {
  if (random.once(isNullable ? 7 : 40)) return 'NULL';
  // In MariaDB, an ENUM NOT NULL has its first member as a default in INSERT, but has no default in UPDATE.
  if (type.kind !== 'enum' && random.once(30)) return 'DEFAULT';
  if (type.kind === 'text' && !type.sql.includes('ascii') && random.once(3)) return random.of(SIMILAR_TEXTS);
  if (!random.once(rarity)) return ordinaryLiteral(random, type.kind);
  const sql = anyLiteral(random, random.once(2) ? type.kind : randomKind(random));
  return isAvoided('store', { sql: name, type }, { sql }) ? ordinaryLiteral(random, type.kind) : sql;
}

function valuesOf(columns: readonly RandomColumn[], rows: readonly (readonly (string | number)[])[]): string {
  const names = [ID, ...columns].map(({ name }) => name);
  return `(${names.join(', ')}) VALUES ${rows.map((row) => `(${row.join(', ')})`).join(', ')}`;
}

function insert({ random }: RandomSchema, table: RandomTable): string {
  const columns = table.columns.filter(({ isNullable }) => !random.once(isNullable ? 4 : 20));
  const generatesIds = table.hasCounter && random.once(2);
  const rows = random.list(1, 3, () => [
    generatesIds ? random.of(['NULL', '0']) : 1 + random.below(IDS),
    ...columns.map((column) => valueFor(random, column, 5)),
  ]);
  const into = `INTO ${table.name} ${valuesOf(columns, rows)}`;
  // MariaDB does not report a missing value of a column that the update names, although it inserts the row.
  const column = random.of(columns) ?? ID;
  const value = random.once(2) ? `VALUES(${column.name})` : valueFor(random, column, 3);
  const upsert = `${into} ON DUPLICATE KEY UPDATE ${column.name} = ${value}`;
  // MariaDB's IGNORE skips a row that violates a check only if the statement has several rows.
  const ignore = rows.length > 1 ? 'IGNORE ' : '';
  return random.of([`INSERT ${into}`, `INSERT ${ignore}${into}`, `REPLACE ${into}`, `INSERT ${upsert}`]);
}

/** A column whose values are stored into `target`. */
function sourceFor(random: Random, target: RandomColumn, { columns }: RandomTable): string {
  const allowed = [ID, ...columns].filter(
    ({ name, type }) => !isAvoided('store', { sql: target.name, type: target.type }, { sql: name, type }),
  );
  return allowed.length === 0 ? 'NULL' : random.of(allowed).name;
}

function insertSelect({ random, tables }: RandomSchema, table: RandomTable): string {
  const [source, column] = [random.of(tables), random.of(table.columns)];
  // The plan decides whether the query sees what the cascades of a REPLACE do to its table.
  const verb = random.of(['INSERT', 'INSERT IGNORE', ...(hasForeignKey(source) ? [] : ['REPLACE'])]);
  return (
    `${verb} INTO ${table.name} (id, ${column.name}) ` +
    `SELECT id + ${random.below(IDS)}, ${sourceFor(random, column, source)} FROM ${source.name} ORDER BY id LIMIT 3`
  );
}

function update(schema: RandomSchema, table: RandomTable): string {
  const { random } = schema;
  const columns = table.columns.filter(() => random.once(5)).slice(0, 2);
  const assignments = columns.map((column) => {
    const isNumber = column.type.kind === 'integer' || column.type.kind === 'decimal';
    const computed = isNumber && random.once(2) ? `${column.name} + 1` : sourceFor(random, column, table);
    return `${column.name} = ${random.once(3) ? computed : valueFor(random, column, 2)}`;
  });
  if (assignments.length === 0) assignments.push(`id = id + ${random.below(4)}`);
  return `UPDATE ${table.name} SET ${assignments.join(', ')} ${rowsOf(schema, table)}`;
}

function remove(schema: RandomSchema, table: RandomTable): string {
  return `DELETE FROM ${table.name} ${rowsOf(schema, table)}`;
}

/**
 * The rows are ordered, because the order decides which of them violates a constraint. The condition cannot fail,
 * because the plan decides for which rows it is computed.
 */
function rowsOf({ random, tables }: RandomSchema, table: RandomTable): string {
  const condition = new RandomExpressions(random, [ID, ...table.columns], tables).safeCondition();
  return `WHERE ${condition} ORDER BY id${random.of(['', ' DESC'])}${random.once(2) ? ' LIMIT 2' : ''}`;
}

/** The tables have no foreign keys, because the plan decides whether the join sees the effects of a cascade. */
function joinedWrite({ random, tables }: RandomSchema): RandomStatement | undefined {
  const joined = tables.filter((table) => !hasForeignKey(table));
  if (joined.length === 0) return undefined;
  const mistake = randomMistake(random);
  const join = new RandomJoins(random, joined, { mistake, mustNotFail: true }).list(2 + random.below(2));
  const stored = join.sources.filter(({ table }) => table !== undefined);
  if (stored.length === 0) return undefined;
  const condition = mistake === 'clause' ? 'id > 2' : new RandomExpressions(random, namesIn(join), []).safeCondition();
  const where = `WHERE ${condition}`;
  const { alias, table } = random.of(stored);
  // MariaDB counts a row twice if two aliases of its table find it.
  const other = stored.find((source) => source.table !== table && random.once(2));
  const targets = other === undefined ? [alias] : [alias, other.alias];
  const assignments = targets.map((target) => joinedAssignment(random, join, target));
  const update = `UPDATE ${join.sql} SET ${assignments.join(', ')} ${where}`;
  const sql = random.of([
    ...[update, update, update],
    `DELETE ${targets.join(', ')} FROM ${join.sql} ${where}`,
    `DELETE FROM ${targets.join(', ')} USING ${join.sql} ${where}`,
  ]);
  return { sql, kind: 'write', table: table!, joined };
}

/** The value is a constant, because SQL leaves open which of several matching rows would supply it. */
function joinedAssignment(random: Random, join: RandomJoin, target: string): string {
  const column = random.of(join.sources.find(({ alias }) => alias === target)!.columns.slice(1));
  const isShort = join.shown.includes(column) && namesIn(join).some(({ name }) => name === column.shortName);
  return `${isShort ? column.shortName : column.name} = ${ordinaryLiteral(random, column.type.kind)}`;
}
