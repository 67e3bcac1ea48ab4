/**
 * How long the nodes wait for each other when the schema changes. In milliseconds. All nodes of a cluster must have the
 * same times.
 */
export interface SchemaTimes {
  /** How often a node looks for a new version of the schema. */
  readonly refreshMs: number;
  /** How often it looks for jobs of nodes that have died. */
  readonly adoptMs: number;
  /** How long a node may use its schema without news. */
  readonly leaseMs: number;
  /**
   * After its lease has expired, a node starts no commit. But one that it had started can still take effect within this
   * time.
   */
  readonly commitMs: number;
  /** How long a transaction may hold up the change of a table. Then it is rolled back. */
  readonly oldUseMs: number;
  /**
   * How long a change waits for other nodes and for open transactions. It must be longer than the lease of a node that
   * died, with its commits.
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
