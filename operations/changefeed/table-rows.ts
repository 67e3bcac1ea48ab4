import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { ClusterClient } from '#server/connect/cluster-client';
import { SQL_PREFIX } from '#cluster/keys/key-ranges';
import { shown } from '#operations/kv/dump-format';
import { printErrorUnwrapped } from '#cli/print';
import { sqlModules, sqlParts } from '#operations/sql/sql-code';
import { UsageError } from '#grader/usage-error';
import { concatBytes } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { KeyRange } from '#kit/engine';
import { rowPrefix } from '#kit/sql/keys';
import type { Table } from '#kit/sql/table';
import type { Value } from '#kit/sql/value';
import { rangeOfPrefix } from '#kit/store/key-range';
import { Unavailable } from '#kit/unavailable';
import { DEFAULT_DATABASE, findTable } from '#sql/catalogue/schema';
import { type LoadedSchema, loadSchema } from '#sql/catalogue/schema-storage';
import type { readRow } from '#sql/rows/read-row';

import type { ChangeLines } from './key-lines';

/** @param name `users` in the database `test`, or `shop.users` @throws UsageError if there is no such table */
export async function openTable(source: ClusterClient, name: string, solution: string): Promise<TableRows> {
  const client = source.transactions({ keyPrefix: SQL_PREFIX });
  const [database, table] = name.includes('.') ? (name.split('.', 2) as [string, string]) : [DEFAULT_DATABASE, name];
  const { schema } = await loadSchema(await client.begin());
  const found = findTable(schema, database, table);
  if (found === undefined) {
    const names = schema.tables.map((each) => `${each.database}.${each.name}`).join(', ');
    throw new UsageError(`There is no SQL table ${database}.${table}. Tables of this cluster: ${names || 'none'}.`);
  }
  const { load } = sqlModules(sqlParts(solution).folders, printErrorUnwrapped);
  checkRows(() => load('#sql/catalogue/row-format').checkFormat(schema));
  const { readRow: read } = load('#sql/rows/read-row');
  return new TableRows(client, found, read);
}

/**
 * Runs `check`, which tests whether the solution's SQL code can decode the table's rows.
 * @throws UsageError if it cannot
 */
function checkRows(check: () => void): void {
  try {
    check();
  } catch (error) {
    if ((error as Error).name !== 'SqlError') throw error;
    throw new UsageError(
      'The SQL tables of this cluster were created with another solution of lab6a. Name it with --solution.',
    );
  }
}

/**
 * Prints the changes of a SQL table as rows:
 * `{"table":"test.users","row":{"id":1},"timestamp":"…"}`. For a deleted row, the field `deleted` has its last values.
 * If these are no longer known, `deleted` is null and `key` has the stored key.
 */
export class TableRows implements ChangeLines {
  /** The key range in which the table's rows are stored. */
  readonly range: KeyRange;
  /** With the database, as at the start of the feed: `test.users`. */
  readonly name: string;
  /** The table that has taken the place of this one. Its rows are in another key range. */
  private successor: Table | undefined;
  private loaded: LoadedSchema | undefined;

  constructor(
    private readonly client: TransactionClient,
    private table: Table,
    private readonly read: typeof readRow,
  ) {
    this.range = rangeOfPrefix(concatBytes(SQL_PREFIX, rowPrefix(table)));
    this.name = `${table.database}.${table.name}`;
  }

  /** Reads the newest definition of the table. A row that was written before a column existed has its default value. */
  async refresh(): Promise<void> {
    this.loaded = await loadSchema(await this.client.begin(), this.loaded);
    const { schema } = this.loaded;
    const { id, firstId = id, database, name } = this.table;
    const newest = schema.tables.find((table) => table.id === id);
    // If the table was dropped, keep its last definition: the deletions of its rows still have to be decoded.
    if (newest !== undefined) this.table = newest;
    else this.successor = schema.tables.find((table) => table.firstId === firstId) ?? findTable(schema, database, name);
  }

  async checkComplete(timestamp: bigint): Promise<void> {
    if (this.successor === undefined) return;
    const { id, firstId = id, version, database, name } = this.table;
    const { schema } = await loadSchema(await this.client.beginAt(timestamp), this.loaded);
    if (schema.version < version || schema.tables.some((table) => table.id === id)) return;
    throw new UsageError(
      this.successor.firstId === firstId
        ? `ALTER TABLE has copied ${name}. Start the changefeed again: it prints all rows in their new form.`
        : `${database}.${name} was truncated or replaced: all its rows are deleted. Start the changefeed again.`,
    );
  }

  async lineOf({ key, value, commitTimestamp }: Change): Promise<string> {
    if (value === undefined) await this.checkComplete(commitTimestamp);
    const row = value ?? (await this.before(key, commitTimestamp));
    const { database, name } = this.table;
    const shownRow = row === undefined ? null : this.show(row);
    return JSON.stringify({
      table: `${database}.${name}`,
      ...(value === undefined ? { deleted: shownRow } : { row: shownRow }),
      ...(shownRow === null && { key: shown(key.subarray(SQL_PREFIX.length)) }),
      timestamp: commitTimestamp.toString(),
    });
  }

  /**
   * The value that a key had before it was deleted. `undefined` if garbage collection may have removed that version.
   */
  private async before(key: Uint8Array, deletedAt: bigint): Promise<Uint8Array | undefined> {
    try {
      return await (await this.client.beginAt(deletedAt - 1n)).get(key.subarray(SQL_PREFIX.length));
    } catch (error) {
      if (error instanceof Unavailable) return undefined;
      throw error;
    }
  }

  private show(bytes: Uint8Array): Readonly<Record<string, unknown>> {
    const row = this.read(this.table, bytes);
    const columns = this.table.columns.flatMap(({ name, state }, id) =>
      state === 'public' ? [[name, jsonOf(row[id]!)] as const] : [],
    );
    return Object.fromEntries(columns);
  }
}

/** Converts a SQL value to JSON. Decimals, and numbers that JavaScript cannot represent, become strings. */
function jsonOf(value: Value): unknown {
  if (value instanceof Uint8Array) return shown(value);
  if (typeof value !== 'bigint') return typeof value === 'object' ? (value?.toString() ?? null) : value;
  return Number.isSafeInteger(Number(value)) ? Number(value) : value.toString();
}
