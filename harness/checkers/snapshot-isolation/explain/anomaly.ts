/**
 * The transactions of an anomaly, for people: what a report draws and a message says. Plain data. Timestamps are
 * printed (`printTimestamp`), and so are keys and values.
 */
export interface Anomaly {
  /** With its code if it has one: `lost update (P4)`. */
  readonly name: string;
  /** The key of the wrong read or write. Undefined if the timestamps are wrong. */
  readonly key: string | undefined;
  /** In the order of their start timestamps. */
  readonly transactions: readonly AnomalyTransaction[];
  /** The committed versions that these transactions read or wrote, by key, in the order of their timestamps. */
  readonly versions: readonly AnomalyVersion[];
  /** Why each transaction comes before the next one. They form a cycle if there is one. */
  readonly dependencies: readonly AnomalyDependency[];
  /** All timestamps of the transactions and the versions, ascending. */
  readonly moments: readonly string[];
  /** Sentences: what was expected, and what is known about the lock. */
  readonly explanation: readonly string[];
}

export interface AnomalyTransaction {
  /** As in the values that it wrote: `client 5, transaction 4`. */
  readonly name: string;
  readonly start: string;
  /** Undefined if it did not commit, wrote nothing, or has an unknown commit timestamp. */
  readonly commit: string | undefined;
  readonly status: 'committed' | 'aborted' | 'indeterminate';
  /** The operations on the keys of the anomaly. */
  readonly operations: readonly AnomalyOperation[];
}

export interface AnomalyOperation {
  readonly kind: 'read' | 'write';
  readonly key: string;
  /** `"5"` or `nothing`. */
  readonly value: string;
  /** The commit timestamp of the value; undefined if it has none. */
  readonly version: string | undefined;
  /** Whether this is the read that no snapshot explains. */
  readonly isWrong: boolean;
}

export interface AnomalyVersion {
  readonly key: string;
  readonly version: string;
  readonly value: string;
  /** The name of the transaction that wrote it. */
  readonly writer: string;
}

export interface AnomalyDependency {
  /** Indexes of transactions: `from` must come before `to`. */
  readonly from: number;
  readonly to: number;
  readonly kind: DependencyKind;
  /** Undefined for an order of time. */
  readonly key: string | undefined;
  /** `read-write: it read the version that the other one had replaced`. */
  readonly label: string;
  /** Whether it closes the cycle: it contradicts the timestamps. */
  readonly closes: boolean;
}

/** `time`: the first one had ended, or had committed, before the second one started. */
export type DependencyKind = 'write-read' | 'write-write' | 'read-write' | 'time';
