/** Reads and writes the schema in a transaction: as one value, or [in parts](schema-parts.ts) once it is large. */
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { bytesOf } from '#kit/bytes';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { sqlError, unsupported } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';

import type { ServerLease } from './leases';
import { SCHEMA_KEY, encodeSchema } from './schema';
import {
  type SchemaPart,
  decodePart,
  decodeWholeOrHead,
  headOf,
  isHead,
  joinSchema,
  partKey,
  splitSchema,
} from './schema-parts';
import { PARTS_LEVEL } from './stored-schema';

/** Up to this size, one value costs about as much as the head and one part. */
export const WHOLE_BYTES_MAX = 64 * 1024;

/** A schema in parts must still fit into one value with its key and lock, for an older server and for a recovery. */
export const SCHEMA_BYTES_MAX = MAX_BATCH_BYTES - 1024;

/** How many parts are requested at the same time. */
const READS_MAX = 32;

interface LoadedPart extends SchemaPart {
  readonly bytes: number;
}

/** A schema, and how it is stored. */
export interface LoadedSchema {
  readonly schema: Schema;
  /** The size of the value of `SCHEMA_KEY`. */
  readonly bytes: number;
  /** `undefined` if the schema is one value. */
  readonly parts?: ReadonlyMap<string, LoadedPart>;
}

/**
 * The schema as of the start of the transaction.
 * @param known another version from this cluster. A part with the same name and version is the same, so it is not read
 */
export async function loadSchema(transaction: ClientTransaction, known?: LoadedSchema): Promise<LoadedSchema> {
  const value = await transaction.get(SCHEMA_KEY);
  const [stored, bytes] = [decodeWholeOrHead(value), value?.length ?? 0];
  if (!isHead(stored)) return { schema: stored, bytes };
  if (known?.schema.version === stored.version) return known;
  const names = Object.keys(stored.parts);
  const changed = names.filter((name) => known?.parts?.get(name)?.version !== stored.parts[name]);
  const read = await readParts(transaction, changed);
  const parts = new Map(names.map((name) => [name, read.get(name) ?? known!.parts!.get(name)!]));
  return { schema: joinSchema(stored, parts), bytes, parts };
}

async function readParts(transaction: ClientTransaction, names: readonly string[]): Promise<Map<string, LoadedPart>> {
  const parts = new Map<string, LoadedPart>();
  for (let start = 0; start < names.length; start += READS_MAX) {
    const batch = names.slice(start, start + READS_MAX);
    const values = await transaction.batchGet(batch.map(partKey));
    for (const [i, name] of batch.entries()) {
      const value = values[i];
      if (value === undefined) throw sqlError('ER_UNKNOWN_ERROR', `The schema is damaged: its part ${name} is missing`);
      parts.set(name, { ...decodePart(value), bytes: value.length });
    }
  }
  return parts;
}

/**
 * Whether the next version of the schema is to be stored in parts. That is wrong while a server cannot read them. If
 * such a server returns after a pause, the schema becomes one value again.
 * @param leases those of the servers that may still use the schema
 */
export function belongsInParts({ bytes, parts }: LoadedSchema, leases: readonly ServerLease[]): boolean {
  const isLarge = parts !== undefined || bytes > WHOLE_BYTES_MAX;
  return isLarge && leases.every(({ featureLevel = 0 }) => featureLevel >= PARTS_LEVEL);
}

/**
 * Writes the next version. All keys change in one transaction, so a crash leaves one of the two forms, and no mixture.
 * @param old what the transaction has read. `schema` must share the objects that have not changed with it
 * @param inParts default: as before
 * @throws SqlError ER_NOT_SUPPORTED_YET if the schema is too large
 */
export function storeSchema(
  transaction: ClientTransaction,
  schema: Schema,
  old: LoadedSchema,
  inParts = old.parts !== undefined,
): void {
  const parts = inParts ? storeParts(transaction, schema, old) : new Map<string, LoadedPart>();
  const value = inParts ? bytesOf(JSON.stringify(headOf(schema, parts))) : encodeSchema(schema);
  if ([...parts.values()].reduce((sum, { bytes }) => sum + bytes, value.length) > SCHEMA_BYTES_MAX)
    throw unsupported('more than 16 MiB of definitions in a cluster: drop tables or views');
  transaction.put(SCHEMA_KEY, value);
  for (const name of old.parts?.keys() ?? []) if (!parts.has(name)) transaction.delete(partKey(name));
}

/** Writes the parts that have changed. @returns all parts */
function storeParts(transaction: ClientTransaction, schema: Schema, old: LoadedSchema): Map<string, LoadedPart> {
  const parts = new Map<string, LoadedPart>();
  for (const [name, items] of splitSchema(schema)) {
    const before = old.parts?.get(name);
    if (before?.items.length === items.length && items.every((item, i) => item === before.items[i])) {
      parts.set(name, before);
      continue;
    }
    const part: SchemaPart = { version: schema.version, items };
    const value = bytesOf(JSON.stringify(part));
    transaction.put(partKey(name), value);
    parts.set(name, { ...part, bytes: value.length });
  }
  return parts;
}
