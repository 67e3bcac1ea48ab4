/**
 * The rows of `information_schema` for one table or view. The values have the form of MySQL 8, because clients take the
 * server for that. A field that is missing is NULL.
 */
import { kindOf } from '#kit/sql/column-type';
import type { Schema, View } from '#kit/sql/schema';
import { type Column, type Table, autoIncrementColumn } from '#kit/sql/table';
import { BYTES_MAX, printColumnType } from '#sql/catalogue/column-type';
import { findTable, isSameName } from '#sql/catalogue/schema';
import type { ResultColumn } from '#sql/planner/planner';
import { collationOf } from '#sql/values/collations';

import { characterLength, columnTypeOf, keyOf, numericPrecision } from './column-info';
import type { VirtualValue } from './virtual-table';
import { currentTimestamp, shownDefault } from './print-definitions';
import type { ServerInfo } from './server-info';
import { foreignKeysOf, keysOf } from './table-keys';

export type Fields = Readonly<Record<string, VirtualValue | undefined>>;

type Named = Pick<Table, 'database' | 'name'>;

export const ENGINE = 'TypeKV';

function place({ database, name }: Named): Fields {
  return { TABLE_CATALOG: 'def', TABLE_SCHEMA: database, TABLE_NAME: name };
}

function constraint(table: Table, name: string): Fields {
  return { ...place(table), CONSTRAINT_CATALOG: 'def', CONSTRAINT_SCHEMA: table.database, CONSTRAINT_NAME: name };
}

export async function nextIdOf(table: Table, serverInfo: ServerInfo): Promise<bigint | null> {
  return autoIncrementColumn(table) === undefined ? null : serverInfo.nextId(table);
}

export async function tableFields(table: Table, serverInfo: ServerInfo): Promise<Fields> {
  return {
    ...place(table),
    TABLE_TYPE: 'BASE TABLE',
    ENGINE,
    VERSION: 10,
    ROW_FORMAT: 'Dynamic',
    AUTO_INCREMENT: await nextIdOf(table, serverInfo),
    TABLE_COLLATION: collationOf(table).name,
    CREATE_OPTIONS: '',
    TABLE_COMMENT: table.comment ?? '',
  };
}

export function viewFields(view: View): Fields {
  return {
    ...place(view),
    TABLE_TYPE: 'VIEW',
    TABLE_COMMENT: 'VIEW',
    VIEW_DEFINITION: view.query,
    CHECK_OPTION: 'NONE',
    IS_UPDATABLE: 'NO',
    DEFINER: 'root@localhost',
    SECURITY_TYPE: 'DEFINER',
    CHARACTER_SET_CLIENT: 'utf8mb4',
    COLLATION_CONNECTION: collationOf(view).mariadbName,
  };
}

export function systemViewFields(view: Named): Fields {
  return { ...place(view), TABLE_TYPE: 'SYSTEM VIEW', VERSION: 10, CREATE_OPTIONS: '', TABLE_COMMENT: '' };
}

export function columnsOfTable(table: Table): readonly Fields[] {
  return table.order.map((id, i) => columnFields(table, table.columns[id]!, i + 1, keyOf(table, id)));
}

export function columnsOfQuery(view: Named, columns: readonly ResultColumn[]): readonly Fields[] {
  return columns.map(({ name, type, isNotNull = false }, i) =>
    columnFields(view, { name, type: columnTypeOf(type), isNullable: !isNotNull, state: 'public' }, i + 1, ''),
  );
}

function columnFields(table: Named, column: Column, position: number, key: string): Fields {
  const { type } = column;
  const kind = kindOf(type);
  const collation = kind === 'text' && type.name !== 'json' ? collationOf(type) : undefined;
  const length = type.name === 'json' ? undefined : characterLength(type);
  const isExact = kind === 'decimal' || type.name.endsWith('int');
  return {
    ...place(table),
    COLUMN_NAME: column.name,
    ORDINAL_POSITION: position,
    COLUMN_DEFAULT: shownDefault(column),
    IS_NULLABLE: column.isNullable ? 'YES' : 'NO',
    DATA_TYPE: type.name,
    CHARACTER_MAXIMUM_LENGTH: length,
    CHARACTER_OCTET_LENGTH:
      length && (BYTES_MAX[type.name] ?? length * (collation?.characterSet.bytesPerCharacterMax ?? 1)),
    NUMERIC_PRECISION: numericPrecision(type),
    NUMERIC_SCALE: isExact ? (type.scale ?? 0) : kind === 'double' ? type.scale : null,
    DATETIME_PRECISION: kind === 'datetime' || kind === 'time' ? (type.scale ?? 0) : null,
    CHARACTER_SET_NAME: collation?.characterSet.name,
    COLLATION_NAME: collation?.name,
    COLUMN_TYPE: printColumnType(type),
    COLUMN_KEY: key,
    EXTRA: extraOf(column),
    PRIVILEGES: 'select,insert,update,references',
    COLUMN_COMMENT: column.comment ?? '',
    GENERATION_EXPRESSION: '',
  };
}

