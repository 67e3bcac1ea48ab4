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
   * Open transactions that write a table with an older definition: the id of the table, and the version of that
   * definition.
   */
  readonly older: Readonly<Record<number, number>>;
  /** When the lease expires: a physical time of the cluster's timestamps, in milliseconds. */
  readonly expiresAtMs: number;
}
