import { printColumnType, valueTypeOf } from '#sql/catalogue/column-type';
import type { Schema } from '#kit/sql/schema';
import { isSameName } from '#sql/catalogue/schema';
import type { Column, Table } from '#kit/sql/table';
import { COLLATION } from '#sql/parser/parse-type';

import type { KnownTable, Plain } from './known-table';

export const INFORMATION_SCHEMA = 'information_schema';

/**
 * Computes a table of `information_schema`. Only the tables and columns that common clients query exist.
 * @returns `undefined` if there is no such table
 */
export function informationTable(schema: Schema, name: string): KnownTable | undefined {
  return TABLES[name.toLowerCase()]?.(schema);
}

export function informationTableNames(): readonly string[] {
  return Object.keys(TABLES).map((name) => name.toUpperCase());
}

const list = (words: string): readonly string[] => words.trim().split(/\s+/);

const TABLES: Readonly<Record<string, (schema: Schema) => KnownTable>> = {
  schemata: ({ databases }) => ({
    columns: list('CATALOG_NAME SCHEMA_NAME DEFAULT_CHARACTER_SET_NAME DEFAULT_COLLATION_NAME SQL_PATH'),
    rows: [...databases, INFORMATION_SCHEMA].map((name) => ['def', name, 'utf8mb4', COLLATION, null]),
  }),
  tables: ({ tables }) => ({
    columns: list(
      'TABLE_CATALOG TABLE_SCHEMA TABLE_NAME TABLE_TYPE ENGINE TABLE_ROWS AUTO_INCREMENT TABLE_COLLATION TABLE_COMMENT',
    ),
    rows: tables.map(({ database, name, comment = '' }) => [
      'def',
      database,
      name,
      'BASE TABLE',
      'TypeKV',
      null,
      null,
      COLLATION,
      comment,
    ]),
  }),
  columns: ({ tables }) => ({
    columns: list(`
      TABLE_CATALOG TABLE_SCHEMA TABLE_NAME COLUMN_NAME ORDINAL_POSITION COLUMN_DEFAULT IS_NULLABLE DATA_TYPE
      CHARACTER_MAXIMUM_LENGTH NUMERIC_PRECISION NUMERIC_SCALE DATETIME_PRECISION CHARACTER_SET_NAME COLLATION_NAME
      COLUMN_TYPE COLUMN_KEY EXTRA COLUMN_COMMENT GENERATION_EXPRESSION
    `),
    rows: tables.flatMap((table) => table.order.map((id, i) => columnRow(table, id, i + 1))),
  }),
  statistics: ({ tables }) => ({
    columns: list(
      'TABLE_CATALOG TABLE_SCHEMA TABLE_NAME NON_UNIQUE INDEX_SCHEMA INDEX_NAME SEQ_IN_INDEX COLUMN_NAME ' +
        'COLLATION SUB_PART INDEX_TYPE',
    ),
    rows: tables.flatMap((table) =>
      indexRows(table).map(({ name, isUnique, position, column }) =>
        row(
          'def',
          table.database,
          table.name,
          isUnique ? 0 : 1,
          table.database,
          name,
          position,
          column.name,
          'A',
          null,
          'BTREE',
        ),
      ),
    ),
  }),
  key_column_usage: ({ tables }) => ({
    columns: list(`
      CONSTRAINT_CATALOG CONSTRAINT_SCHEMA CONSTRAINT_NAME TABLE_SCHEMA TABLE_NAME COLUMN_NAME ORDINAL_POSITION
      POSITION_IN_UNIQUE_CONSTRAINT REFERENCED_TABLE_SCHEMA REFERENCED_TABLE_NAME REFERENCED_COLUMN_NAME
    `),
    rows: tables.flatMap((table) =>
      indexRows(table)
        .filter(({ isUnique }) => isUnique)
        .map(({ name, position, column }) =>
          row('def', table.database, name, table.database, table.name, column.name, position, null, null, null, null),
        ),
    ),
  }),
  table_constraints: ({ tables }) => ({
    columns: list('CONSTRAINT_CATALOG CONSTRAINT_SCHEMA CONSTRAINT_NAME TABLE_SCHEMA TABLE_NAME CONSTRAINT_TYPE'),
    rows: tables.flatMap((table) =>
      indexRows(table)
        .filter(({ isUnique, position }) => isUnique && position === 1)
        .map(({ name }) => [
          'def',
          table.database,
          name,
          table.database,
          table.name,
          name === 'PRIMARY' ? 'PRIMARY KEY' : 'UNIQUE',
        ]),
    ),
  }),
  referential_constraints: () => ({
    columns: list(
      'CONSTRAINT_CATALOG CONSTRAINT_SCHEMA CONSTRAINT_NAME UNIQUE_CONSTRAINT_NAME UPDATE_RULE DELETE_RULE ' +
        'TABLE_NAME REFERENCED_TABLE_NAME',
    ),
    rows: [],
  }),
  views: () => ({ columns: list('TABLE_CATALOG TABLE_SCHEMA TABLE_NAME VIEW_DEFINITION'), rows: [] }),
  routines: () => ({ columns: list('SPECIFIC_NAME ROUTINE_SCHEMA ROUTINE_NAME ROUTINE_TYPE'), rows: [] }),
  triggers: () => ({
    columns: list(
      'TRIGGER_SCHEMA TRIGGER_NAME EVENT_MANIPULATION EVENT_OBJECT_SCHEMA EVENT_OBJECT_TABLE ACTION_STATEMENT',
    ),
    rows: [],
  }),
};

