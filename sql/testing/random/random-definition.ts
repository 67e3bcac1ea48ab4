import { isAvoided } from './avoided';
import { RandomExpressions } from './random-expressions';
import { joinById } from './random-join';
import {
  ID,
  type RandomColumn,
  type RandomSchema,
  type RandomStatement,
  type RandomTable,
  hasForeignKey,
} from './random-schema';
import { COLLATIONS, type RandomType, anyLiteral, ordinaryLiteral, randomType } from './random-values';

/** A part of `CREATE TABLE` or `ALTER TABLE`. */
interface Clause {
  readonly sql: string;
  readonly apply?: () => void;
}

type Change = (schema: RandomSchema, table: RandomTable) => Clause;

export function createTable(schema: RandomSchema): RandomStatement {
  const { random } = schema;
  const columns = [...sharedColumns(schema), ...random.list(2, 4, () => newColumn(schema))];
  if (random.once(2)) columns.reverse();
  const table: RandomTable = {
    name: schema.newName('t'),
    columns,
    hasCounter: random.once(3),
    indexes: [],
    constraints: [],
  };
  const parts = [
    ...random.list(0, 3, () => index(schema, table)),
    ...(random.once(4) ? [check(schema, table)] : []),
    ...(schema.tables.length > 0 && random.once(2) ? [foreignKey(schema, table)] : []),
  ];
  const definitions = [
    `id INT NOT NULL ${table.hasCounter ? 'AUTO_INCREMENT ' : ''}${random.once(5) ? 'UNIQUE' : 'PRIMARY KEY'}`,
    ...table.columns.map((column) => definitionOf(schema, column)),
    ...parts.map(({ sql }) => sql),
  ];
  const apply = (): void => {
    for (const part of parts) part.apply?.();
    schema.tables.push(table);
  };
  return { sql: `CREATE TABLE ${table.name} (${definitions.join(', ')})`, kind: 'definition', table, apply };
}

export function randomDefinition(schema: RandomSchema): RandomStatement {
  const { random } = schema;
  const table = random.of(schema.tables);
  const statement = random.once(4)
    ? random.of([createView, createView, createJoinView, renameTable, truncate, dropTable])
    : alterTable;
  return { ...statement(schema, table), kind: 'definition', table };
}

function newColumn(schema: RandomSchema, type = randomType(schema.random)): RandomColumn {
  return { name: schema.newName('c'), type, isNullable: !schema.random.once(4) };
}

/** Columns with the names of another table's, for `USING`. Their types can differ. */
function sharedColumns(schema: RandomSchema): RandomColumn[] {
  const { random, tables } = schema;
  if (tables.length === 0) return random.list(1, 2, () => newColumn(schema));
  const shared = random.of(tables).columns.filter(() => random.once(2));
  return shared.map(({ name, type }) => {
    const ownType = random.of([type, type, randomType(random, type.kind), randomType(random)]);
    return { ...newColumn(schema, ownType), name };
  });
}

function definitionOf(schema: RandomSchema, column: RandomColumn): string {
  const { name, type, isNullable } = column;
  const value = schema.random.once(3) ? ` DEFAULT ${defaultOf(schema, column)}` : '';
  return `${name} ${type.sql} ${isNullable ? 'NULL' : 'NOT NULL'}${value}`;
}

function defaultOf({ random }: RandomSchema, { name, type }: RandomColumn): string {
  const sql = random.once(8) ? anyLiteral(random, type.kind) : ordinaryLiteral(random, type.kind);
  return isAvoided('default', { sql: name, type }, { sql }) ? ordinaryLiteral(random, type.kind) : sql;
}

function isLong({ sql }: RandomType): boolean {
  return /TEXT|BLOB|JSON/.test(sql);
}

function index(schema: RandomSchema, table: RandomTable): Clause {
  const { random } = schema;
  const name = schema.newName('i');
  const columns = new Set(
    random.list(1, 2, () => random.of(table.columns.filter(({ type }) => type.kind !== 'json').concat(ID))),
  );
  for (const column of columns) column.isInKey = true;
  const parts = [...columns].map(({ name: column, type }) => {
    const hasPrefix = isLong(type) || ((type.kind === 'text' || type.kind === 'binary') && random.once(4));
    return `${column}${hasPrefix ? `(${1 + random.below(3)})` : ''}`;
  });
  const sql = `${random.once(5) ? 'UNIQUE ' : ''}KEY ${name} (${parts.join(', ')})`;
  return { sql, apply: () => table.indexes.push(name) };
}

function check(schema: RandomSchema, table: RandomTable): Clause {
  const name = schema.newName('k');
  const condition = new RandomExpressions(schema.random, [ID, ...table.columns], []).safeCondition();
  const alternative = table.hasCounter ? `${schema.random.of(table.columns).name} IS NOT NULL` : 'id < 9';
  const words = `${alternative} ${condition}`.split(/\W/);
  for (const column of table.columns) column.isInCheck ||= words.includes(column.name);
  return {
    sql: `CONSTRAINT ${name} CHECK (${alternative} OR ${condition})`,
    apply: () => table.constraints.push(`CONSTRAINT ${name}`),
  };
}

