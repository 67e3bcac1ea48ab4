/**
 * Checks the schema of SQL in an export. A right checksum does not prove that `kv export` has written it, and the
 * import merges it into the one schema that every statement of the cluster reads.
 */
import { UsageError } from '#grader/usage-error';
import type { Schema } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import { decodeSchema } from '#sql/catalogue/schema';

import { measureJson } from './json-text';

/** A real schema has fewer than ten. */
const LEVELS_MAX = 32;

/** Returns the path of the first wrong value within `value`; `undefined` if all is right. */
type Shape = (value: unknown) => string | undefined;

function matching(isRight: (value: unknown) => boolean): Shape {
  return (value) => (isRight(value) ? undefined : '');
}

function optional(shape: Shape): Shape {
  return (value) => (value === undefined ? undefined : shape(value));
}

function firstWrong(value: object, shapes: readonly (readonly [string, Shape])[]): string | undefined {
  for (const [name, shape] of shapes) {
    const path = shape((value as Record<string, unknown>)[name]);
    if (path !== undefined) return `/${name}${path}`;
  }
  return undefined;
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function everyItem(items: object, item: Shape): string | undefined {
  const shapes = Object.keys(items).map((name) => [name, item] as const);
  return firstWrong(items, shapes);
}

const list =
  (item: Shape): Shape =>
  (value) =>
    Array.isArray(value) ? everyItem(value, item) : '';
const record =
  (item: Shape): Shape =>
  (value) =>
    isObject(value) ? everyItem(value, item) : '';

/** Other fields are allowed: SQL servers decide whether they can read the schema of a later release. */
function object(fields: Record<string, Shape>): Shape {
  return (value) => (isObject(value) ? firstWrong(value, Object.entries(fields)) : '');
}

const text = matching((value) => typeof value === 'string');
const count = matching((value) => Number.isSafeInteger(value) && (value as number) >= 0);
const below =
  (end: number): Shape =>
  (value) =>
    count(value) ?? ((value as number) < end ? undefined : '');
const textOrNull = optional(matching((value) => value === null || typeof value === 'string'));

const COLUMN = object({
  name: text,
  type: object({ name: text }),
  state: text,
  default: textOrNull,
  original: textOrNull,
  comment: optional(text),
});

function tableShape(tableId: Shape): Shape {
  return (table) => {
    const columns = list(below((table as Partial<Table> | null)?.columns?.length ?? 0));
    const parent = object({ database: text, name: text, columns: list(text) });
    return object({
      id: tableId,
      database: text,
      name: text,
      columns: list(COLUMN),
      order: columns,
      primaryKey: columns,
      indexes: list(object({ id: count, name: text, columns, state: text })),
      nextIndexId: count,
      foreignKeys: optional(list(object({ name: text, columns, parent }))),
      checks: optional(list(object({ name: text, condition: text }))),
      collation: optional(text),
      comment: optional(text),
    })(table);
  };
}

function jobShape(tableId: Shape): Shape {
  const common = { kind: text, owner: text, tableId };
  const undo = { tables: list(tableId), columns: list(count), indexes: list(count), copyId: optional(tableId) };
  const others = { indexId: optional(count), column: optional(count) };
  return (job) =>
    object({ ...common, ...(isObject(job) && 'kind' in job && job.kind === 'undo' ? undo : others) })(job);
}

function schemaShape({ nextTableId }: Schema): Shape {
  const tableId = below(nextTableId);
  return object({
    nextTableId: matching((value) => count(value) === undefined && value !== 0),
    databases: list(text),
    tables: list(tableShape(tableId)),
    views: optional(list(object({ database: text, name: text, columns: list(text), query: text }))),
    collations: optional(record(text)),
    comments: optional(record(text)),
    jobs: list(jobShape(tableId)),
    rowFormat: optional(text),
  });
}

/** @throws UsageError if the bytes are no schema */
export function checkSchema(bytes: Uint8Array): void {
  if (measureJson(new TextDecoder().decode(bytes)).levels > LEVELS_MAX)
    throw new UsageError(`its schema of SQL has more than ${LEVELS_MAX} levels`);
  const schema = parseSchema(bytes);
  const path = schemaShape(schema)(schema);
  if (path !== undefined) throw new UsageError(`its schema of SQL has a wrong value at ${path || '/'}`);
  if (new Set(schema.tables.map(({ id }) => id)).size < schema.tables.length)
    throw new UsageError('two tables in its schema of SQL have the same id');
}

function parseSchema(bytes: Uint8Array): Schema {
  try {
    return decodeSchema(bytes);
  } catch {
    throw new UsageError('its value is not a schema of SQL');
  }
}
