import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { FAST_COMMITS } from '#cluster/profiles';
import { type ClusterClient, LOCK_TTL_MS } from './cluster-client';
import type { KeyValue } from '#kit/engine';

import { type Bytes, type Data, type ScanOptions, Transaction } from './data';
import { RawData, type RawOperations } from './raw-data';

/**
 * The data of a cluster. `get`, `put`, `delete` and `scan` are transactions with one operation each. So they see what
 * other transactions have written, and the other way round.
 *
 * All methods reject with `NotCommitted` or `Unavailable` if the cluster does not answer in time: then nothing was
 * written. They reject with `OutcomeUnknown` if a write may have taken effect, and with `RequestRefused` or
 * `TypeKVError` if a request is invalid, or after `close`.
 */
export class Database implements Data {
  /** The raw key space, which transactions do not see. A cluster without a scheduler has only raw data. */
  readonly raw: RawOperations;
  readonly #cluster: ClusterClient;
  readonly #timeoutMs: number;
  /** The work that removes the locks of transactions that have ended. */
  readonly #finishing = new Set<Promise<unknown>>();
  #transactions: TransactionClient | undefined;

  /** @internal */
  constructor(cluster: ClusterClient, timeoutMs: number) {
    this.#cluster = cluster;
    this.#timeoutMs = timeoutMs;
    this.raw = new RawData(cluster.keys({ timeoutMs }));
  }

  /**
   * Runs `work` in a transaction, and commits it. After a conflict with another transaction, it runs `work` again with
   * a new one. So `work` should have no effect besides the transaction. If `work` throws, nothing is written.
   *
   * @returns the result of `work`
   * @throws NoTransactions if the cluster has no scheduler
   */
  async transaction<Result>(work: (transaction: Transaction) => Promise<Result> | Result): Promise<Result> {
    return this.#client.run(async (transaction) => work(new Transaction(transaction)), this.#timeoutMs);
  }

  get(key: Bytes): Promise<Uint8Array | undefined> {
    return this.transaction((transaction) => transaction.get(key));
  }

  put(key: Bytes, value: Bytes): Promise<void> {
    return this.transaction((transaction) => transaction.put(key, value));
  }

  delete(key: Bytes): Promise<void> {
    return this.transaction((transaction) => transaction.delete(key));
  }

  /** Scans one snapshot, taken when the iteration begins. The iteration must end within 10 minutes. */
  async *scan(options?: ScanOptions): AsyncGenerator<KeyValue> {
    yield* new Transaction(await this.#client.begin()).scan(options);
  }

  /**
   * Closes the connections. Open connections keep the process alive.
   *
   * A commit returns before its locks are removed. `close` waits for that, so that other clients need not wait until
   * the locks expire. It waits at most that long itself: three seconds.
   */
  async close(): Promise<void> {
    if (this.#finishing.size > 0) {
      let timer: NodeJS.Timeout | undefined;
      const expired = new Promise((resolve) => (timer = setTimeout(resolve, LOCK_TTL_MS)));
      await Promise.race([Promise.allSettled(this.#finishing), expired]);
      clearTimeout(timer);
    }
    this.#cluster.close();
  }

  get #client(): TransactionClient {
    const timeoutMs = this.#timeoutMs;
    return (this.#transactions ??= this.#cluster.transactions({
      timeoutMs,
      lockWaitMs: timeoutMs,
      ...FAST_COMMITS,
      finishesLater: (work) => {
        const forget = (): boolean => this.#finishing.delete(work);
        this.#finishing.add(work);
        work.then(forget, forget);
      },
    }));
  }
}
