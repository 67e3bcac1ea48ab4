/** A change that a transaction has committed: it wrote a key, or deleted it. */
export interface Change {
  readonly key: Uint8Array;
  /** `undefined`: the key was deleted. */
  readonly value: Uint8Array | undefined;
  /** Of the transaction. */
  readonly startTimestamp: bigint;
  /** Of the transaction. No other one has the same. */
  readonly commitTimestamp: bigint;
}

/** What a transaction has changed, in all regions. */
export interface ChangedTransaction {
  readonly startTimestamp: bigint;
  readonly commitTimestamp: bigint;
  /** In ascending order of keys. At least one. */
  readonly changes: readonly Change[];
}

/** The next changes of a feed. */
export interface ResolvedChanges {
  /** Complete transactions, in ascending order of their commit timestamps. */
  readonly transactions: readonly ChangedTransaction[];
  /** The **resolved timestamp**: the feed has delivered all changes with commit timestamps up to this one. */
  readonly resolved: bigint;
}
