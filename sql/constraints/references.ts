/** Resolves the foreign keys of a schema, in both directions, and describes their violations. */
import { type SqlError, sqlError } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';
import { type ForeignKey, type Index, type Table, findColumn } from '#kit/sql/table';
import { findTable, isSameName } from '#sql/catalogue/schema';
import { inCheckOrder } from '#sql/rows/row-writer';

/** Columns of a table, by their ids. */
export interface TableColumns {
  readonly table: Table;
  readonly columns: readonly number[];
}

/** A foreign key with its tables. */
export interface Reference {
  readonly key: ForeignKey;
  readonly child: TableColumns;
  /** Missing if the parent does not exist, which is possible after statements with `foreign_key_checks = 0`. */
  readonly parent: TableColumns | undefined;
}

export interface References {
  /** The table's own foreign keys. */
  readonly toParents: readonly Reference[];
  /** The foreign keys that name the table. As in InnoDB, they are sorted by the referenced index, then by name. */
  readonly fromChildren: readonly Reference[];
}

const known = new WeakMap<Schema, Map<Table, References>>();

export function referencesOf(schema: Schema, table: Table): References {
  let ofSchema = known.get(schema);
  if (ofSchema === undefined) known.set(schema, (ofSchema = new Map()));
  let found = ofSchema.get(table);
  if (found === undefined) ofSchema.set(table, (found = findReferences(schema, table)));
  return found;
}

function findReferences(schema: Schema, table: Table): References {
  const toParents = (table.foreignKeys ?? []).map((key) => resolveForeignKey(schema, table, key));

  const fromChildren: Reference[] = [];
  for (const child of schema.tables)
    for (const key of child.foreignKeys ?? []) {
      if (!isParent(table, key)) continue;
      const reference = resolveForeignKey(schema, child, key);
      if (reference.parent !== undefined) fromChildren.push(reference);
    }
  return { toParents, fromChildren: sortByIndexAndName(fromChildren, table) };
}

/** @param references foreign keys whose parent is `table` */
function sortByIndexAndName(references: readonly Reference[], table: Table): readonly Reference[] {
  const indexes = [table.primaryKey, ...inCheckOrder(table, table.indexes).map(wholeColumns)];
  // A foreign key uses the first index that begins with the referenced columns.
  const indexPosition = ({ parent }: Reference): number =>
    indexes.findIndex((ids) => parent!.columns.every((id, i) => ids[i] === id));
  const fullName = ({ child, key }: Reference): string => `${child.table.database}/${key.name}`;
  return references.toSorted((left, right) => {
    const byIndex = indexPosition(left) - indexPosition(right);
    if (byIndex !== 0) return byIndex;
    return fullName(left) < fullName(right) ? -1 : 1;
  });
}

/** The columns of an index. A prefix cannot serve a foreign key, so it is `undefined`. */
function wholeColumns({ columns, prefixLengths }: Index): readonly (number | undefined)[] {
  return columns.map((id, i) => (prefixLengths?.[i] ? undefined : id));
}

function isParent({ database, name }: Table, { parent }: ForeignKey): boolean {
  return isSameName(parent.name, name) && isSameName(parent.database, database);
}

export function resolveForeignKey(schema: Schema, child: Table, key: ForeignKey): Reference {
  const table = isParent(child, key) ? child : findTable(schema, key.parent.database, key.parent.name);
  const columns = key.parent.columns.flatMap((name) => (table && findColumn(table, name)) ?? []);
  const parent = table !== undefined && columns.length === key.columns.length ? { table, columns } : undefined;
  return { key, child: { table: child, columns: key.columns }, parent };
}

export function missingParent(reference: Reference): SqlError {
  const key = describeForeignKey(reference);
  return sqlError(
    'ER_NO_REFERENCED_ROW_2',
    `Cannot add or update a child row: a foreign key constraint fails (${key})`,
  );
}

export function isReferenced(reference: Reference): SqlError {
  const key = describeForeignKey(reference);
  return sqlError(
    'ER_ROW_IS_REFERENCED_2',
    `Cannot delete or update a parent row: a foreign key constraint fails (${key})`,
  );
}

/** Describes a foreign key as MariaDB's messages do. Some libraries parse this text. */
export function describeForeignKey({ key, child: { table, columns } }: Reference): string {
  const { database, name, columns: parentColumns } = key.parent;
  const list = (names: readonly string[]): string => `(${names.map(quoted).join(', ')})`;
  const action = (event: string, taken: string): string[] =>
    taken === 'restrict' ? [] : [`ON ${event} ${taken.toUpperCase()}`];
  return [
    `${quoted(table.database)}.${quoted(table.name)}, CONSTRAINT ${quoted(key.name)}`,
    `FOREIGN KEY ${list(columns.map((id) => table.columns[id]!.name))}`,
    `REFERENCES ${isSameName(database, table.database) ? '' : `${quoted(database)}.`}${quoted(name)}`,
    list(parentColumns),
    ...action('DELETE', key.onDelete),
    ...action('UPDATE', key.onUpdate),
  ].join(' ');
}

export function quoted(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}
