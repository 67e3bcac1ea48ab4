/**
 * The violated property, with the names of Adya's thesis (1999), of Elle (Kingsbury & Alvaro, VLDB 2020) and of Cerone
 * & Gotsman (JACM 2018), or a description if these have no name.
 */
export type AnomalyName =
  /** A transaction does not see its own write. Elle's `internal`, Chronos's INT. */
  | 'own write not read'
  /** Two reads of one key in one transaction differ. P2 of Berenson et al. (1995). */
  | 'non-repeatable read'
  /** The answer of a scan is not in ascending order, not in its range, or longer than its limit. */
  | 'malformed scan'
  /** A value was read that no transaction wrote. */
  | 'garbage read'
  /** A write of an aborted transaction was read: G1a. */
  | 'aborted read'
  /** A write was read that its own transaction overwrote later: G1b. */
  | 'intermediate read'
  /** A write was read that was not committed before the reader's snapshot. */
  | 'future read'
  /** A write that was committed before the reader's snapshot was not read. */
  | 'stale read'
  /** A scan found a key that was not in its snapshot, or missed a key that was. */
  | 'phantom'
  /** One write of a transaction was read, and another write of it was not. */
  | 'fractured read'
  /** A transaction read an older version and overwrote a newer one that it had not seen. P4. */
  | 'lost update'
  /**
   * Two concurrent transactions wrote one key without reading it, and both committed. Violates "first committer wins":
   * NOCONFLICT.
   */
  | 'write conflict'
  /** A committed write disappeared when another transaction was rolled back. */
  | 'dirty rollback'
  /**
   * A read found an older version than another transaction had already read. That transaction had ended before the
   * reader began.
   */
  | 'time travel'
  | 'duplicate timestamp'
  | 'commit before start'
  /** A transaction does not see what an earlier transaction of the same client had seen or written. */
  | 'session violation'
  /** A transaction does not see what another had seen or written before it began. */
  | 'real-time violation'
  /** A cycle of overwrites: G0. */
  | 'dirty write'
  /** A cycle of overwrites and reads of each other's writes: G1c. */
  | 'circular information flow'
  /** A cycle with exactly one anti-dependency (G-single): a transaction read a state that never existed. */
  | 'read skew'
  /**
   * A cycle with several anti-dependencies, no two of them adjacent: two readers saw two writes in different orders.
   */
  | 'long fork';

export interface Violation {
  readonly anomaly: AnomalyName;
  /** A readable explanation: the operations of the transactions, and what is wrong with them. */
  readonly message: string;
  /** The ids of the transactions in the message, each once. */
  readonly transactions: readonly number[];
  /**
   * The operation that the timestamps do not explain. Missing if the timestamps themselves are wrong, or if the
   * violation was found by the cycle search, which does not use timestamps.
   */
  readonly wrong?: WrongOperation;
  /**
   * If the anomaly is a cycle, its dependencies in order. Each begins at the transaction at which the previous one
   * ends, and the first begins where the last ends.
   */
  readonly cycle?: readonly Dependency[];
}

export type WrongOperation =
  /**
   * A wrong read by the first of the violation's transactions. `expected` is the id of the writer of the latest version
   * in its snapshot, or undefined for the initial state.
   */
  | { readonly kind: 'read'; readonly key: string; readonly expected: number | undefined }
  /** The first two transactions wrote the key at the same time, and both committed. */
  | { readonly kind: 'write'; readonly key: string };

export type SnapshotIsolationResult =
  | { readonly verdict: 'consistent'; readonly steps: number }
  | ({ readonly verdict: 'violation'; readonly steps: number } & Violation)
  /**
   * The step budget was exhausted. Not a pass: the caller retries with a larger budget, or reports that the check was
   * inconclusive.
   */
  | { readonly verdict: 'unknown'; readonly steps: number };

/**
 * Why one transaction comes before another: `to` depends on `from` (Adya 1999, section 3).
 *
 * `read-write`, also called an anti-dependency: `to` overwrote a version that `from` had read, so `from` had its
 * snapshot before `to` committed. All other kinds: `from` had committed before `to` had its snapshot.
 */
export type Dependency =
  | {
      readonly kind: 'write-read' | 'write-write' | 'read-write';
      readonly from: number;
      readonly to: number;
      readonly key: string;
    }
  | { readonly kind: 'session' | 'real-time'; readonly from: number; readonly to: number };
