import type { CommitOutcome } from '#cluster/client/transactions/commit-outcome';
import type { SchemaNode } from '#sql/catalogue/schema-node';
import type { TrackedTransaction } from '#sql/catalogue/tracked-transaction';
import { TypeKVError } from '#kit/errors';
import { sqlError } from '#kit/sql/errors';
import type { MemoryAccount } from '#sql/limits/memory-pool';

import { notCommitted, outcomeUnknown } from './error-for-client';
import type { Variables } from './variables';

export interface TransactionCharacteristics {
  readonly isReadOnly: boolean;
  /** Whether each statement has its own snapshot, as in READ COMMITTED. That satisfies READ UNCOMMITTED, too. */
  readonly renewsSnapshot: boolean;
}

interface OpenTransaction {
  tracked: TrackedTransaction;
  readonly characteristics: TransactionCharacteristics;
  /** `outdated`: the snapshot is unused, and older than a lock that the session has got or waited for. */
  snapshot: 'unused' | 'outdated' | 'used';
}

/** An estimate of the memory of a savepoint. */
const savepointBytes = (name: string): number => 128 + 2 * name.length;

/** The transaction that stays open between the statements of a session, and its savepoints. */
export class SessionTransaction {
  /** What `SET TRANSACTION` has chosen for the next transaction only. */
  private next: Partial<TransactionCharacteristics> | undefined;
  private open: OpenTransaction | undefined;
  /** The oldest is first. Names are in lower case. */
  private savepoints: { readonly name: string; readonly position: number }[] = [];
  /** The names in `savepoints`, so that a new name needs no search. Some programs never release a savepoint. */
  private readonly names = new Set<string>();

  constructor(
    private readonly node: SchemaNode,
    private readonly variables: Variables,
    private readonly memory: MemoryAccount,
    private readonly commitTracked: (tracked: TrackedTransaction) => Promise<CommitOutcome>,
  ) {}

  get isOpen(): boolean {
    return this.open !== undefined;
  }

  /** Those of the open transaction, or else of the next one. */
  get characteristics(): TransactionCharacteristics {
    return (
      this.open?.characteristics ?? {
        isReadOnly: this.next?.isReadOnly ?? this.variables.isOn('transaction_read_only'),
        renewsSnapshot:
          this.next?.renewsSnapshot ?? this.variables.value('transaction_isolation') !== 'REPEATABLE-READ',
      }
    );
  }

  /** Has no effect while a transaction is open. */
  chooseNext(chosen: Partial<TransactionCharacteristics>): void {
    this.next = { ...this.next, ...chosen };
  }

  forgetNext(): void {
    this.next = undefined;
  }

  /** @throws SqlError ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION in a read-only transaction */
  checkWritable(): void {
    if (this.characteristics.isReadOnly)
      throw sqlError('ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION', 'Cannot execute statement in a READ ONLY transaction');
  }

  /** Begins a transaction. None may be open. */
  async begin(chosen: Partial<TransactionCharacteristics> = {}): Promise<TrackedTransaction> {
    const characteristics = { ...this.characteristics, ...chosen };
    this.open = { tracked: await this.node.begin(), characteristics, snapshot: 'unused' };
    this.forgetNext();
    return this.open.tracked;
  }

  /** From now on, a lock no longer gives the open transaction a new snapshot. */
  keepSnapshot(): void {
    if (this.open !== undefined) this.open.snapshot = 'used';
  }

  /**
   * MySQL takes a snapshot at the first read, not at `BEGIN`. So a transaction that begins with `GET_LOCK`, or with the
   * wait for a table lock, must see what the last holder has written.
   */
  renewUnusedSnapshot(): void {
    if (this.open?.snapshot === 'unused') this.open.snapshot = 'outdated';
  }

  /** The transaction for a statement that uses tables. `undefined` if the statement runs in autocommit mode. */
  async forStatement(): Promise<TrackedTransaction | undefined> {
    const { open } = this;
    if (open === undefined) return this.variables.isOn('autocommit') ? undefined : this.begin();
    open.tracked.checkValid();
    const { transaction } = open.tracked;
    const canRestart = !transaction.hasMutations && !transaction.hasProtectedReads;
    if (open.snapshot === 'outdated' && canRestart) return this.restart();
    if (!open.characteristics.renewsSnapshot) return open.tracked;
    if (canRestart) return this.restart();
    await this.node.withSchema(async () => this.node.readsAt(await transaction.renewSnapshot()));
    return open.tracked;
  }

