/**
 * SQL's part of `cluster recover`. Each region is recovered by itself, so the schema, the rows and the indexes can be
 * from different moments. This code works directly on the disk of the new store, before that store starts.
 */
import { SQL_PREFIX } from '#cluster/keys/key-ranges';
import { EMPTY_BYTES, concatBytes, equalBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { Engine, EngineSnapshot, KeyRange, KeyValue, WriteOperation } from '#kit/engine';
import { decodeUserKey, lockKey, versionKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { WriteKind, decodeWrite, encodeWrite } from '#kit/mvcc/write';
import { indexPrefix, rowPrefix, tablePrefix } from '#kit/sql/keys';
import type { Schema } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import { contains, overlaps, rangeOfPrefix } from '#kit/store/key-range';

import { counterKey } from './auto-id-allocator';
import { FIRST_SCHEMA, INDEX_ID_MAX, SCHEMA_KEY, encodeSchema } from './schema';
import {
  type SchemaHead,
  type SchemaPart,
  decodePart,
  decodeWholeOrHead,
  isHead,
  joinSchema,
  partKey,
} from './schema-parts';
import { importKey, tableKeyOf } from './table-import';

export interface RecoveredTables {
  /** The tables whose rows, indexes, counter and definition may disagree. A table can be listed twice. */
  readonly tables: readonly Table[];
  /** Whether the schema may lack its last changes, or is lost. False if nothing shows that SQL was used. */
  readonly isSchemaInDoubt: boolean;
}

/** The highest index id among the keys of each table id; 0 if the table has only rows or a counter. */
type UsedIds = ReadonlyMap<number, number>;

interface StoredSchema {
  /** The key of the value, in the column family `default`. */
  readonly key: Uint8Array;
  readonly schema: Schema;
}

const STORED_SCHEMA_KEY = concatBytes(SQL_PREFIX, SCHEMA_KEY);

/**
 * Makes sure that no later table or index inherits surviving keys, and finds the tables that the operator must rebuild.
 * It changes no row and no index entry.
 * @param listed the ranges of the store's keys that may lack writes
 */
export async function recoverTables(engine: Engine, listed: readonly KeyRange[]): Promise<RecoveredTables> {
  const reader = engine.snapshot();
  try {
    const used = await usedIds(reader);
    const schemas = await possibleSchemas(reader);
    const doubted = [...listed, ...(await rangesOfDependentLocks(reader, listed))];
    const hasKey = (key: Uint8Array): boolean => isListed(doubted, concatBytes(SQL_PREFIX, key));
    const hasSchemaKey = doubted.some((range) => overlaps(range, storedRange(SCHEMA_KEY)));
    const isSchemaInDoubt = hasSchemaKey && (schemas.committed !== undefined || used.size > 0);

    const surplus = isSchemaInDoubt ? [] : await surplusCopies(reader, schemas);
    const batch = [...schemaWrites(schemas, used, surplus), ...(await importDeletions(reader))];
    if (batch.length > 0) await engine.write(batch, { sync: true });

    const isInDoubt = (table: Table): boolean => {
      const keys = storedRange(tablePrefix(table));
      return isSchemaInDoubt || hasKey(counterKey(table.id)) || doubted.some((range) => overlaps(range, keys));
    };
    const tables = [schemas.committed, schemas.locked].flatMap((stored) => stored?.schema.tables ?? []);
    return { tables: tables.filter(isInDoubt), isSchemaInDoubt };
  } finally {
    reader.close();
  }
}

async function usedIds(reader: EngineSnapshot): Promise<UsedIds> {
  const used = new Map<number, number>();
  for (const cf of ['lock', 'write'])
    for await (const { sqlKey } of entriesUnder(reader, cf, EMPTY_BYTES)) {
      const id = tableKeyOf(sqlKey)?.id;
      if (id !== undefined) used.set(id, Math.max(used.get(id) ?? 0, indexIdIn(sqlKey, id)));
    }
  return used;
}

/** The id of the index that has this key as a first or a second entry; 0 for other keys of the table. */
function indexIdIn(key: Uint8Array, tableId: number): number {
  const start = indexPrefix({ id: tableId }, { id: 0 }).slice(0, -2);
  if (!equalBytes(key.slice(0, start.length), start)) return 0;
  return ((key[start.length]! << 8) | key[start.length + 1]!) & INDEX_ID_MAX;
}

/** The newest committed schema, and that of a transaction which may still commit. */
interface PossibleSchemas {
  readonly committed: StoredSchema | undefined;
  readonly locked: StoredSchema | undefined;
}

async function possibleSchemas(reader: EngineSnapshot): Promise<PossibleSchemas> {
  const newestIn = async (cf: 'lock' | 'write'): Promise<StoredSchema | undefined> => {
    for await (const { sqlKey, value } of entriesUnder(reader, cf, SCHEMA_KEY)) {
      if (!equalBytes(sqlKey, SCHEMA_KEY)) break;
      const record = unlessDamaged(() => (cf === 'lock' ? decodeLock(value) : decodeWrite(value)));
      if (record?.kind !== WriteKind.Put) continue;
      const key = versionKey(STORED_SCHEMA_KEY, record.startTimestamp);
      const bytes = await reader.get('default', key);
      const stored = bytes && unlessDamaged(() => decodeWholeOrHead(bytes));
      return stored && { key, schema: isHead(stored) ? await joinSurvivingParts(reader, stored) : stored };
    }
    return undefined;
  };
  return { committed: await newestIn('write'), locked: await newestIn('lock') };
}

/**
 * A part can be in another region than the head, and so from another moment. If the version that the head names is
 * lost, the newest one stands in for it. Values suffice for this search, because a rollback deletes its value.
 */
async function joinSurvivingParts(reader: EngineSnapshot, head: SchemaHead): Promise<Schema> {
  const parts = new Map<string, SchemaPart>();
  for (const [name, version] of Object.entries(head.parts)) {
    const key = partKey(name);
    for await (const { sqlKey, value } of entriesUnder(reader, 'default', key)) {
      if (!equalBytes(sqlKey, key)) break;
      const part = unlessDamaged(() => decodePart(value));
      if (part !== undefined && (part.version === version || !parts.has(name))) parts.set(name, part);
      if (part?.version === version) break;
    }
  }
  // No table may be newer than its schema. Otherwise all servers would seem to be behind forever.
  const version = Math.max(head.version, ...Array.from(parts.values(), (part) => part.version));
  return joinSchema({ ...head, version }, parts);
}

/**
 * The ids of the unfinished copies that may be deleted. A schema from a backup is old without being in doubt, so a copy
 * may have replaced its table since. Therefore a copy stays if it has more rows than its table.
 */
async function surplusCopies(reader: EngineSnapshot, { committed, locked }: PossibleSchemas): Promise<number[]> {
  const surplus: number[] = [];
  for (const job of [committed, locked].flatMap((stored) => stored?.schema.jobs ?? [])) {
    if (job.kind !== 'undo' || job.copyId === undefined) continue;
    if ((await countRows(reader, job.copyId)) <= (await countRows(reader, job.tableId))) surplus.push(job.copyId);
  }
  return surplus;
}

async function countRows(reader: EngineSnapshot, id: number): Promise<number> {
  let rows = 0;
  let lastKey: Uint8Array = EMPTY_BYTES;
  // The newest version of a key comes first.
  for await (const { sqlKey, value } of entriesUnder(reader, 'write', rowPrefix({ id }))) {
    const kind = unlessDamaged(() => decodeWrite(value))?.kind;
    if (equalBytes(sqlKey, lastKey) || (kind !== WriteKind.Put && kind !== WriteKind.Delete)) continue;
    lastKey = sqlKey;
    if (kind === WriteKind.Put) rows++;
  }
  return rows;
}

/**
 * Changes the schemas in place, and stores each as one value. No server has read them, because the new cluster refuses
 * the old clients.
 */
function schemaWrites(
  { committed, locked }: PossibleSchemas,
  used: UsedIds,
  surplus: readonly number[],
): WriteOperation[] {
  const batch: WriteOperation[] = [];
  const schemas = [committed, locked].filter((stored) => stored !== undefined);
  if (committed === undefined && used.size > 0) {
    // An empty schema replaces the lost one. It commits before all real transactions.
    const value = encodeWrite({ kind: WriteKind.Put, startTimestamp: 1n });
    batch.push({ type: 'put', cf: 'write', key: versionKey(STORED_SCHEMA_KEY, 2n), value });
    schemas.push({ key: versionKey(STORED_SCHEMA_KEY, 1n), schema: FIRST_SCHEMA });
  }
  for (const { key, schema } of schemas) {
    const value = encodeSchema(recoveredSchema(schema, used, surplus));
    batch.push({ type: 'put', cf: 'default', key, value });
  }
  return batch;
}

function recoveredSchema(schema: Schema, used: UsedIds, surplus: readonly number[]): Schema {
  const ids = [...used.keys(), ...schema.tables.map(({ id }) => id)];
  const nextTableId = ids.reduce((next, id) => Math.max(next, id + 1), schema.nextTableId);
  const tables = schema.tables.map((table): Table => {
    const nextIndexId = Math.max(table.nextIndexId, (used.get(table.id) ?? 0) + 1);
    return { ...table, nextIndexId };
  });
  // A job without `copyId` leaves its copy on the disk.
  const jobs = schema.jobs.map((job) =>
    job.kind === 'undo' ? { ...job, copyId: surplus.find((id) => id === job.copyId) } : job,
  );
  return { ...schema, nextTableId, tables, jobs };
}

/** An unfinished import must begin again with new ids, because its rows may be lost, or may have been changed since. */
async function importDeletions(reader: EngineSnapshot): Promise<WriteOperation[]> {
  const batch: WriteOperation[] = [];
  for (const cf of DATA_COLUMN_FAMILIES)
    for await (const { key } of entriesUnder(reader, cf, importKey(''))) batch.push({ type: 'delete', cf, key });
  return batch;
}

/** The locked keys whose transactions are decided in a listed range. They are rolled back if it has lost the commit. */
async function rangesOfDependentLocks(reader: EngineSnapshot, listed: readonly KeyRange[]): Promise<KeyRange[]> {
  const locks: { readonly key: Uint8Array; readonly startTimestamp: bigint }[] = [];
  const doubted = new Set<bigint>();
  for await (const { key, value } of entriesUnder(reader, 'lock', EMPTY_BYTES)) {
    const lock = unlessDamaged(() => decodeLock(value));
    if (lock === undefined) continue;
    locks.push({ key, startTimestamp: lock.startTimestamp });
    const deciding = [lock.primary, ...(lock.asyncCommit?.secondaries ?? [])];
    if (deciding.some((userKey) => isListed(listed, userKey))) doubted.add(lock.startTimestamp);
  }
  return locks.filter(({ startTimestamp }) => doubted.has(startTimestamp)).map(({ key }) => rangeOfPrefix(key));
}

function isListed(ranges: readonly KeyRange[], userKey: Uint8Array): boolean {
  const key = lockKey(userKey);
  return ranges.some((range) => contains(range, key));
}

/** The range in which a store has all versions of the SQL keys with this prefix. */
function storedRange(prefix: Uint8Array): KeyRange {
  const { start, end } = rangeOfPrefix(concatBytes(SQL_PREFIX, prefix));
  return { start: lockKey(start!), end: lockKey(end!) };
}

async function* entriesUnder(
  reader: EngineSnapshot,
  cf: string,
  prefix: Uint8Array,
): AsyncGenerator<KeyValue & { readonly sqlKey: Uint8Array }> {
  const entries = reader.iterator(cf, storedRange(prefix));
  for (let entry = await entries.next(); entry !== undefined; entry = await entries.next()) {
    const { key, value } = entry;
    const userKey = unlessDamaged(() => decodeUserKey(key));
    if (userKey !== undefined) yield { key, value, sqlKey: userKey.slice(SQL_PREFIX.length) };
  }
}

/** A wrong solution can have stored anything. That must not stop the recovery of the other data. */
function unlessDamaged<Result>(decode: () => Result): Result | undefined {
  try {
    return decode();
  } catch {
    return undefined;
  }
}
