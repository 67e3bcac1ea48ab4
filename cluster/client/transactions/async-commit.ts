import { cover } from '#cluster/coverage';
import { RequestRefused } from '#cluster/client/request-refused';
import { Unavailable } from '#kit/unavailable';

import { commitTimestampOf } from './check-locks';
import { Aborted, abortedBy, type CommitOutcome } from './commit-outcome';
import type { CommitRequests } from './commit-requests';
import { KEYS_PER_REQUEST_MAX, REQUEST_BYTES_MAX } from './requests-by-region';
import type { TransactionOptions } from './transaction-options';

/**
 * Async commit: the transaction is committed as soon as all of its keys are locked, so the client waits only for the
 * prewrites. The stores choose the commit timestamp (see `kvPrewriteWithTimestamp`). The primary lock lists all keys.
 * If the client crashes, a `LockResolver` checks their locks to determine the outcome.
 */
export class AsyncCommit {
  constructor(
    private readonly options: Pick<Required<TransactionOptions>, 'extendsAsyncLocks'>,
    private readonly requests: CommitRequests,
  ) {}

  /**
   * Whether a transaction fits into one request per region. The primary lock lists all keys, and in a larger
   * transaction the second phase is only a small part of the time.
   */
  static fits({ all, bytes }: CommitRequests): boolean {
    if (all.length <= KEYS_PER_REQUEST_MAX && bytes <= REQUEST_BYTES_MAX) return true;
    cover('a transaction was too large for async commit');
    return false;
  }

  /**
   * Runs the protocol.
   * @returns `undefined` if a store could not choose a commit timestamp. The caller must then fall back to two-phase
   *   commit
   */
  async run(): Promise<CommitOutcome | undefined> {
    const { all, secondaries } = this.requests;
    // A slow region must not let the primary lock expire: a reader would then roll back the keys that are not locked.
    const heartbeat = this.requests.heartbeat();
    if (this.options.extendsAsyncLocks) heartbeat.start({ awaitsLock: true });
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
    } finally {
      heartbeat.stop();
    }
  }

  /**
   * Reports the transaction as committed, and turns its locks into commit records in the background.
   * @param commitTimestamp 0 if a store could not choose one. Then the result is `undefined`: fall back to two-phase
   *   commit
   */
  private commitAt(commitTimestamp: bigint): CommitOutcome | undefined {
    if (commitTimestamp === 0n) return undefined;
    cover('a transaction used async commit');
    this.requests.commitLater(this.requests.all, commitTimestamp);
    return { kind: 'committed', commitTimestamp };
  }

  /**
   * Determines the outcome after a prewrite has failed or timed out. An unanswered prewrite may have locked the last
   * key, and another client may already treat the transaction as committed. So this client must not simply roll back.
   * It checks the locks, as a `LockResolver` would.
   */
  private async settle(error: Error): Promise<CommitOutcome | undefined> {
    const checked = await this.requests.checkLocks(this.requests.all);
    if (checked === undefined) return { kind: 'unknown' };
    const { commitTs, locks } = checked;
    if (commitTs > 0n) return this.commitAt(commitTs);
    if (locks !== undefined) return this.commitAt(commitTimestampOf(locks.map(({ minCommitTs }) => minCommitTs)));
    // If all prewrites were answered, a conflict proves that a key was never locked. That saves a request.
    const isRefused = error instanceof Aborted && !this.requests.hasLostPrewrite;
    const isInDoubt = isRefused ? this.requests.isTooOld() : await this.requests.mayBeCollected();
    if (isInDoubt) return { kind: 'unknown' };
    // `checkLocks` has rolled back a key that had no lock. The transaction can never commit now, so it is safe to roll
    // back the other keys.
    this.requests.finishLater(this.requests.rollback());
    if (error instanceof RequestRefused) throw error;
    return abortedBy(error);
  }
}
