import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { tableChanged } from '#kit/sql/errors';
import type { Schema, TableLock } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';

import { TableBlocked } from './blocked-tables';

export function isSameLock(left: TableLock, right: TableLock): boolean {
  return left.node === right.node && left.connection === right.connection && left.table === right.table;
}

/** The name of a table or view in a `TableLock`. */
export function lockNameOf({ database, name }: Pick<Table, 'database' | 'name'>): string {
  return `${database}.${name}`.toLowerCase();
}

/** A transaction, the schema as of its start, and the tables that it writes. */
export class TrackedTransaction {
  /** The tables that the transaction writes, and those on which its foreign keys depend, by id. */
  private readonly written = new Map<number, Table>();
  /**
   * When the node first noticed that the transaction writes a table with an outdated definition. In milliseconds of the
   * runtime's clock.
   */
  outdatedAtMs: number | undefined;
  isCommitting = false;
  /** Whether the transaction relies on a lock, and so may commit only in the present term of the node's lease. */
  needsLeaseTerm = false;
  /**
   * Whether the transaction must not commit: it delayed a schema change for too long, one of its tables was dropped or
   * changed while the node had no lease, or the node has given up its lease.
   */
  isRevoked = false;
  /** The `WRITE` locks that sessions have held during the transaction. */
  readonly writeLocks: TableLock[] = [];
  /** Called for each table whose rows a statement changes. If it throws, the statement fails. */
  beforeWrite: ((table: Table) => void) | undefined;

  constructor(
    readonly transaction: ClientTransaction,
    readonly schema: Schema,
  ) {
    this.noteLocks(schema);
  }

  noteLocks(schema: Schema): void {
    for (const lock of [...(schema.locks ?? []), ...this.laterWriteLocks(schema)])
      if (lock.mode === 'write' && !this.writeLocks.some((known) => isSameLock(known, lock)))
        this.writeLocks.push(lock);
  }

  /** Whether a session has locked one of the transaction's tables for writing between its start and `schema`. */
  hasMissedWriteLock(schema: Schema): boolean {
    const names = [...this.written.values()].map(lockNameOf);
    return this.laterWriteLocks(schema).some(({ table }) => names.includes(table));
  }

  private laterWriteLocks({ lastWriteLocks = [] }: Schema): readonly TableLock[] {
    return lastWriteLocks.filter(({ version }) => version > this.schema.version);
  }

  /** The ids of the tables that the transaction writes or depends on. */
  get tableIds(): number[] {
    return [...this.written.keys()];
  }

  get writesTables(): boolean {
    return this.written.size > 0;
  }

  /**
   * Must be called before the first write of a table.
   * @param current the newest schema that the node knows
   * @throws SqlError ER_TABLE_DEF_CHANGED if the table has changed since the transaction began
   */
  willWrite(table: Table, current: Schema): void {
    this.beforeWrite?.(table);
    this.willDependOn(table, current);
  }

  /**
   * Must be called before a table is read with `FOR UPDATE`, or to enforce a foreign key. Schema changes of the table
   * then wait for this transaction, as for one that writes it.
   * @throws SqlError ER_TABLE_DEF_CHANGED if the table has changed since the transaction began
   */
  willDependOn(table: Table, current: Schema): void {
    if (this.written.has(table.id)) return;
    if (current.tables.find(({ id }) => id === table.id)?.version !== table.version) throw tableChanged(table.name);
    if (table.isBlocked) throw new TableBlocked(table);
    this.written.set(table.id, table);
  }

  /**
   * The tables that the transaction writes and that have changed in `current`: the id of each, and the version in use.
   */
  olderThan(current: Schema): readonly (readonly [id: number, version: number])[] {
    if (this.isRevoked) return [];
    return [...this.written.values()].flatMap((table) => {
      const newest = current.tables.find(({ id }) => id === table.id);
      return newest?.version === table.version ? [] : [[table.id, table.version] as const];
    });
  }

  /** Whether the transaction writes a table that `current` no longer has. */
  writesDropped(current: Schema): boolean {
    return this.olderThan(current).some(([id]) => !current.tables.some((table) => table.id === id));
  }

  /** @throws SqlError ER_TABLE_DEF_CHANGED if the transaction was revoked, and so must not commit */
  checkValid(): void {
    if (!this.isRevoked) return;
    const names = [...this.written.values()].map(({ name }) => name).join(', ');
    throw tableChanged(names);
  }
}
