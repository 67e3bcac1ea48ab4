import { Unreachable } from '#cluster/client/connection-problem';
import { Backoff } from '#cluster/client/backoff';
import { SingleFlight } from '#cluster/client/single-flight';
import { MORE_LOCKS } from '#cluster/services/store-methods';
import { MAX_TIMESTAMP, lockKey } from '#kit/mvcc/keys';
import { printTimestamp } from '#kit/timestamp';
import { Unavailable } from '#kit/unavailable';
import { decomposeTimestamp } from '#kit/timestamp';
import type { CheckTxnStatusResponse, LockInfo } from '#kit/wire/kvrpc';

import { type CheckedLocks, checkLocks, commitTimestampOf } from './check-locks';
import { LockWaitTimeout } from './commit-outcome';
import { regionSetName, sendByRegion } from './requests-by-region';
import type { TransactionOptions } from './transaction-options';

/**
 * The status of a transaction: in progress if `lockTtl` is positive, committed if `commitVersion` is positive, and
 * rolled back if both are 0.
 */
type Status = Pick<CheckTxnStatusResponse, 'lockTtl' | 'commitVersion'>;

/**
 * Resolves locks that other transactions have left: reads the status of the transaction from its primary key, and then
 * commits or rolls back its other locks (Percolator, section 2.2). A transaction whose locks have not expired is left
 * alone.
 */
export class LockResolver {
  private readonly resolutions = new SingleFlight<string, boolean>();

  constructor(private readonly options: Required<TransactionOptions>) {}

  /**
   * Repeats `attempt` until it meets no lock of another transaction. Between the attempts it resolves the locks, and
   * waits for those of transactions in progress.
   *
   * @param attempt returns the locks that it met; an empty array ends the repetition
   * @param beforeWaiting is called with the locks of transactions in progress. If it throws, this call ends
   * @throws Unavailable if a transaction still has locks after `lockWaitMs`, or if a store or the scheduler does not
   *   answer
   */
  async untilUnlocked(
    attempt: () => Promise<readonly LockInfo[]>,
    beforeWaiting: (locks: readonly LockInfo[]) => void = () => undefined,
  ): Promise<void> {
    const { runtime, lockWaitMs } = this.options;
    const backoff = new Backoff(runtime);
    const met = new Set<bigint>();
    let deadline = 0;
    for (let locks = await attempt(); locks.length > 0; locks = await attempt()) {
      // A scan can meet the locks of many crashed clients, one after the other. If all locks belong to transactions
      // that no earlier attempt has met, the caller is making progress, so the deadline restarts.
      if (!locks.some(({ lockVersion }) => met.has(lockVersion))) deadline = runtime.now() + lockWaitMs;
      for (const { lockVersion } of locks) met.add(lockVersion);
      if (runtime.now() >= deadline)
        throw new LockWaitTimeout(
          `the lock of transaction ${printTimestamp(locks[0]!.lockVersion)} did not end in ${lockWaitMs} ms`,
        );
      const remaining = await this.resolveAll(locks, await this.options.timestamp());
      if (remaining.length === 0) continue;
      beforeWaiting(remaining);
      await backoff.wait();
    }
  }

  /**
   * Commits or rolls back the transactions that own the locks, even if the locks have not expired.
   * @throws Unavailable if a store does not answer
   */
  async endAll(locks: readonly LockInfo[]): Promise<void> {
    const remaining = await this.resolveAll(locks, MAX_TIMESTAMP);
    if (remaining.length > 0) throw new Unavailable('the locks of old transactions cannot be resolved now');
  }

  /**
   * Ends the transactions whose locks have expired, and leaves the others alone.
   * @throws Unavailable if a store or the scheduler does not answer
   */
  async endExpired(locks: readonly LockInfo[]): Promise<void> {
    await this.resolveAll(locks, await this.options.timestamp());
  }

  /**
   * Resolves the locks, one transaction after the other.
   * @param now the timestamp against which TTLs are checked
   * @returns the locks that could not be resolved
   */
  private async resolveAll(locks: readonly LockInfo[], now: bigint): Promise<LockInfo[]> {
    const transactions = new Map<bigint, LockInfo[]>();
    for (const lock of locks) {
      if (!transactions.has(lock.lockVersion)) transactions.set(lock.lockVersion, []);
      transactions.get(lock.lockVersion)!.push(lock);
    }
    const isShared = this.options.requests.windows !== undefined && now !== MAX_TIMESTAMP;
    const remaining: LockInfo[][] = [];
    for (const ofOne of transactions.values())
      if (!(await (isShared ? this.resolveShared(ofOne, now) : this.resolve(ofOne, now)))) remaining.push(ofOne);
    return remaining.flat();
  }

