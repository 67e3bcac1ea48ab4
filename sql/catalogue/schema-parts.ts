/**
 * The stored form of a large schema. Its long lists are cut into **parts**, and each part has its own key. The **head**
 * has the other fields, and the version in which each part was written. So a change writes only the head and the parts
 * that differ, and a node reads only those again.
 */
import { bytesOf, concatBytes, textOf } from '#kit/bytes';
import type { Schema } from '#kit/sql/schema';

import { FIRST_SCHEMA, SCHEMA_KEY } from './schema';
import { PARTS_LEVEL, type StoredSchema, fromStoredSchema, markOf } from './stored-schema';

const LISTS = ['tables', 'views', 'lastWriteLocks'] as const;
const PART_ITEMS_MAX = 16;
const MARK = markOf(PARTS_LEVEL);

/** It has no `tables`, so that a program which does not know this form fails, instead of seeing an empty schema. */
export interface SchemaHead extends Omit<Schema, (typeof LISTS)[number]> {
  readonly rowFormat: string;
  /** The version of each part, by its name, such as `tables/0`. */
  readonly parts: Readonly<Record<string, number>>;
}

export interface SchemaPart {
  /** The version of the schema that has written the part. */
  readonly version: number;
  readonly items: readonly unknown[];
}

/** It begins with the key of the head, so an export of any release has the parts, right after the head. */
export function partKey(name: string): Uint8Array {
  return concatBytes(SCHEMA_KEY, bytesOf(`/${name}`));
}

/** Decodes the value of `SCHEMA_KEY`. */
export function decodeWholeOrHead(bytes: Uint8Array | undefined): Schema | SchemaHead {
  if (bytes === undefined) return FIRST_SCHEMA;
  const stored = JSON.parse(textOf(bytes)) as StoredSchema | SchemaHead;
  return isHead(stored) ? stored : fromStoredSchema(stored);
}

export function isHead(stored: Schema | SchemaHead): stored is SchemaHead {
  return stored.rowFormat?.startsWith(MARK) === true;
}

export function decodePart(bytes: Uint8Array): SchemaPart {
  return JSON.parse(textOf(bytes)) as SchemaPart;
}

/**
 * The items of each part, by its name. Tables are grouped by their ids, so that dropping one changes no other part.
 * The other lists are grouped by position, because their order matters.
 */
export function splitSchema(schema: Schema): Map<string, readonly unknown[]> {
  const parts = new Map<string, readonly unknown[]>();
  for (const list of LISTS) {
    const items: readonly object[] = schema[list] ?? [];
    const groups = Map.groupBy(items, (item, i) =>
      Math.floor(('id' in item ? (item.id as number) : i) / PART_ITEMS_MAX),
    );
    for (const [number, group] of groups) parts.set(`${list}/${number}`, group);
  }
  return parts;
}

export function headOf(schema: Schema, parts: ReadonlyMap<string, SchemaPart>): SchemaHead {
  const { tables: _, views: __, lastWriteLocks: ___, rowFormat = '', ...fields } = schema;
  const versions = [...parts].map(([name, { version }]) => [name, version] as const);
  return { ...fields, rowFormat: MARK + rowFormat, parts: Object.fromEntries(versions) };
}

/** @param parts in the order of the head */
export function joinSchema(head: SchemaHead, parts: ReadonlyMap<string, SchemaPart>): Schema {
  const { parts: _, rowFormat, ...fields } = head;
  const lists = LISTS.map((list) => {
    const ofList = [...parts].filter(([name]) => name.startsWith(`${list}/`));
    return [list, ofList.flatMap(([, { items }]) => items)] as const;
  });
  return {
    ...fields,
    tables: [],
    ...Object.fromEntries(lists.filter(([, items]) => items.length > 0)),
    ...(rowFormat !== MARK && { rowFormat: rowFormat.slice(MARK.length) }),
  };
}
