import type { SchemaNode } from '#sql/catalogue/schema-node';
import type { TransactionUse } from '#sql/catalogue/transaction-use';
import { conflict, SqlError } from '#kit/sql/errors';

import { outcomeUnknown } from './error-for-client';

/** The transaction that stays open between the statements of a session, and its savepoints. */
export class SessionTransaction {
  private use: TransactionUse | undefined;
  /** The savepoints, by lower-case name. */
  private readonly savepoints = new Map<string, number>();

  constructor(private readonly node: SchemaNode) {}

  get isOpen(): boolean {
    return this.use !== undefined;
  }

  /** Begins a transaction. If one is already open, it is committed first, as in MySQL. */
  async begin(): Promise<void> {
    await this.commit();
    this.use = await this.node.begin();
  }

  /**
   * The transaction for the next statement. `undefined` if the statement runs in autocommit mode, outside of a
   * transaction.
   */
  async forStatement(isAutocommit: boolean): Promise<TransactionUse | undefined> {
    this.use?.checkValid();
    if (this.use === undefined && !isAutocommit) this.use = await this.node.begin();
    return this.use;
  }

  /** Runs a statement that writes. If it fails, it has no effect, and the transaction continues. */
  async write<Result>(use: TransactionUse, work: (use: TransactionUse) => Promise<Result>): Promise<Result> {
    const savepoint = use.transaction.savepoint();
    try {
      return await work(use);
    } catch (error) {
      use.transaction.rollbackTo(savepoint);
      throw error;
    } finally {
      if (this.savepoints.size === 0) use.transaction.releaseSavepoints();
    }
  }

  /** Has no effect outside of a transaction. */
  setSavepoint(name: string): void {
    if (this.use !== undefined) this.savepoints.set(name.toLowerCase(), this.use.transaction.savepoint());
  }

  /** @throws SqlError if the savepoint does not exist */
  releaseSavepoint(name: string): void {
    this.savepointNamed(name);
    this.savepoints.delete(name.toLowerCase());
  }

  private savepointNamed(name: string): number {
    const found = this.savepoints.get(name.toLowerCase());
    if (found === undefined) throw new SqlError(1305, '42000', `SAVEPOINT ${name} does not exist`);
    return found;
  }

  /** @throws SqlError if the transaction conflicts with another one, or if the outcome of the commit is unknown */
  async commit(): Promise<void> {
    const { use } = this;
    if (use === undefined) return;
    this.use = undefined;
    this.savepoints.clear();
    const outcome = await this.node.commit(use);
    if (outcome.kind === 'aborted') throw conflict(outcome.reason);
    if (outcome.kind === 'unknown') throw outcomeUnknown();
  }

  /**
   * Rolls back to a savepoint, or rolls back the whole transaction if no savepoint is given.
   * @throws SqlError if the savepoint does not exist
   */
  rollback(savepoint?: string): void {
    if (savepoint !== undefined) {
      const position = this.savepointNamed(savepoint);
      this.use?.transaction.rollbackTo(position);
      return;
    }
    if (this.use !== undefined) this.node.end(this.use);
    this.use = undefined;
    this.savepoints.clear();
  }
}
