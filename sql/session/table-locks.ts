/**
 * `LOCK TABLES` across servers. The locks are part of the schema, which every server has in memory. So a statement pays
 * nothing for them while there are none.
 *
 * A transaction has no effect before its commit. So a lock does not wait for open transactions: their commits wait for
 * a `READ` lock, and fail after a `WRITE` lock. `LOCK TABLES` returns when every server has loaded the lock, and a
 * server reports that only after its commits in flight have ended (see `SchemaNode`). A lock is valid for one term of
 * its server's lease (`LockLease`). A server that was paused may never see a lock, so the schema also keeps the last
 * `WRITE` lock of each table after its release.
 */
import { Backoff } from '#cluster/client/backoff';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import type { CommitOutcome } from '#cluster/client/transactions/commit-outcome';
import { sqlError } from '#kit/sql/errors';
import type { Schema, TableLock } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import type { Block } from '#sql/catalogue/blocked-tables';
import { type ChangeOptions, changeSchema } from '#sql/catalogue/change-schema';
import { startTimeMs, readLeases, readLiveLeases } from '#sql/catalogue/leases';
import { type TrackedTransaction, isSameLock, lockNameOf } from '#sql/catalogue/tracked-transaction';
import { hasUnfinishedChange } from '#sql/definitions/run-plan';
import type { Interruption } from '#sql/executor/interruption';

import type { LockHold, LockLease } from './lock-lease';
import type { SharedState } from './shared-state';

/** A table or view, and what a statement does with it. */
export interface TableAccess {
  readonly database: string;
  readonly name: string;
  readonly mode: TableLock['mode'];
}

/** Another session has locked a table that the statement needs. Wait with `untilReleased`, and repeat the statement. */
export class TableLocked extends Error {
  override readonly name = 'TableLocked';

  constructor(readonly lock: TableLock) {
    super(`${lock.table} is locked`);
  }
}

class ServerReturned extends Error {}

/** The longest pause between two looks at a lock, in milliseconds. */
const POLL_MS_MAX = 200;
/** A look at a block needs no request, so it can be more frequent. */
const BLOCK_POLL_MS_MAX = 50;

/** Adds the locks to the next version of the schema, and records each `WRITE` lock as the last one of its table. */
function withLocks(schema: Schema, added: readonly TableLock[]): Schema {
  const writeLocks = added
    .filter(({ mode }) => mode === 'write')
    .map((lock) => ({ ...lock, version: schema.version + 1 }));
  const byTable = new Map([...(schema.lastWriteLocks ?? []), ...writeLocks].map((lock) => [lock.table, lock]));
  const lastWriteLocks = schema.tables.flatMap((table) => byTable.get(lockNameOf(table)) ?? []);
  return { ...schema, locks: [...(schema.locks ?? []), ...added], lastWriteLocks };
}

/** The table locks of one session, and its view of those of the others. */
export class TableLocks {
  isWaiting = false;
  private held: readonly TableLock[] = [];
  /** Is set while the schema may have the locks of `held`. */
  private hold: LockHold | undefined;
  /** The tables whose rows each transaction has changed. */
  private readonly written = new WeakMap<TrackedTransaction, Set<Table>>();

  /** @param limits returns what ends a wait of the running statement */
  constructor(
    private readonly shared: SharedState,
    private readonly connection: number,
    private readonly lease: LockLease,
    private readonly limits: () => { readonly interruption: Interruption; readonly timeoutMs: number },
  ) {}

  get isHolding(): boolean {
    return this.held.length > 0;
  }

  /** Takes all locks in one step, so that two sessions cannot deadlock. The session must hold none. */
  async lock(accesses: readonly TableAccess[]): Promise<void> {
    const { node, releases } = this.shared;
    await this.limits().interruption.wait(releases.untilDone(this.connection));
    const { connection } = this;
    this.held = accesses.map((access) => ({ table: lockNameOf(access), mode: access.mode, node: node.id, connection }));
    try {
      for (let obstacle = await this.tryToLock(); obstacle !== undefined; obstacle = await this.tryToLock())
        await (obstacle === 'change' ? this.untilNoChange() : this.untilReleased(obstacle));
      await this.untilNoLateCommit(node.current.version);
      await this.lease.confirm();
    } catch (error) {
      this.unlock().catch(() => undefined);
      throw error;
    }
  }

