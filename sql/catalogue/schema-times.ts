/**
 * How long the nodes wait for each other when the schema changes. In milliseconds. All nodes of a cluster must have the
 * same times.
 */
export interface SchemaTimes {
  /** How often a node looks for a new version of the schema. */
  readonly refreshMs: number;
  /** How often a node looks for schema jobs whose owner has died. */
  readonly adoptMs: number;
  /** The duration of a schema lease: how long a node may use its schema without refreshing it. */
  readonly leaseMs: number;
  /**
   * How long a commit in flight can still take effect after the lease has expired. A later one fails, unless the
   * definitions of its tables have not changed.
   */
  readonly commitMs: number;
  /**
   * How long a transaction may delay a schema change of a table that it writes. After that, the transaction is rolled
   * back.
   */
  readonly oldUseMs: number;
  /**
   * How long a schema change waits for other nodes and open transactions. Must exceed `leaseMs + commitMs`, the time to
   * wait for a dead node.
   */
  readonly changeMs: number;
}

export const SCHEMA_TIMES: SchemaTimes = {
  refreshMs: 500,
  adoptMs: 10_000,
  leaseMs: 15_000,
  commitMs: 30_000,
  oldUseMs: 5_000,
  changeMs: 90_000,
};