  /** Replaces a transaction without writes by a new one. So it does not conflict with the commits before now. */
  private async restart(): Promise<TrackedTransaction> {
    const open = this.open!;
    const tracked = await this.node.begin();
    this.node.end(open.tracked);
    open.tracked = tracked;
    if (open.snapshot === 'outdated') open.snapshot = 'unused';
    this.savepoints = this.savepoints.map(({ name }) => ({ name, position: tracked.transaction.savepoint() }));
    return tracked;
  }

  /** Runs a statement that writes. If it fails, it has no effect, and the transaction continues. */
  async write<Result>(
    tracked: TrackedTransaction,
    work: (tracked: TrackedTransaction) => Promise<Result>,
  ): Promise<Result> {
    const savepoint = tracked.transaction.savepoint();
    try {
      return await work(tracked);
    } catch (error) {
      tracked.transaction.rollbackTo(savepoint);
      throw error;
    } finally {
      if (this.savepoints.length === 0) tracked.transaction.releaseSavepoints();
    }
  }

  /**
   * Yields the rows of a query. If its locks make the transaction too large, it gives them back, so that the
   * transaction can still write. After any other error they stay, as in InnoDB.
   */
  async *read<Batch>({ transaction }: TrackedTransaction, rows: AsyncIterable<Batch>): AsyncGenerator<Batch> {
    const savepoint = transaction.savepoint();
    try {
      yield* rows;
    } catch (error) {
      if (error instanceof TypeKVError && error.code === 'InvalidArgument') transaction.rollbackTo(savepoint);
      throw error;
    }
  }

  /** Replaces an older savepoint of the same name. Has no effect in autocommit mode, outside of a transaction. */
  async setSavepoint(anyCase: string): Promise<void> {
    const tracked = this.open?.tracked ?? (await this.forStatement());
    if (tracked === undefined) return;
    const name = anyCase.toLowerCase();
    if (this.names.has(name)) this.savepoints.splice(this.indexOf(name), 1);
    else this.memory.take(savepointBytes(name));
    this.names.add(name);
    this.savepoints.push({ name, position: tracked.transaction.savepoint() });
  }

  /** Removes the savepoint and all later ones. @throws SqlError if the savepoint does not exist */
  releaseSavepoint(name: string): void {
    this.removeSavepoints(this.indexOf(name));
  }

  /** Keeps the savepoint, and removes all later ones. @throws SqlError if the savepoint does not exist */
  rollbackTo(name: string): void {
    this.removeSavepoints(this.indexOf(name) + 1);
    this.open!.tracked.transaction.rollbackTo(this.savepoints.at(-1)!.position);
  }

  private removeSavepoints(start: number): void {
    for (const { name } of this.savepoints.splice(start)) {
      this.names.delete(name);
      this.memory.adjust(-savepointBytes(name));
    }
  }

  private indexOf(name: string): number {
    const lowerCase = name.toLowerCase();
    const index = this.savepoints.findLastIndex((savepoint) => savepoint.name === lowerCase);
    if (index < 0) throw sqlError('ER_SP_DOES_NOT_EXIST', `SAVEPOINT ${name} does not exist`);
    return index;
  }

  /** @throws SqlError if the transaction conflicts with another one, or if the outcome of the commit is unknown */
  async commit(): Promise<void> {
    const tracked = this.take();
    if (tracked === undefined) return;
    const outcome = await this.commitTracked(tracked);
    if (outcome.kind === 'aborted') throw notCommitted(outcome.reason, outcome.isUnanswered);
    if (outcome.kind === 'unknown') throw outcomeUnknown();
  }

  rollback(): void {
    const tracked = this.take();
    if (tracked !== undefined) this.node.end(tracked);
  }

  private take(): TrackedTransaction | undefined {
    const tracked = this.open?.tracked;
    this.open = undefined;
    this.removeSavepoints(0);
    this.forgetNext();
    return tracked;
  }
}
