/** The cluster into which a feed is copied (part lab6c). */
export interface CopyTarget {
  /**
   * Runs `work` in a transaction, and commits it. After a conflict with another transaction, it runs `work` again. All
   * writes are marked as copied from another cluster.
   *
   * Rejects if the commit gets no answer, in which case the transaction may or may not have committed. Do not catch
   * this error: the copier is then restarted from the position that is stored in the target.
   */
  run(work: (transaction: CopyTransaction) => Promise<void>): Promise<void>;
}

/** A transaction of the target. Its writes take effect together, or not at all. */
export interface CopyTransaction {
  put(key: Uint8Array, value: Uint8Array): void;
  /** Deleting a key that does not exist is not an error. */
  delete(key: Uint8Array): void;
  /**
   * Returns the copy's position: the timestamp in the source cluster up to which all changes have been copied to the
   * target.
   */
  position(): Promise<bigint>;
  /** Stores the position in the target, atomically with the other writes of this transaction. */
  setPosition(position: bigint): void;
}
