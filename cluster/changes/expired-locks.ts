import { cover } from '#cluster/coverage';
import { LockResolver } from '#cluster/client/transactions/lock-resolver';
import { type TransactionOptions, transactionOptions } from '#cluster/client/transactions/transaction-options';
import { EMPTY_BYTES, compareBytes } from '#kit/bytes';
import type { KeyRange } from '#kit/engine';
import { firstUserKeyFrom, lockKey } from '#kit/mvcc/keys';
import { unavailableAfter } from '#cluster/client/store-connection';
import { Unavailable } from '#kit/unavailable';

/** The maximum number of locks that one call resolves per region. */
const LOCKS_MAX = 256;

/** Resolves the expired locks of crashed clients. A lock keeps the resolved timestamp of a feed from advancing. */
export class ExpiredLocks {
  private readonly options: Required<TransactionOptions>;
  private readonly resolver: LockResolver;

  constructor(options: TransactionOptions) {
    this.options = transactionOptions(options);
    this.resolver = new LockResolver(this.options);
  }

  /**
   * Resolves the expired locks in the range whose start timestamp is at most `maxVersion`. If a store does not answer,
   * the remaining locks are left for the next call.
   */
  async end(range: KeyRange, maxVersion: bigint): Promise<void> {
    try {
      let next: Uint8Array | undefined = range.start ?? EMPTY_BYTES;
      while (next !== undefined) next = await this.endFrom(next, range.end ?? EMPTY_BYTES, maxVersion);
    } catch (error) {
      if (!(error instanceof Unavailable)) throw error;
    }
  }

  /**
   * Resolves the expired locks in the region of `startKey`.
   * @returns the first key of the next region; `undefined` after the last region
   */
  private async endFrom(startKey: Uint8Array, endKey: Uint8Array, maxVersion: bigint): Promise<Uint8Array | undefined> {
    const fields = { startKey, endKey, maxVersion, limit: LOCKS_MAX };
    const reply = await this.options.requests.send('kvScanLock', lockKey(startKey), (context) => ({
      context,
      ...fields,
    }));
    if (reply.kind !== 'answered') throw unavailableAfter(reply, 'a region does not answer kvScanLock');
    if (reply.response.locks.length === LOCKS_MAX) cover('a feed reached its limit of locks');
    if (reply.response.locks.length > 0) await this.resolver.endExpired(reply.response.locks);
    const end = reply.region.endKey;
    const isLast = end.length === 0 || (endKey.length > 0 && compareBytes(end, lockKey(endKey)) >= 0);
    return isLast ? undefined : firstUserKeyFrom(end);
  }
}
