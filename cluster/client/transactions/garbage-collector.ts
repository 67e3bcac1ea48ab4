import { cover } from '#cluster/coverage';
import type { StoreMethods } from '#cluster/services/store-methods';
import { EMPTY_BYTES } from '#kit/bytes';
import type { SchedulerClient } from '#kit/scheduler-client';
import { lockKey } from '#kit/mvcc/keys';
import { unavailableAfter } from '#cluster/client/store-connection';
import { Unavailable } from '#kit/unavailable';
import type { Context } from '#kit/wire/kvrpc';
import type { Region } from '#kit/wire/meta';

import { EntryLimit } from './entry-limit';
import { LockResolver } from './lock-resolver';
import { type TransactionOptions, transactionOptions } from './transaction-options';

/** The pause after a collection that failed, in milliseconds. */
const RETRY_MS = 10_000;

/** The maximum number of locks that one request returns. */
const LOCKS_PER_REQUEST_MAX = 256;

/**
 * Deletes old MVCC versions in the whole cluster. One collector is enough, but several can run safely.
 *
 * The **safe point** is a timestamp so old that all transactions that started before it have ended: clients abort a
 * transaction after `lifetimeMs`. The collector first resolves the remaining locks up to the safe point. Then it
 * deletes the versions that no later transaction can read.
 */
export class GarbageCollector {
  private readonly options: Required<TransactionOptions>;
  private readonly resolver: LockResolver;
  private readonly lockLimit = new EntryLimit(LOCKS_PER_REQUEST_MAX);

  constructor(
    options: TransactionOptions,
    private readonly scheduler: Pick<SchedulerClient, 'updateGcSafePoint'>,
  ) {
    this.options = transactionOptions(options);
    this.resolver = new LockResolver(this.options);
  }

  /**
   * Runs one collection. It takes a timestamp, waits for twice the lifetime of transactions, and then uses that
   * timestamp as the safe point.
   *
   * @returns the safe point
   * @throws Unavailable if a store or the scheduler does not answer. Some versions may be deleted by then; the next
   *   collection deletes the rest
   */
  async collect(): Promise<bigint> {
    const present = await this.options.timestamp();
    // We wait instead of subtracting the lifetime from the timestamp, because the scheduler's clock can jump. The
    // factor 2 allows for clock drift, and for requests of a just aborted transaction that are still in flight.
    await this.options.runtime.sleep(2 * this.options.lifetimeMs);
    const safePoint = await this.scheduler.updateGcSafePoint(present);
    await this.inEachRegion((startKey) => this.endTransactions(startKey, safePoint));
    await this.inEachRegion((startKey) => this.deleteVersions(startKey, safePoint));
    cover('old versions were collected');
    return safePoint;
  }

  /** Collects in a loop, until the returned function is called. @param log receives errors other than `Unavailable` */
  start(log: (message: string) => void): () => void {
    let isStopped = false;
    const loop = async (): Promise<void> => {
      while (!isStopped) {
        try {
          await this.collect();
        } catch (error) {
          if (!(error instanceof Unavailable) && !isStopped)
            log(`old versions cannot be deleted now: ${(error as Error).message}`);
          await this.options.runtime.sleep(RETRY_MS);
        }
      }
    };
    void loop();
    return () => (isStopped = true);
  }

  /**
   * Calls `work` repeatedly until it has covered all keys of transactions.
   * @param work processes keys from `startKey` on, within one region. It returns the key at which to continue, or an
   *   empty key at the end
   */
  private async inEachRegion(work: (startKey: Uint8Array) => Promise<Uint8Array>): Promise<void> {
    const { keyPrefix } = this.options;
    // Start at the prefix of transactions. The keys before it belong to the raw API and have no versions.
    let key = keyPrefix.length === 0 ? EMPTY_BYTES : lockKey(keyPrefix);
    do key = await work(key);
    while (key.length > 0);
  }

  private async endTransactions(regionKey: Uint8Array, maxVersion: bigint): Promise<Uint8Array> {
    const fields = { maxVersion, startKey: this.options.keyPrefix, endKey: EMPTY_BYTES };
    for (;;) {
      const { response, region } = await this.lockLimit.fit(LOCKS_PER_REQUEST_MAX, (limit) =>
        this.send('kvScanLock', regionKey, (context) => ({ context, ...fields, limit })),
      );
      if (response.locks.length === 0) return region.endKey;
      if (response.locks.length === LOCKS_PER_REQUEST_MAX) cover('a collection reached its limit of locks');
      await this.resolver.endAll(response.locks);
    }
  }

  private async deleteVersions(startKey: Uint8Array, safePoint: bigint): Promise<Uint8Array> {
    const { response, region } = await this.send('kvGC', startKey, (context) => ({ context, safePoint, startKey }));
    return response.nextKey.length > 0 ? response.nextKey : region.endKey;
  }

  private async send<Method extends 'kvScanLock' | 'kvGC'>(
    method: Method,
    regionKey: Uint8Array,
    request: (context: Context) => StoreMethods[Method]['request'],
  ): Promise<{ readonly response: StoreMethods[Method]['response']; readonly region: Region }> {
    const reply = await this.options.requests.send(method, regionKey, request);
    if (reply.kind === 'answered') return reply;
    throw unavailableAfter(reply, `a region does not answer ${method}`);
  }
}
