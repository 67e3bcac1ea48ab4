/**
 * The lease with which a SQL node tells the other nodes which schema it uses. The node may use that schema until the
 * lease expires. After that, it starts no commit until it has renewed the lease.
 */
export interface SchemaLease {
  /** The id of the node. */
  readonly node: string;
  /** The version of the schema that new transactions of the node use. */
  readonly version: number;
  /**
   * The tables that the node's open transactions still write with an outdated definition. Maps the id of each table to
   * the version of that definition.
   */
  readonly older: Readonly<Record<number, number>>;
  /** When the lease expires: a physical time of the cluster's timestamps, in milliseconds. */
  readonly expiresAtMs: number;
}
