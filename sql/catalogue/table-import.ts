import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { concatBytes, equalBytes } from '#kit/bytes';
import { decodeUint64, encodeUint64 } from '#kit/codec/uint64';
import type { KeyValue } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { SqlError } from '#kit/sql/errors';
import { catalogueKey, tablePrefix } from '#kit/sql/keys';
import type { Schema, SchemaJob } from '#kit/sql/schema';

import { counterKey } from './auto-id-allocator';
import { type CatalogueAccess, isAnyBehind, startTimeMs, readLeases, untilLoaded } from './leases';
import { refuseOldServers } from './old-servers';
import { findTable, findView, isSameName } from './schema';
import { loadSchema, storeSchema } from './schema-storage';
import { isOfLaterLevel } from './stored-schema';

const TABLE_PREFIX = tablePrefix({ id: 0 });

const decoder = new TextDecoder();

/** The table of a row, an index entry or a counter, and the same key for another table. */
export function tableKeyOf(key: Uint8Array): { readonly id: number; withId(id: number): Uint8Array } | undefined {
  if (key[0] === TABLE_PREFIX[0] && key.length >= TABLE_PREFIX.length)
    return {
      id: new DataView(key.buffer, key.byteOffset).getUint32(1),
      withId: (id) => concatBytes(tablePrefix({ id }), key.subarray(TABLE_PREFIX.length)),
    };
  const counter = /^m\/id\/(\d+)$/.exec(decoder.decode(key));
  return counter === null ? undefined : { id: Number(counter[1]), withId: (id) => catalogueKey(`id/${id}`) };
}

/** Whether a key of SQL is a row, an index entry or a counter. The others are the schema and the state of programs. */
export function belongsToTable(key: Uint8Array): boolean {
  return tableKeyOf(key) !== undefined;
}

/**
 * The key that a row, an index entry or a counter gets in this cluster; `undefined` if it is not imported.
 * @param offset what is added to the id of each table
 * @throws TypeKVError `InvalidArgument` if the key belongs to no table that the imported schema can have had
 */
export function importedKey(imported: Schema, key: Uint8Array, offset: number): Uint8Array | undefined {
  // The counter 0 numbers rows of several tables. This cluster keeps its own, and inserts skip used numbers.
  if (equalBytes(key, counterKey(0))) return undefined;
  const found = tableKeyOf(key);
  if (found === undefined || found.id < 1 || found.id >= imported.nextTableId)
    throw refused('an entry of SQL belongs to no table of its schema');
  return found.withId(found.id + offset);
}

/** The key under which an unfinished import has reserved its ids. */
export function importKey(name: string): Uint8Array {
  return catalogueKey(`import/${name}`);
}

/**
 * Adds the tables of another cluster's snapshot to this cluster, while SQL servers run.
 *
 * The tables get ids that this cluster has never used, so their keys cannot meet those of another table, and no server
 * has cached anything about them. No server sees them until `publish` puts them into the schema. Unfinished schema
 * changes come with them, and a server adopts these jobs like those of a node that has died. Each step can be repeated.
 *
 * The methods throw the TypeKVError `InvalidArgument` if the tables do not fit into this cluster, and the errors of
 * `TransactionClient.run`.
 */
export class TableImport {
  /** Holds `offset` from `begin` until `publish`, so that an import that has stopped continues with the same ids. */
  private readonly offsetKey: Uint8Array;
  /** What is added to the id of each table. */
  private offset = 0;

  /** @param name identifies the snapshot */
  constructor(
    private readonly access: CatalogueAccess,
    private readonly imported: Schema,
    name: string,
  ) {
    this.offsetKey = importKey(name);
  }

  /**
   * Reserves the ids of the tables.
   * @param isResumed whether the caller will leave out entries that an earlier import has written
   */
  async begin(isResumed: boolean): Promise<void> {
    this.offset = await this.access.client.run(async (transaction) => {
      const loaded = await loadSchema(transaction);
      const { schema } = loaded;
      await this.checkFits(transaction, schema);
      const reserved = await this.storedOffset(transaction);
      if (reserved !== undefined) return reserved;
      if (isResumed) throw refused('no import of these tables has begun in this cluster, so no line can be skipped');
      const offset = schema.nextTableId - 1;
      const nextTableId = offset + this.imported.nextTableId;
      // An id has 4 bytes. Half of them stay free for the tables that the cluster creates later.
      if (nextTableId >= 2 ** 31) throw refused('the export and the cluster together have 2^31 or more ids of tables');
      storeSchema(transaction, { ...schema, version: schema.version + 1, nextTableId }, loaded);
      transaction.put(this.offsetKey, encodeUint64(BigInt(offset)));
      return offset;
    });
  }

  /** Writes rows, index entries and counters. @param entries have the keys of the other cluster */
  write(entries: readonly KeyValue[]): Promise<void> {
    return this.access.client.run(async (transaction) => {
      // Once the tables are in use, an old row would no longer agree with their indexes.
      if ((await this.storedOffset(transaction)) !== this.offset)
        throw refused('another import of the same tables has finished');
      for (const { key, value } of entries) {
        const moved = importedKey(this.imported, key, this.offset);
        if (moved !== undefined) transaction.put(moved, value);
      }
    });
  }