  /**
   * Like `resolve`, but callers that have met the same transaction in the same regions share one call. The result may
   * be outdated, or be about other keys. That is safe, because it only decides how soon the caller tries again.
   */
  private async resolveShared(locks: readonly LockInfo[], now: bigint): Promise<boolean> {
    const name = `${locks[0]!.lockVersion} in ${await regionSetName(this.options.requests, locks)}`;
    return this.resolutions.run(name, () => this.resolve(locks, now));
  }

  /**
   * Commits or rolls back the locks of one transaction, unless it is still in progress.
   * @returns whether the locks are gone
   */
  private async resolve(locks: readonly LockInfo[], now: bigint): Promise<boolean> {
    const { primaryLock, lockVersion: startVersion, useAsyncCommit } = locks[0]!;
    const status = useAsyncCommit
      ? this.statusOfAsyncCommit(locks[0]!, now)
      : this.statusOf(primaryLock, startVersion, now);
    const { lockTtl, commitVersion } = await status;
    if (lockTtl > 0) return false;
    for (;;) {
      const replies = await sendByRegion(this.options.requests, locks, {
        method: 'kvResolveLock',
        request: (context) => ({ context, startVersion, commitVersion }),
      });
      if (replies.some((reply) => reply.kind === 'answered' && reply.response.error?.retryable === MORE_LOCKS))
        continue;
      return replies.every((reply) => reply.kind === 'answered' && reply.response.error === undefined);
    }
  }

  /**
   * The status of an async-commit transaction. It is committed if all keys that its primary lock lists are locked. A
   * key without a lock is rolled back, so that a late prewrite cannot change the outcome.
   */
  private async statusOfAsyncCommit(lock: LockInfo, now: bigint): Promise<Status> {
    const { primaryLock: primaryKey, lockVersion: startVersion, lockTtl } = lock;
    if (!isExpired(lock, now)) return { lockTtl, commitVersion: 0n };
    const ofPrimary = await this.locksOf(startVersion, [primaryKey]);
    const primary = ofPrimary.locks?.[0];
    if (primary === undefined) return { lockTtl: 0, commitVersion: ofPrimary.commitTs };
    if (!isExpired(primary, now)) return { lockTtl, commitVersion: 0n };
    const { commitTs, locks } = await this.locksOf(startVersion, primary.secondaries);
    if (locks === undefined) return { lockTtl: 0, commitVersion: commitTs };
    const commitVersion = commitTimestampOf([primary, ...locks].map(({ minCommitTs }) => minCommitTs));
    // If a lock has no `minCommitTs`, the client has fallen back to two-phase commit. Then the primary key determines
    // the status.
    return commitVersion === 0n ? this.statusOf(primaryKey, startVersion, now) : { lockTtl: 0, commitVersion };
  }

  private async locksOf(startVersion: bigint, keys: readonly Uint8Array[]): Promise<CheckedLocks> {
    const { requests, runtime } = this.options;
    const beganAt = runtime.now();
    const checked = await checkLocks(requests, startVersion, keys);
    if (checked === undefined)
      throw new Unreachable(
        `the locks of transaction ${printTimestamp(startVersion)} cannot be read: a region does not answer`,
        requests.problems.since(beganAt),
      );
    return checked;
  }

  private async statusOf(primaryKey: Uint8Array, lockTs: bigint, currentTs: bigint): Promise<Status> {
    const request = { primaryKey, lockTs, currentTs };
    const reply = await this.options.requests.send('kvCheckTxnStatus', lockKey(primaryKey), (context) => ({
      context,
      ...request,
    }));
    if (reply.kind === 'answered') return reply.response;
    throw new Unreachable(
      `the status of transaction ${printTimestamp(lockTs)} cannot be read: ` +
        'the region of its primary key does not answer',
      reply.problems,
    );
  }
}

function isExpired({ lockVersion, lockTtl }: LockInfo, now: bigint): boolean {
  return decomposeTimestamp(now).physicalMs - decomposeTimestamp(lockVersion).physicalMs > lockTtl;
}
