/** The namespace of a database, which its tables and views share. */
import { SqlError } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import { findTable, findView, isSameName, tableNamed } from '#sql/catalogue/schema';

/** The name of a database as it was created. @throws SqlError 1049 if the database does not exist */
export function databaseNamed({ databases }: Schema, database: string): string {
  const found = databases.find((name) => isSameName(name, database));
  if (found === undefined) throw new SqlError(1049, '42000', `Unknown database '${database}'`);
  return found;
}

export function isTaken(schema: Schema, database: string, name: string): boolean {
  return (findTable(schema, database, name) ?? findView(schema, database, name)) !== undefined;
}

export function alreadyExists(name: string): SqlError {
  return new SqlError(1050, '42S01', `Table '${name}' already exists`);
}

export function wrongKind(database: string, name: string, kind: 'BASE TABLE' | 'VIEW'): SqlError {
  return new SqlError(1347, 'HY000', `'${database}.${name}' is not of type '${kind}'`);
}

/** @throws SqlError 1347 for a view, and 1146 if the name is free */
export function baseTableNamed(schema: Schema, database: string, name: string): Table {
  if (findView(schema, database, name) !== undefined) throw wrongKind(database, name, 'BASE TABLE');
  return tableNamed(schema, database, name);
}

/** The errors that `IF EXISTS` and `IF NOT EXISTS` turn into notes. */
export class Notes {
  readonly errors: SqlError[] = [];

  /** @throws `error`, unless it `isExcused` */
  raise(error: SqlError, isExcused: boolean): void {
    if (!isExcused) throw error;
    this.errors.push(error);
  }
}

export function cannotDrop(kind: 'COLUMN' | 'INDEX' | 'FOREIGN KEY' | 'CONSTRAINT', name: string): SqlError {
  return new SqlError(1091, '42000', `Can't DROP ${kind} \`${name}\`; check that it exists`);
}