  /** @returns what is in the way, if anything: a lock, or an unfinished change of one of the tables */
  private async tryToLock(): Promise<TableLock | 'change' | undefined> {
    const { node } = this.shared;
    let other: TableLock | 'change' | undefined;
    // Without a lease, others would take the new locks for those of a dead server.
    await node.confirmSchema();
    const hold = (this.hold = this.lease.hold(node.term));
    const addLocks = (schema: Schema): Schema => {
      other = this.held.map(({ table, mode }) => this.conflictOf(schema, table, mode)).find(Boolean);
      if (this.meetsChange(schema)) other ??= 'change';
      return other === undefined ? withLocks(schema, this.held) : schema;
    };
    await changeSchema(node, addLocks, { isFirst: true });
    if (other === undefined) return undefined;
    await this.lease.end(hold);
    this.hold = undefined;
    return other;
  }

  private meetsChange(schema: Schema): boolean {
    const tables = schema.tables.filter((table) => this.held.some((lock) => lock.table === lockNameOf(table)));
    const ids = tables.map(({ id }) => id);
    return hasUnfinishedChange(schema, ids);
  }

  private untilNoChange(): Promise<void> {
    const { node } = this.shared;
    return this.until('another statement is changing the table', async () => {
      await node.refresh();
      return !this.meetsChange(node.current);
    });
  }

  /** A server whose lease has expired has not seen the locks, and its last commit may still be in flight. */
  private untilNoLateCommit(version: number): Promise<void> {
    const { client, times } = this.shared.node;
    return this.until('a server does not answer', async () =>
      client.run(async (transaction) =>
        (await readLeases(transaction)).every(
          (lease) => lease.version >= version || lease.expiresAtMs + times.commitMs < startTimeMs(transaction),
        ),
      ),
    );
  }

  async unlock(): Promise<void> {
    if (!this.isHolding) return;
    const { hold } = this;
    this.held = [];
    this.hold = undefined;
    if (hold === undefined) return;
    await this.shared.releases.run(this.connection, async () => {
      await this.lease.end(hold);
      await this.remove((lock) => this.isOwn(lock));
    });
    this.lease.check();
  }

  private remove(isRemoved: (lock: TableLock) => boolean, options?: ChangeOptions): Promise<void> {
    const edit = (schema: Schema): Schema => {
      const { locks = [], ...rest } = schema;
      const kept = locks.filter((lock) => !isRemoved(lock));
      if (kept.length === locks.length) return schema;
      return kept.length === 0 ? rest : { ...rest, locks: kept };
    };
    return changeSchema(this.shared.node, edit, options);
  }

  /**
   * Removes the locks of a server whose lease has expired. The lease is read again in the transaction of the change,
   * because the server may have returned and taken new locks.
   * @returns false if it has returned
   */
  private async removeOfDead(nodeId: string): Promise<boolean> {
    const write = async (transaction: ClientTransaction): Promise<void> => {
      const lease = (await readLeases(transaction)).find(({ node }) => node === nodeId);
      if (lease !== undefined && lease.expiresAtMs >= startTimeMs(transaction)) throw new ServerReturned();
    };
    try {
      await this.remove((lock) => lock.node === nodeId, { write });
      return true;
    } catch (error) {
      if (error instanceof ServerReturned) return false;
      throw error;
    }
  }

  /**
   * Checks that a statement may use a table.
   * @param isNamed whether the statement names the table. A cascade may reach tables that the session has not locked
   * @throws TableLocked; SqlError if the session has locks, but not the one that it needs
   */
  check(access: TableAccess, { isNamed = true, schema = this.shared.node.current } = {}): void {
    if (schema.locks === undefined && !this.isHolding) return;
    const table = lockNameOf(access);
    if (this.isHolding) {
      const own = this.held.filter((lock) => lock.table === table);
      if (own.length === 0 && isNamed)
        throw sqlError('ER_TABLE_NOT_LOCKED', `Table '${access.name}' was not locked with LOCK TABLES`);
      if (own.length > 0 && access.mode === 'write' && own.every(({ mode }) => mode === 'read'))
        throw sqlError(
          'ER_TABLE_NOT_LOCKED_FOR_WRITE',
          `Table '${access.name}' was locked with a READ lock and can't be updated`,
        );
    }
    const other = this.conflictOf(schema, table, access.mode);
    if (other !== undefined) throw new TableLocked(other);
  }

