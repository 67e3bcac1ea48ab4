import type { KeyValue } from '#kit/engine';

import type { Schema } from './schema';
import type { Index, Table } from './table';

/** The SQL node on which a change of the schema runs. */
export interface SchemaHost {
  /** The id of the node, as in its lease and in the jobs that it owns. */
  readonly id: string;

  /** Reads the newest schema. */
  readSchema(): Promise<Schema>;

  /**
   * Makes the next version of the schema, in one transaction. If the version changes a table, it waits first until
   * `nodesBehind` finds no node for that table. When it returns, all nodes use the new version for their next
   * transactions. Older transactions can still be open.
   *
   * @param edit gets the newest schema, and returns it with the change. If it returns the same object, nothing happens.
   *   It may be called several times, each time with a newer schema
   * @throws SqlError 1205 if another node or transaction uses an older definition of the table for too long. It says
   *   nothing about the change: try again later
   */
  changeSchema(edit: (schema: Schema) => Schema): Promise<void>;

  /** Begins a transaction that adds entries to indexes of a table. */
  beginBatch(table: Table): Promise<BackfillBatch>;

  /** Deletes all entries of an index that no node writes any more. */
  deleteEntries(table: Pick<Table, 'id'>, index: Pick<Index, 'id'>): Promise<void>;

  /** The ids of the nodes whose leases have not expired. */
  liveNodes(): Promise<readonly string[]>;
}

/**
 * A transaction of a backfill, with snapshot isolation. It must end with `commit`. If a call rejects, the batch is
 * over, and nothing is written.
 */
export interface BackfillBatch {
  /** The first `limit` entries from `start` on, in ascending order of keys. `end` is exclusive; missing: no end. */
  scan(range: {
    readonly start: Uint8Array;
    readonly end?: Uint8Array;
    readonly limit: number;
  }): Promise<readonly KeyValue[]>;

  /**
   * Writes the entries of rows in an index.
   * @param rows as `scan` has returned them
   * @throws SqlError 1062 if the index is unique, and another row has the same values. Then the index cannot be built
   */
  addEntries(index: Index, rows: readonly KeyValue[]): Promise<void>;

  /**
   * Commits the batch, so that all of its index entries take effect together.
   * @returns `false` if nothing was written, because another transaction has changed one of the rows since this one
   *   began. The call has then already backed off, so you can retry at once
   * @throws SqlError 1205 if too many batches have failed in a row. Then the index cannot be built
   */
  commit(): Promise<boolean>;
}