function row(...values: readonly Plain[]): readonly Plain[] {
  return values;
}

function columnRow(table: Table, id: number, position: number): readonly Plain[] {
  const column = table.columns[id]!;
  const { type, isNullable, comment = '' } = column;
  const { kind, scale } = valueTypeOf(type);
  const isText = kind === 'text';
  const precision = kind === 'integer' ? 19 : kind === 'decimal' ? type.precision! : null;
  return row(
    'def',
    table.database,
    table.name,
    column.name,
    position,
    shownDefault(column),
    isNullable ? 'YES' : 'NO',
    type.name,
    isText || kind === 'binary' ? (type.length ?? null) : null,
    precision,
    precision === null ? null : (scale ?? 0),
    kind === 'datetime' || kind === 'time' ? (scale ?? 0) : null,
    isText ? 'utf8mb4' : null,
    isText ? COLLATION : null,
    printColumnType(type),
    keyOf(table, id),
    extraOf(column),
    comment,
    '',
  );
}

export function shownDefault({ defaultsToNow, default: text = null }: Column): string | null {
  return defaultsToNow ? 'CURRENT_TIMESTAMP' : text;
}

/** `PRI`, `UNI` or `MUL`, as `DESCRIBE` shows them. */
export function keyOf({ primaryKey, indexes }: Table, id: number): string {
  if (primaryKey.includes(id)) return 'PRI';
  const first = indexes.filter(({ columns, state }) => columns[0] === id && state === 'public');
  if (first.length === 0) return '';
  return first.some(({ isUnique, columns }) => isUnique && columns.length === 1) ? 'UNI' : 'MUL';
}

export function extraOf({ isAutoIncrement, updatesToNow }: Column): string {
  return isAutoIncrement ? 'auto_increment' : updatesToNow ? 'on update CURRENT_TIMESTAMP' : '';
}

export interface IndexRow {
  readonly name: string;
  readonly isUnique: boolean;
  readonly position: number;
  readonly column: Column;
}

/** One row for each column of each index, the primary key first. */
export function indexRows({ primaryKey, indexes, columns }: Table): readonly IndexRow[] {
  const primary = { name: 'PRIMARY', isUnique: true, columns: primaryKey };
  const all = [primary, ...indexes.filter(({ state }) => state === 'public')];
  return all.flatMap((index) =>
    index.columns.map((id, i) => ({
      name: index.name,
      isUnique: index.isUnique,
      position: i + 1,
      column: columns[id]!,
    })),
  );
}

export function tablesIn({ tables }: Schema, database: string): readonly Table[] {
  return tables
    .filter((table) => isSameName(table.database, database))
    .sort((left, right) => (left.name < right.name ? -1 : 1));
}
