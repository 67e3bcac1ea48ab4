import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { compareBytes, equalBytes } from '#kit/bytes';
import { nextUserKey } from '#kit/mvcc/keys';
import { duplicateEntry } from '#kit/sql/errors';
import { rowKey } from '#kit/sql/keys';
import type { RowChange, RowConflict, StoredRow } from '#kit/sql/row-change';
import type { Index, Table } from '#kit/sql/table';
import type { Row, Value } from '#kit/sql/value';
import { entryOf, isUniqueEntry } from '#labs/lab6a/index-entries';
import { deleteRow, insertRow, updateRow } from '#labs/lab6a/write-rows';
import { entryChange } from '#labs/lab6b/index-states';
import { toText } from '#sql/values/convert';

import { conflictIn, writeEntries } from './incomplete-indexes';
import { KnownKeys } from './known-keys';

/** Writes rows of a table together with their index entries. */
export class RowWriter {
  private readonly known: KnownKeys;
  /** The table with only its public indexes, that is, without those that are being added or dropped. */
  private readonly complete: Table;
  private readonly incomplete: readonly Index[];

  constructor(
    private readonly transaction: ClientTransaction,
    private readonly table: Table,
  ) {
    this.known = new KnownKeys(transaction);
    this.complete = { ...table, indexes: table.indexes.filter(({ state }) => state === 'public') };
    this.incomplete = table.indexes.filter(({ state }) => state !== 'public');
  }

  /**
   * Prefetches the keys that the changes will read, in one batch. Otherwise each change would wait for its own reads.
   */
  prepare(changes: readonly RowChange[]): Promise<void> {
    return this.known.load(changes.flatMap((change) => this.keysToRead(change)));
  }

  /**
   * Like `prepare`, for new rows with consecutive handles. Their key range is usually empty, so one scan checks all of
   * them for duplicates.
   */
  async prepareSequence(rows: readonly StoredRow[]): Promise<void> {
    const keys = rows.map(({ handle }) => rowKey(this.table, handle)).sort(compareBytes);
    const range = { start: keys[0]!, end: nextUserKey(keys.at(-1)!) };
    const { entries, next: rest } = await this.transaction.scanPageBack({ ...range, limit: keys.length });
    if (rest === undefined) this.known.remember(keys, entries);
    await this.prepare(rows.map((next) => ({ next })));
  }

  private keysToRead(change: RowChange): Uint8Array[] {
    const { old, next } = change;
    const keys =
      next !== undefined && !(old && equalBytes(old.handle, next.handle)) ? [rowKey(this.table, next.handle)] : [];
    for (const index of this.complete.indexes) {
      if (next === undefined || !isUniqueEntry(index, next.row)) continue;
      const { key } = entryOf(this.table, index, next);
      if (old === undefined || !equalBytes(entryOf(this.table, index, old).key, key)) keys.push(key);
    }
    return [...keys, ...this.keysToReadInIncomplete(change)];
  }

  private keysToReadInIncomplete(change: RowChange): Uint8Array[] {
    return this.incomplete.flatMap((index) => {
      const { deleted, added } = entryChange(this.table, index, change);
      return index.isUnique ? [deleted, added].flatMap((entry) => entry?.key ?? []) : [];
    });
  }

  /**
   * Writes the change, unless it would duplicate a unique key.
   * @returns the first conflicting row, in which case nothing is written; otherwise `undefined`
   */
  async tryToWrite(change: RowChange): Promise<RowConflict | undefined> {
    const conflict = (await this.conflictInIncomplete(change)) ?? (await this.writeComplete(change));
    if (conflict === undefined)
      for (const index of this.incomplete) await writeEntries(this.known, this.table, index, change);
    return conflict;
  }

  private async conflictInIncomplete(change: RowChange): Promise<RowConflict | undefined> {
    for (const index of this.incomplete) {
      const otherRow = await conflictIn(this.known, this.table, index, change);
      if (otherRow !== undefined) return otherRow;
    }
    return undefined;
  }

  private async writeComplete({ old, next }: RowChange): Promise<RowConflict | undefined> {
    const { known, complete } = this;
    const stored = next && { handle: next.handle, row: this.withoutDropped(next.row) };
    if (stored === undefined) return old && void (await deleteRow(known, complete, old));
    return old === undefined ? insertRow(known, complete, stored) : updateRow(known, complete, old, stored);
  }

  /** @throws SqlError 1062 if another row has the same unique key. In that case nothing is written */
  async write(change: RowChange): Promise<void> {
    const conflict = await this.tryToWrite(change);
    if (conflict !== undefined) throw this.duplicate(conflict, change.next!.row);
  }

  /**
   * Backfills the indexes that are being added: writes the index entries of these existing rows. This is safe while
   * other transactions write. A transaction that changes or deletes one of the rows deletes the key of its old index
   * entry, even if that entry does not exist yet. So it conflicts with the backfill, and only one of the two commits.
   * @throws SqlError 1062 if a row would duplicate a key of a unique index
   */
  async addEntries(rows: readonly StoredRow[]): Promise<void> {
    // Treat each row as an insert, not as an update to the same values: for such an update, `entryChange` may return no
    // index entry to write.
    const changes = rows.map((next) => ({ next }));
    await this.known.load(changes.flatMap((change) => this.keysToReadInIncomplete(change)));
    for (const change of changes) {
      const conflict = await this.conflictInIncomplete(change);
      if (conflict !== undefined) throw this.duplicate(conflict, change.next.row);
      for (const index of this.incomplete) await writeEntries(this.known, this.table, index, change);
    }
  }

  /** Clears the values of dropped columns, so that they are not stored again. */
  private withoutDropped(row: Row): Row {
    const { columns } = this.table;
    return columns.some(({ state }) => state === 'dropped')
      ? (row.map((value, id) => (columns[id]!.state === 'dropped' ? undefined : value)) as Value[])
      : row;
  }

  duplicate({ index }: RowConflict, row: Row): Error {
    const ids = index?.columns ?? this.table.primaryKey;
    const shown = ids.map((id) => (row[id] === null ? 'NULL' : toText(row[id]!))).join('-');
    return duplicateEntry(shown, index?.name ?? 'PRIMARY');
  }
}