  /** Puts the tables into the schema, and waits until every server knows them. */
  async publish(): Promise<void> {
    for (;;) {
      const { version, isPublished } = await this.access.client
        .run((transaction) => this.tryPublish(transaction))
        .catch(throwAsRefusal);
      await untilLoaded(this.access, version).catch(throwAsRefusal);
      if (isPublished) return;
    }
  }

  /** @returns the version of the schema after the transaction, and whether it has the tables */
  private async tryPublish(transaction: ClientTransaction): Promise<{ version: number; isPublished: boolean }> {
    const loaded = await loadSchema(transaction);
    const { schema } = loaded;
    const { version } = schema;
    if ((await this.storedOffset(transaction)) !== this.offset) return { version, isPublished: true };
    await this.checkFits(transaction, schema);
    // For a node that is behind, the name of an imported table may still mean a table that was dropped.
    if (isAnyBehind(await readLeases(transaction), version, startTimeMs(transaction)))
      return { version, isPublished: false };
    const merged = this.merged(schema);
    storeSchema(transaction, merged, loaded);
    transaction.delete(this.offsetKey);
    return { version: merged.version, isPublished: true };
  }

  private async storedOffset(transaction: ClientTransaction): Promise<number | undefined> {
    const stored = await transaction.get(this.offsetKey);
    return stored && Number(decodeUint64(stored));
  }

  private async checkFits(transaction: ClientTransaction, schema: Schema): Promise<void> {
    if (isOfLaterLevel(this.imported) || isOfLaterLevel(schema))
      throw refused('the export or the cluster has tables of a later version of TypeKV. Import with that version');
    await readLeases(transaction)
      .then((leases) => refuseOldServers(leases, startTimeMs(transaction)))
      .catch(throwAsRefusal);
    const { tables, views = [], rowFormat } = this.imported;
    const taken = [...tables, ...views].filter(
      ({ database, name }) => findTable(schema, database, name) ?? findView(schema, database, name),
    );
    if (taken.length > 0) {
      const names = taken.map(({ database, name }) => JSON.stringify(`${database}.${name}`)).join(', ');
      throw refused(`the cluster already has tables of the export: ${names}. Drop or rename them first`);
    }
    if (tables.length > 0 && schema.tables.length > 0 && rowFormat !== schema.rowFormat)
      throw refused(
        'the tables of the export and those of the cluster were created with solutions of lab6a that write rows in ' +
          'different formats. Use a cluster without tables',
      );
  }

  private merged(schema: Schema): Schema {
    const { imported, offset } = this;
    const version = schema.version + 1;
    const isNew = (name: string): boolean => !schema.databases.some((other) => isSameName(name, other));
    const databases = [...schema.databases, ...imported.databases.filter(isNew)];
    const spelled = (database: string): string => databases.find((name) => isSameName(name, database)) ?? database;
    const tables = imported.tables.map((table) => ({
      ...table,
      id: table.id + offset,
      firstId: undefined,
      database: spelled(table.database),
      version,
    }));
    const views = (imported.views ?? []).map((view) => ({ ...view, database: spelled(view.database) }));
    // A database that the cluster already uses keeps its collation and its comment.
    const isUnused = (name: string): boolean => !schema.tables.some(({ database }) => isSameName(name, database));
    const isReplaced = (name: string): boolean =>
      isUnused(name) && imported.databases.some((other) => isSameName(name, other));
    // The lack of an entry stands for a collation, too, so it replaces the entry of this cluster.
    const collations = [
      ...Object.entries(schema.collations ?? {}).filter(([name]) => !isReplaced(name)),
      ...Object.entries(imported.collations ?? {}).filter(([name]) => isReplaced(name)),
    ];
    const comments = Object.entries(imported.comments ?? {}).filter(([name]) => isUnused(name));
    return {
      ...schema,
      version,
      databases,
      tables: [...schema.tables, ...tables],
      ...(views.length > 0 && { views: [...(schema.views ?? []), ...views] }),
      collations: collations.length > 0 ? Object.fromEntries(collations) : undefined,
      ...(comments.length > 0 && { comments: { ...Object.fromEntries(comments), ...schema.comments } }),
      jobs: [...schema.jobs, ...imported.jobs.map((job) => movedJob(job, offset))],
      rowFormat: tables.length > 0 ? imported.rowFormat : schema.rowFormat,
    };
  }
}

function movedJob(job: SchemaJob, offset: number): SchemaJob {
  const tableId = job.tableId + offset;
  if (job.kind !== 'undo') return { ...job, tableId };
  const tables = job.tables.map((id) => id + offset);
  return { ...job, tableId, tables, ...(job.copyId !== undefined && { copyId: job.copyId + offset }) };
}

function throwAsRefusal(error: unknown): never {
  throw error instanceof SqlError ? refused(error.message) : error;
}

function refused(reason: string): TypeKVError {
  return new TypeKVError('InvalidArgument', reason);
}
