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
  /** The table with its public indexes only. */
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

  /** Reads at once what the changes must know. Without it, each change waits for its own reads. */
  prepare(changes: readonly RowChange[]): Promise<void> {
    return this.known.load(changes.flatMap((change) => this.keysToRead(change)));
  }

  /**
   * The same for new rows whose handles follow each other. Mostly there are no rows between the first and the last one,
   * and one request tells that for all of them.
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
   * @returns the first row that is in the way of the change. Then nothing is written. `undefined`: the change is
   *   written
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

  /** @throws SqlError 1062 if another row is in the way. Then nothing is written */
  async write(change: RowChange): Promise<void> {
    const conflict = await this.tryToWrite(change);
    if (conflict !== undefined) throw this.duplicate(conflict, change.next!.row);
  }

  /**
   * Writes the entries that rows lack in incomplete indexes. If another transaction moves or deletes such an entry
   * meanwhile, it deletes the same key, also if it finds no entry. So only one of the two commits.
   * @throws SqlError 1062
   */
  async addEntries(rows: readonly StoredRow[]): Promise<void> {
    // For the index, each row is an insert. For an update to the same values, `entryChange` may return no entry.
    const changes = rows.map((next) => ({ next }));
    await this.known.load(changes.flatMap((change) => this.keysToReadInIncomplete(change)));
    for (const change of changes) {
      const conflict = await this.conflictInIncomplete(change);
      if (conflict !== undefined) throw this.duplicate(conflict, change.next.row);
      for (const index of this.incomplete) await writeEntries(this.known, this.table, index, change);
    }
  }

  /** The place of a dropped column is empty, so its value is not stored again. */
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
