/** A change that a transaction has committed: it wrote a key, or deleted it. */
export interface Change {
  readonly key: Uint8Array;
  /** `undefined`: the key was deleted. */
  readonly value: Uint8Array | undefined;
  /** The start timestamp of the transaction. */
  readonly startTimestamp: bigint;
  /** The commit timestamp of the transaction. No other transaction has the same one. */
  readonly commitTimestamp: bigint;
}

/** All changes of one transaction, across all regions. */
export interface ChangedTransaction {
  readonly startTimestamp: bigint;
  readonly commitTimestamp: bigint;
  /** The changes, in ascending order of keys. There is at least one. */
  readonly changes: readonly Change[];
}

/** The next changes of a feed. */
export interface ResolvedChanges {
  /** Complete transactions, in ascending order of their commit timestamps. */
  readonly transactions: readonly ChangedTransaction[];
  /** The **resolved timestamp**: the feed has delivered all changes with commit timestamps up to this one. */
  readonly resolved: bigint;
}