  /** Checks each table that the transaction is about to write, and notes it for `commit`. */
  watchWrites(tracked: TrackedTransaction): void {
    if (tracked.beforeWrite !== undefined) return;
    const tables = new Set<Table>();
    this.written.set(tracked, tables);
    tracked.beforeWrite = (table) => {
      this.check({ database: table.database, name: table.name, mode: 'write' }, { isNamed: false });
      tables.add(table);
    };
  }

  /**
   * Commits as soon as no other session has locked a table that the transaction writes. After a `WRITE` lock, it is
   * aborted instead: the holder relied on being the only writer, and neither of the two has seen the other's rows.
   */
  commit(tracked: TrackedTransaction): Promise<CommitOutcome> {
    const { node } = this.shared;
    const gate = (): Promise<void> | undefined => {
      if (node.current.locks === undefined && tracked.writeLocks.length === 0) return undefined;
      const tables = [...(this.written.get(tracked) ?? [])].map(lockNameOf);
      const other = tables.map((table) => this.conflictOf(node.current, table, 'write')).find(Boolean);
      if (other !== undefined) return this.untilReleased(other);
      const past = tracked.writeLocks.find((lock) => !this.isOwn(lock) && tables.includes(lock.table));
      if (past !== undefined) throw new TableLocked(past);
      return undefined;
    };
    return this.lease.commit(tracked, gate).catch((error: unknown) => {
      if (!(error instanceof TableLocked)) throw error;
      return { kind: 'aborted', reason: `another session has locked ${error.lock.table} during this transaction` };
    });
  }

  /** @throws SqlError ER_LOCK_WAIT_TIMEOUT after `lock_wait_timeout` */
  untilReleased(lock: TableLock): Promise<void> {
    const { node } = this.shared;
    return this.until(`connection ${lock.connection} has locked ${lock.table}`, async () => {
      await node.refresh();
      if (node.current.locks?.some((other) => isSameLock(other, lock)) !== true) return true;
      if ((await readLiveLeases(node)).some((lease) => lease.node === lock.node)) return false;
      return this.removeOfDead(lock.node);
    });
  }

  /** Waits for a schema change. @throws SqlError ER_LOCK_WAIT_TIMEOUT after `lock_wait_timeout` */
  untilUnblocked(block: Block): Promise<void> {
    return this.until(block.reason, async () => block.isOver(this.shared.node.current), BLOCK_POLL_MS_MAX);
  }

  private async until(reason: string, isOver: () => Promise<boolean>, pollMsMax = POLL_MS_MAX): Promise<void> {
    const { runtime } = this.shared.node;
    const { interruption, timeoutMs } = this.limits();
    const deadline = runtime.now() + timeoutMs;
    const backoff = new Backoff({ random: (n) => runtime.random(n), sleep: (ms) => interruption.sleep(ms) }, pollMsMax);
    while (!(await interruption.wait(isOver()))) {
      if (runtime.now() >= deadline)
        throw sqlError('ER_LOCK_WAIT_TIMEOUT', `Lock wait timeout exceeded; try restarting transaction (${reason})`);
      this.isWaiting = true;
      await backoff.wait().finally(() => (this.isWaiting = false));
    }
  }

  private conflictOf({ locks }: Schema, table: string, mode: TableLock['mode']): TableLock | undefined {
    return locks?.find((lock) => lock.table === table && !this.isOwn(lock) && [mode, lock.mode].includes('write'));
  }

  private isOwn({ node, connection }: TableLock): boolean {
    return node === this.shared.node.id && connection === this.connection;
  }
}
