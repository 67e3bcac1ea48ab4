import { RequestRefused } from '#cluster/client/request-refused';
import { Unavailable } from '#kit/unavailable';

import { commitTimestampOf } from './check-locks';
import { Aborted, type CommitOutcome } from './commit-outcome';
import type { CommitRequests } from './commit-requests';
import { inBackground } from './in-background';

/** The lock of the primary key has all other keys, so there must not be too many. TiDB has the same limit. */
export const ASYNC_COMMIT_KEYS_MAX = 256;

/**
 * Async commit: the transaction has committed as soon as all of its keys are locked. So its client waits for one phase
 * only. The stores decide on the commit timestamp: see `kvPrewriteEarly`.
 *
 * If the client crashes, others read from the lock of the primary key which locks there must be (`LockResolver`).
 */
export class AsyncCommit {
  constructor(private readonly requests: CommitRequests) {}

  /** @returns `undefined` if a store could not decide on a timestamp. Then the transaction must commit in two phases */
  async run(): Promise<CommitOutcome | undefined> {
    const { all, secondaries } = this.requests;
    try {
      const responses = await this.requests.prewrite(all, {
        useAsyncCommit: true,
        secondaries: secondaries.map(({ key }) => key),
      });
      return this.commitAt(commitTimestampOf(responses.map(({ minCommitTs }) => minCommitTs)));
    } catch (error) {
      if (error instanceof Aborted || error instanceof Unavailable || error instanceof RequestRefused)
        return this.settle(error);
      throw error;
    }
  }

  /** @param commitTimestamp 0: the locks do not decide */
  private commitAt(commitTimestamp: bigint): CommitOutcome | undefined {
    if (commitTimestamp === 0n) return undefined;
    inBackground(this.requests.commit(this.requests.all, commitTimestamp));
    return { kind: 'committed', commitTimestamp };
  }

  /**
   * A prewrite failed, or had no answer. Without an answer it may have locked the last key, and others may already have
   * found that the transaction has committed. So the client must not roll back what is locked. It decides as they do:
   * by the locks.
   */
  private async settle(error: Error): Promise<CommitOutcome | undefined> {
    const checked = await this.requests.checkLocks(this.requests.all);
    if (checked === undefined) return { kind: 'unknown' };
    const { commitTs, locks } = checked;
    if (commitTs > 0n) return this.commitAt(commitTs);
    if (locks !== undefined) return this.commitAt(commitTimestampOf(locks.map(({ minCommitTs }) => minCommitTs)));
    // After the lifetime, the record of a commit can be deleted.
    if (this.requests.isTooOld()) return { kind: 'unknown' };
    // A key without a lock is rolled back now. So nobody can commit the others any more.
    inBackground(this.requests.rollback());
    if (error instanceof RequestRefused) throw error;
    return { kind: 'aborted', reason: error.message };
  }
}
