import type { WriteOperation } from '#kit/engine';
import type { StorageReader } from '#kit/storage';

/**
 * A transaction's state during one request: the snapshot that the request reads, and the batch that it will write. The
 * functions of lab4a read and change it.
 */
export interface MvccTransaction {
  /**
   * A snapshot of the region. It does not see the operations in `batch`. Its iterators return only keys of the region.
   */
  readonly reader: StorageReader;
  /** Identifies the transaction. It reads the versions that were committed up to this timestamp. */
  readonly startTimestamp: bigint;
  /** The operations of this request, in the order in which they take effect. */
  readonly batch: WriteOperation[];
}

/**
 * The data of the regions on a store, for the requests of transactions.
 *
 * Any call of `read` or `update` can reject, for example because the region has a new leader. The batch may or may not
 * have been written then. A handler passes the error on unchanged, so that the client sends its request again.
 */
export interface MvccStore {
  /** Runs a request that only reads, on a snapshot. `request` must not add to the batch. */
  read<Response>(
    startTimestamp: bigint,
    request: (transaction: MvccTransaction) => Promise<Response>,
  ): Promise<Response>;

  /**
   * Runs a request that reads and writes. It holds the **latches** of `keys` until its batch is written: another
   * request that has one of these keys waits, and then sees this batch. Requests without a common key do not wait for
   * each other.
   *
   * The snapshot is opened after the latches were acquired. If `request` throws, nothing is written. All of the batch
   * is written or nothing.
   *
   * @param keys the user keys whose locks, writes or values the request changes
   * @returns the response of `request`, after the batch is durable
   */
  update<Response>(
    startTimestamp: bigint,
    keys: readonly Uint8Array[],
    request: (transaction: MvccTransaction) => Promise<Response>,
  ): Promise<Response>;
}
