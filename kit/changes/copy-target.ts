/** The cluster into which a feed is copied (part lab6c). */
export interface CopyTarget {
  /**
   * Runs `work` in a transaction, and commits it. After a conflict with another transaction, it runs `work` again. All
   * writes are marked as copies.
   *
   * It rejects if the commit has no answer: the transaction may have committed, or not. Then the copier starts again,
   * from the position in the target. Let the error pass.
   */
  run(work: (transaction: CopyTransaction) => Promise<void>): Promise<void>;
}

/** A transaction of the target. Its writes take effect together, or not at all. */
export interface CopyTransaction {
  put(key: Uint8Array, value: Uint8Array): void;
  /** Deleting a key that does not exist is not an error. */
  delete(key: Uint8Array): void;
  /** The timestamp of the source up to which the target has all changes. */
  position(): Promise<bigint>;
  /** Stores the position in the target, atomically with the other writes of this transaction. */
  setPosition(position: bigint): void;
}
