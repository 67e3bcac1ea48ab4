import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { toHex } from '#kit/bytes';
import { rowKey } from '#kit/sql/keys';
import type { RowChange, RowConflict, StoredRow } from '#kit/sql/row-change';
import type { Table } from '#kit/sql/table';
import { KeyCache } from '#sql/rows/key-cache';
import { readRow } from '#sql/rows/read-row';
import { RowWriter } from '#sql/rows/row-writer';

import type { TableColumns } from './references';
import { RowFinder } from './row-finder';

/** Reads and writes the rows of all tables for one statement, and keeps the statement's caches up to date. */
export class StatementRows {
  private readonly cache: KeyCache;
  private readonly writers = new Map<number, RowWriter>();
  private readonly finders = new Map<string, RowFinder>();
  /** What the rows that the statement has changed are now, by their key at its start. `undefined`: deleted. */
  private readonly changed = new Map<string, StoredRow | undefined>();
  /** The key that each moved row had at the start of the statement, by its present key. */
  private readonly origins = new Map<string, string>();

  constructor(private readonly transaction: ClientTransaction) {
    this.cache = new KeyCache(transaction);
  }

  writerOf(table: Table): RowWriter {
    let writer = this.writers.get(table.id);
    if (writer === undefined) this.writers.set(table.id, (writer = new RowWriter(this.transaction, table, this.cache)));
    return writer;
  }

  finderOf(target: TableColumns, limit: number): RowFinder {
    const id = `${target.table.id}/${target.columns.join()}/${limit}`;
    let finder = this.finders.get(id);
    if (finder === undefined)
      this.finders.set(id, (finder = new RowFinder(this.transaction, this.cache, target, limit)));
    return finder;
  }

  /** Prefetches rows for `read`. */
  load(table: Table, handles: readonly Uint8Array[]): Promise<void> {
    return this.cache.load(handles.map((handle) => rowKey(table, handle)));
  }

  async read(table: Table, handle: Uint8Array): Promise<StoredRow | undefined> {
    const value = await this.cache.get(rowKey(table, handle));
    return value && { handle, row: readRow(table, value) };
  }

  /**
   * The present version of a row that the statement found before its first write. A cascade, or the same table under
   * another alias, may have changed it since. `undefined` if it was deleted.
   */
  current(table: Table, found: StoredRow): StoredRow | undefined {
    if (this.changed.size === 0) return found;
    const id = idOf(table, found);
    return this.changed.has(id) ? this.changed.get(id) : found;
  }

  /** Like `RowWriter.findConflict`, and locks the row that is in the way. */
  async findConflict(table: Table, change: RowChange): Promise<RowConflict | undefined> {
    const duplicate = await this.writerOf(table).findConflict(change);
    return duplicate && this.locked(table, duplicate);
  }

  /** Like `RowWriter.tryToWrite`, and locks the row that is in the way. No constraint is checked. */
  async tryToWrite(table: Table, change: RowChange): Promise<RowConflict | undefined> {
    const duplicate = await this.writerOf(table).tryToWrite(change);
    if (duplicate !== undefined) return this.locked(table, duplicate);
    const { old, next } = change;
    for (const finder of this.finders.values()) {
      if (finder.target.table.id !== table.id) continue;
      if (old !== undefined) finder.forget(old.row);
      if (next !== undefined) finder.forget(next.row);
    }
    if (old !== undefined) this.track(table, old, next);
    return undefined;
  }

  /** The result of an upsert or of `INSERT IGNORE` depends on the duplicate row, even if that stays as it is. */
  private locked(table: Table, duplicate: RowConflict): RowConflict {
    this.transaction.lock(rowKey(table, duplicate.handle));
    return duplicate;
  }

  private track(table: Table, old: StoredRow, next: StoredRow | undefined): void {
    const id = idOf(table, old);
    const origin = this.origins.get(id) ?? id;
    this.origins.delete(id);
    this.changed.set(origin, next);
    const nextId = next && idOf(table, next);
    if (nextId !== undefined && nextId !== origin) this.origins.set(nextId, origin);
  }
}

function idOf(table: Table, { handle }: StoredRow): string {
  return `${table.id}/${toHex(handle)}`;
}