/** The foreign key of a new table gets a new column. */
function foreignKey(schema: RandomSchema, table: RandomTable): Clause {
  const { random, tables } = schema;
  if (!tables.includes(table)) table.columns.push({ ...newColumn(schema, ID.type), isNullable: true });
  const name = schema.newName('f');
  const child = table.columns.findLast(({ type }) => type.sql === 'INT') ?? ID;
  child.isInKey = true;
  const parent = random.of(child === ID ? tables.filter((other) => other !== table) : [...tables, table]);
  const actions = ['DELETE', 'UPDATE'].map(
    (event) => `ON ${event} ${random.of(['CASCADE', 'CASCADE', 'SET NULL', 'RESTRICT', 'NO ACTION'])}`,
  );
  return {
    sql: `CONSTRAINT ${name} FOREIGN KEY (${child.name}) REFERENCES ${parent.name} (id) ${actions.join(' ')}`,
    apply: () => table.constraints.push(`FOREIGN KEY ${name}`),
  };
}

function added(part: Change): Change {
  return (schema, table) => {
    const clause = part(schema, table);
    return { ...clause, sql: `ADD ${clause.sql}` };
  };
}

function positionIn({ random }: RandomSchema): string {
  return random.of(['', '', ' FIRST', ' AFTER id']);
}

function addColumn(schema: RandomSchema, table: RandomTable): Clause {
  const column = newColumn(schema);
  if (column.type.kind === 'json' && !column.isNullable) return addColumn(schema, table);
  return { sql: `ADD ${definitionOf(schema, column)}${positionIn(schema)}`, apply: () => table.columns.push(column) };
}

function dropColumn(schema: RandomSchema, table: RandomTable): Clause {
  if (table.columns.length < 3) return addColumn(schema, table);
  const column = schema.random.of(table.columns);
  return { sql: `DROP COLUMN ${column.name}`, apply: () => remove(table.columns, column) };
}

function changeColumn(schema: RandomSchema, table: RandomTable): Clause {
  const { random } = schema;
  const old = random.of(table.columns);
  const type = random.of([old.type, randomType(random, old.type.kind), randomType(random)]);
  if (isAvoided('alter', { sql: old.name, type }, { sql: old.name, type: old.type }))
    return changeColumn(schema, table);
  // MariaDB stores the check `c = '100'` of a BIGINT as `c = 100`, which means something else for a text.
  if (old.isInCheck && old.type.sql.startsWith('BIGINT') && type.kind !== 'integer') return addColumn(schema, table);
  // Stated: a key on a TEXT or a BLOB needs a prefix, as in MySQL. MariaDB adds one.
  if (old.isInKey && isLong(type) && !isLong(old.type)) return changeColumn(schema, table);
  // MariaDB cannot rename a column of a foreign key while its algorithm copies the table.
  const keepsName = !random.once(3) || (old.isInKey && hasForeignKey(table)) || !canRename(old);
  const column = { ...old, ...newColumn(schema, type), ...(keepsName && { name: old.name }) };
  // Stated: a column with a NULL cannot become NOT NULL. In a TIMESTAMP, MariaDB stores the current time instead.
  if (type.sql.startsWith('TIMESTAMP') && old.isNullable && !column.isNullable) return changeColumn(schema, table);
  const start = column.name === old.name ? 'MODIFY' : `CHANGE ${old.name}`;
  const apply = (): unknown => table.columns.splice(table.columns.indexOf(old), 1, column);
  return { sql: `${start} ${definitionOf(schema, column)}${positionIn(schema)}`, apply };
}

/** Depending on the queries before it, MariaDB fails with error 1054 when it renames a column of a check. */
function canRename({ isInCheck }: RandomColumn): boolean {
  return isInCheck !== true;
}

function renameColumn(schema: RandomSchema, table: RandomTable): Clause {
  const { columns } = table;
  const old = schema.random.of(columns);
  if (!canRename(old)) return addColumn(schema, table);
  const name = schema.newName('c');
  return {
    sql: `RENAME COLUMN ${old.name} TO ${name}`,
    apply: () => columns.splice(columns.indexOf(old), 1, { ...old, name }),
  };
}

function changeDefault(schema: RandomSchema, table: RandomTable): Clause {
  const column = schema.random.of(table.columns);
  const change = schema.random.once(3) ? 'DROP DEFAULT' : `SET DEFAULT ${defaultOf(schema, column)}`;
  return { sql: `ALTER COLUMN ${column.name} ${change}` };
}

function changeIndex(schema: RandomSchema, { indexes }: RandomTable): Clause {
  const [old, name] = [schema.random.of(indexes) ?? 'missing', schema.newName('i')];
  if (schema.random.once(2)) return { sql: `DROP INDEX ${old}`, apply: () => remove(indexes, old) };
  return { sql: `RENAME INDEX ${old} TO ${name}`, apply: () => indexes.splice(indexes.indexOf(old), 1, name) };
}

