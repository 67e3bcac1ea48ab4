/**
 * Checks the schema of SQL in an export. A right checksum does not prove that `kv export` has written it, and the
 * import merges it into the one schema that every statement of the cluster reads.
 */
import { measureJson } from '#grader/json-text';
import { type Check, count, fields, list, nullable, optional, table, text, whyInvalid } from '#grader/shapes';
import { UsageError } from '#grader/usage-error';
import type { Schema, SchemaJob } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import { decodeSchema } from '#sql/catalogue/schema';

/** A real schema has fewer than ten. */
const LEVELS_MAX = 32;

const below =
  (end: number): Check =>
  (value) =>
    count(value) && (value as number) < end;
const textOrNull = optional(nullable(text));

const COLUMN = fields({
  name: text,
  type: fields({ name: text }),
  state: text,
  default: textOrNull,
  original: textOrNull,
  comment: optional(text),
});

function tableShape(tableId: Check): Check {
  return (value, trail) => {
    const columns = list(below((value as Partial<Table> | null)?.columns?.length ?? 0));
    const parent = fields({ database: text, name: text, columns: list(text) });
    return fields({
      id: tableId,
      database: text,
      name: text,
      columns: list(COLUMN),
      order: columns,
      primaryKey: columns,
      indexes: list(fields({ id: count, name: text, columns, state: text })),
      nextIndexId: count,
      foreignKeys: optional(list(fields({ name: text, columns, parent }))),
      checks: optional(list(fields({ name: text, condition: text, collation: optional(text) }))),
      collation: optional(text),
      comment: optional(text),
    })(value, trail);
  };
}

function jobShape(tableId: Check): Check {
  const common = { kind: text, owner: text, tableId };
  const undo = { tables: list(tableId), columns: list(count), indexes: list(count), copyId: optional(tableId) };
  const others = { indexId: optional(count), column: optional(count) };
  return (job, trail) =>
    fields({ ...common, ...((job as Partial<SchemaJob> | null)?.kind === 'undo' ? undo : others) })(job, trail);
}

/** Other fields are allowed, so that the import can refuse the schema of a later release by name. */
function schemaShape({ nextTableId }: Schema): Check {
  const tableId = below(nextTableId);
  return fields({
    nextTableId: (value) => count(value) && value !== 0,
    databases: list(text),
    tables: list(tableShape(tableId)),
    views: optional(
      list(fields({ database: text, name: text, columns: list(text), query: text, collation: optional(text) })),
    ),
    collations: optional(table(text)),
    comments: optional(table(text)),
    jobs: list(jobShape(tableId)),
    rowFormat: optional(text),
  });
}

/** Call it before you parse an entry of the schema. @throws UsageError if its JSON is nested too deeply */
export function checkDepth(bytes: Uint8Array): void {
  if (measureJson(new TextDecoder().decode(bytes)).levels > LEVELS_MAX)
    throw new UsageError(`its schema of SQL has more than ${LEVELS_MAX} levels`);
}

/** @throws UsageError if the bytes are no whole schema */
export function checkSchema(bytes: Uint8Array): void {
  const schema = parsedSchema(() => decodeSchema(bytes));
  const why = whyInvalid(schema, schemaShape(schema));
  if (why !== undefined) throw new UsageError(`its schema of SQL is damaged: ${why}`);
  if (new Set(schema.tables.map(({ id }) => id)).size < schema.tables.length)
    throw new UsageError('two tables in its schema of SQL have the same id');
}

/** @throws UsageError if `parse` throws */
export function parsedSchema<Result>(parse: () => Result): Result {
  try {
    return parse();
  } catch {
    throw new UsageError('its value is not a schema of SQL');
  }
}