/** `DEFAULT_GENERATED` tells a tool that the default is an expression, and not a text. */
function extraOf(column: Column): string {
  if (column.isAutoIncrement) return 'auto_increment';
  const onUpdate = column.updatesToNow ? `on update ${currentTimestamp(column)}` : '';
  return column.defaultsToNow ? `DEFAULT_GENERATED ${onUpdate}`.trim() : onUpdate;
}

/** One row for each column of each key. */
export function statisticsOf(table: Table): readonly Fields[] {
  return keysOf(table).flatMap((key) =>
    key.columns.map((id, i) => ({
      ...place(table),
      NON_UNIQUE: key.isUnique ? 0 : 1,
      INDEX_SCHEMA: table.database,
      INDEX_NAME: key.name,
      SEQ_IN_INDEX: i + 1,
      COLUMN_NAME: table.columns[id]!.name,
      COLLATION: 'A',
      SUB_PART: key.prefixLengths?.[i] || null,
      NULLABLE: table.columns[id]!.isNullable ? 'YES' : '',
      INDEX_TYPE: 'BTREE',
      COMMENT: '',
      INDEX_COMMENT: key.comment ?? '',
      IS_VISIBLE: 'YES',
    })),
  );
}

export function keyColumnsOf(table: Table): readonly Fields[] {
  const usage = (name: string, id: number, i: number): Fields => ({
    ...constraint(table, name),
    COLUMN_NAME: table.columns[id]!.name,
    ORDINAL_POSITION: i + 1,
  });
  const unique = keysOf(table).filter(({ isUnique }) => isUnique);
  return [
    ...unique.flatMap(({ name, columns }) => columns.map((id, i) => usage(name, id, i))),
    ...foreignKeysOf(table).flatMap(({ name, columns, parent }) =>
      columns.map((id, i) => ({
        ...usage(name, id, i),
        POSITION_IN_UNIQUE_CONSTRAINT: i + 1,
        REFERENCED_TABLE_SCHEMA: parent.database,
        REFERENCED_TABLE_NAME: parent.name,
        REFERENCED_COLUMN_NAME: parent.columns[i],
      })),
    ),
  ];
}

export function constraintsOf(table: Table): readonly Fields[] {
  const typed = (name: string, type: string): Fields => ({
    ...constraint(table, name),
    CONSTRAINT_TYPE: type,
    ENFORCED: 'YES',
  });
  const unique = keysOf(table).filter(({ isUnique }) => isUnique);
  return [
    ...unique.map(({ name, isPrimary }) => typed(name, isPrimary ? 'PRIMARY KEY' : 'UNIQUE')),
    ...(table.checks ?? []).map(({ name }) => typed(name, 'CHECK')),
    ...foreignKeysOf(table).map(({ name }) => typed(name, 'FOREIGN KEY')),
  ];
}

export function checksOf(table: Table): readonly Fields[] {
  return (table.checks ?? []).map(({ name, condition, column }) => ({
    ...constraint(table, name),
    LEVEL: column === undefined ? 'Table' : 'Column',
    CHECK_CLAUSE: condition,
  }));
}

export function referencesOf(table: Table, schema: Schema): readonly Fields[] {
  return foreignKeysOf(table).map(({ name, parent, onDelete, onUpdate }) => {
    const found = findTable(schema, parent.database, parent.name);
    const begins = (ids: readonly number[]): boolean =>
      parent.columns.every((column, i) => i < ids.length && isSameName(found!.columns[ids[i]!]!.name, column));
    return {
      ...constraint(table, name),
      UNIQUE_CONSTRAINT_CATALOG: 'def',
      UNIQUE_CONSTRAINT_SCHEMA: parent.database,
      UNIQUE_CONSTRAINT_NAME: found && keysOf(found).find(({ columns }) => begins(columns))?.name,
      MATCH_OPTION: 'NONE',
      UPDATE_RULE: onUpdate.toUpperCase(),
      DELETE_RULE: onDelete.toUpperCase(),
      REFERENCED_TABLE_NAME: parent.name,
    };
  });
}
