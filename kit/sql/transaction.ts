import type { KeyRange, KeyValue } from '#kit/engine';

/**
 * The transaction in which a statement runs, with snapshot isolation. All reads see the data as of its start, and its
 * own writes. Its writes take effect together when the server commits it, or not at all. If another transaction has
 * written or locked one of the same keys since the start, only one of the two commits.
 *
 * Reads reject with `Unavailable` if a store does not answer. Then the server repeats the statement, or ends the
 * transaction.
 */
export interface SqlTransaction {
  /** The value of the key; `undefined` if the key does not exist. */
  get(key: Uint8Array): Promise<Uint8Array | undefined>;

  /** The first `limit` entries of the range, in ascending order of keys. */
  scan(range: KeyRange & { readonly limit: number }): Promise<readonly KeyValue[]>;

  put(key: Uint8Array, value: Uint8Array): void;

  /**
   * Deletes the key if it exists. Even if it does not exist, the transaction conflicts with others that write the key.
   */
  delete(key: Uint8Array): void;

  /** Makes the transaction conflict with others that write or lock the key, without changing it. */
  lock(key: Uint8Array): void;
}