function dropConstraint({ random }: RandomSchema, { constraints }: RandomTable): Clause {
  const constraint = random.of(constraints) ?? 'CONSTRAINT missing';
  return { sql: `DROP ${constraint}`, apply: () => remove(constraints, constraint) };
}

function changePrimaryKey(schema: RandomSchema, table: RandomTable): Clause {
  // Stated: a foreign key keeps its last index. MariaDB lets a new primary key replace it.
  if (table.hasCompositeKey && hasForeignKey(table)) return addColumn(schema, table);
  // Stated: NULL in a TIMESTAMP that becomes NOT NULL is an error. MariaDB stores the present time.
  const allowed = table.columns.filter(({ type }) => !isLong(type) && !type.sql.startsWith('TIMESTAMP'));
  const column = schema.random.of([ID, ...allowed]);
  column.isInKey = true;
  const key = column === ID ? 'id' : `${column.name}, id`;
  return {
    sql: `DROP PRIMARY KEY, ADD PRIMARY KEY (${key}), ADD UNIQUE ${schema.newName('u')} (id)`,
    apply: () => (table.hasCompositeKey = column !== ID),
  };
}

function changeCollation(schema: RandomSchema, table: RandomTable): Clause {
  // Stated: JSON keeps the default collation. MariaDB converts it like a text.
  if (table.columns.some(({ type }) => type.kind === 'json')) return addColumn(schema, table);
  const collation = schema.random.of(COLLATIONS);
  const converted = (column: RandomColumn): RandomColumn => {
    const { kind, sql } = column.type;
    if (kind !== 'text' && kind !== 'enum' && kind !== 'set') return column;
    return { ...column, type: { kind, sql: sql.replace(/( COLLATE \w+)?$/, ` COLLATE ${collation}`) } };
  };
  return {
    sql: `CONVERT TO CHARACTER SET ${collation.split('_')[0]} COLLATE ${collation}`,
    apply: () => (table.columns = table.columns.map(converted)),
  };
}

const CHANGES: readonly Change[] = [
  ...[addColumn, addColumn, dropColumn, changeColumn, changeColumn, changeColumn, changeColumn, renameColumn],
  ...[changeDefault, changeIndex, dropConstraint, changePrimaryKey, changeCollation],
  ...[index, index, check, foreignKey].map(added),
];

function alterTable(schema: RandomSchema, table: RandomTable): Clause {
  const { random } = schema;
  // The further change cannot fail, because SQL leaves open which of two errors is reported.
  const column = { ...newColumn(schema), isNullable: true };
  const further = { sql: `ADD ${column.name} ${column.type.sql} NULL`, apply: () => table.columns.push(column) };
  const clauses = [...(random.once(4) ? [further] : []), random.of(CHANGES)(schema, table)];
  const apply = (): void => {
    for (const clause of clauses) clause.apply?.();
  };
  return { sql: `ALTER TABLE ${table.name} ${clauses.map(({ sql }) => sql).join(', ')}`, apply };
}

function createView(schema: RandomSchema, table: RandomTable): Clause {
  const { random, views } = schema;
  const old = random.once(2) ? random.of(views) : undefined;
  if (old !== undefined && random.once(2)) return { sql: `DROP VIEW ${old.name}`, apply: () => remove(views, old) };
  const view = { ...table, name: old?.name ?? schema.newName('v'), columns: table.columns.slice(random.below(2)) };
  const names = [ID, ...view.columns].map(({ name }) => name).join(', ');
  const condition = new RandomExpressions(random, [ID, ...table.columns], []).safeCondition();
  return {
    sql: `CREATE OR REPLACE VIEW ${view.name} AS SELECT ${names} FROM ${table.name} WHERE id < 5 OR ${condition}`,
    apply: () => (schema.views = [...views.filter((other) => other !== old), view]),
  };
}

function createJoinView(schema: RandomSchema, table: RandomTable): Clause {
  const { sql, columns } = joinById(schema.random, schema.tables, schema.random.once(5));
  const view = { ...table, name: schema.newName('v'), columns };
  return { sql: `CREATE VIEW ${view.name} AS ${sql}`, apply: () => schema.views.push(view) };
}

function renameTable(schema: RandomSchema, table: RandomTable): Clause {
  const name = schema.newName('t');
  const sql = schema.random.of([`RENAME TABLE ${table.name} TO`, `ALTER TABLE ${table.name} RENAME TO`]);
  return { sql: `${sql} ${name}`, apply: () => (table.name = name) };
}

function truncate(_: RandomSchema, table: RandomTable): Clause {
  return { sql: `TRUNCATE TABLE ${table.name}` };
}

function dropTable({ tables }: RandomSchema, table: RandomTable): Clause {
  return { sql: `DROP TABLE ${table.name}`, apply: () => remove(tables, table) };
}

function remove<Item>(items: Item[], item: Item): void {
  if (items.includes(item)) items.splice(items.indexOf(item), 1);
}
