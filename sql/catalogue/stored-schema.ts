/**
 * Converts between a schema and the form in which a cluster or an export stores it.
 *
 * A stored schema has a **feature level**, which a server must know to write the tables correctly. The level is a mark
 * in front of the row format, because every server refuses tables with a row format that it does not know. Schemas of
 * levels 1 (no mark) and 2 only lack optional fields, so they are valid schemas of level 3.
 */
import type { Schema } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';

/** The level of a schema that is stored as one value. */
export const FEATURE_LEVEL = 3;

/** The level of [a schema in parts](schema-parts.ts). Version 0.12.0 cannot read it. */
export const PARTS_LEVEL = 4;

export function markOf(level: number): string {
  return `features ${level};`;
}

const MARK = /^features (\d+);/;

export interface StoredSchema extends Schema {
  /** Versions 0.4.0 to 0.10.0 can have left this field in a schema. It says nothing about the data. */
  readonly probe?: unknown;
}

/** A server checks the row format only if there is a table. This one stands in if there is none. */
const PLACEHOLDER: Table = {
  id: 0,
  database: '',
  name: '',
  version: 0,
  columns: [],
  order: [],
  primaryKey: [],
  indexes: [],
  nextIndexId: 1,
};

/** A schema of a later level keeps its own mark. */
export function toStoredSchema(schema: Schema): StoredSchema {
  const { tables, rowFormat = '' } = schema;
  if (MARK.test(rowFormat)) return schema;
  return {
    ...schema,
    tables: tables.length > 0 ? tables : [PLACEHOLDER],
    rowFormat: markOf(FEATURE_LEVEL) + rowFormat,
  };
}

/** Reads a whole schema of any release. One of a later level stays as it is: see `isOfLaterLevel`. */
export function fromStoredSchema(stored: StoredSchema): Schema {
  const { probe: _, rowFormat = '', ...schema } = stored;
  const [mark, level] = MARK.exec(rowFormat) ?? [];
  if (Number(level) > FEATURE_LEVEL) return stored;
  if (mark === undefined) return rowFormat === '' ? schema : { ...schema, rowFormat };
  return {
    ...schema,
    tables: schema.tables.filter(({ id }) => id !== PLACEHOLDER.id),
    ...(rowFormat !== mark && { rowFormat: rowFormat.slice(mark.length) }),
  };
}

/** Whether a schema still has a mark after `fromStoredSchema`, because a later version of TypeKV has stored it. */
export function isOfLaterLevel({ rowFormat = '' }: Schema): boolean {
  return MARK.test(rowFormat);
}
