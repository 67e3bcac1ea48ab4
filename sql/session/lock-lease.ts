import type { CommitOutcome } from '#cluster/client/transactions/commit-outcome';
import { type SqlError, sqlError } from '#kit/sql/errors';
import { Unavailable } from '#kit/unavailable';
import type { SchemaNode } from '#sql/catalogue/schema-node';
import type { TrackedTransaction } from '#sql/catalogue/tracked-transaction';

export function lockLapsed(): SqlError {
  return sqlError(
    'ER_CONNECTION_KILLED',
    'Connection was killed: its locks (GET_LOCK or LOCK TABLES) have expired, because the SQL server did not reach ' +
      'the cluster for too long. Uncommitted changes were rolled back. Connect again, take the locks, and read again',
  );
}

/** A named lock, or the table locks of a session. `term` is the term of the lease in which the session took it. */
export interface LockHold {
  readonly term: number;
}

/**
 * Ties a session to the lease of its server while it has locks. Other servers take a lock for free once that lease has
 * expired. In MySQL, a lock lasts as long as its connection, and programs do not expect to lose it. So the session
 * commits only within the term of the lease in which it took its locks, and it ends with that term.
 */
export class LockLease {
  /** A hold whose term has ended stays here forever. */
  private readonly holds = new Set<LockHold>();
  /** The commits under a lock that got no answer. */
  private unanswered: TrackedTransaction[] = [];

  constructor(private readonly node: SchemaNode) {}

  /** Whether the server knows that a lock has lapsed. After a pause, it learns that only from the cluster. */
  get hasLapsed(): boolean {
    for (const { term } of this.holds) if (term !== this.node.term) return true;
    return false;
  }

  /** @param term that of the lease before the transaction that takes the lock began */
  hold(term: number): LockHold {
    const hold = { term };
    this.holds.add(hold);
    return hold;
  }

  /**
   * Ends a hold, if a fresh timestamp proves that it has lasted until now. Otherwise a release would hide a lapse.
   * @throws Unavailable while a delayed request can still commit a transaction that relies on the lock
   */
  async end(hold: LockHold): Promise<void> {
    await this.node.confirmSchema();
    if (hold.term !== this.node.term) return;
    this.unanswered = this.unanswered.filter((tracked) => this.node.isInDoubt(tracked));
    if (this.unanswered.length > 0)
      throw new Unavailable('an earlier commit has no answer, so the lock is released only in a few seconds');
    this.holds.delete(hold);
  }

  /** @throws SqlError ER_CONNECTION_KILLED if the server knows that a lock has lapsed */
  check(): void {
    if (this.hasLapsed) throw lockLapsed();
  }

  /** Like `check`, but it asks the cluster first. */
  async confirm(): Promise<void> {
    if (this.holds.size > 0) await this.node.confirmSchema();
    this.check();
  }

  /** Like `SchemaNode.commit`. @throws SqlError ER_CONNECTION_KILLED if a lock has lapsed before the commit */
  async commit(tracked: TrackedTransaction, gate?: () => Promise<void> | undefined): Promise<CommitOutcome> {
    const outcome = await this.node.commit(tracked, () => {
      this.check();
      tracked.needsLeaseTerm = this.holds.size > 0;
      return gate?.();
    });
    if (!tracked.needsLeaseTerm) return outcome;
    if (outcome.kind === 'unknown') this.unanswered.push(tracked);
    if (outcome.kind === 'aborted' && outcome.isUnanswered !== true) await this.confirm();
    return outcome;
  }
}
