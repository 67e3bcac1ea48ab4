/**
 * What a SQL node has told the others about its schema. The node may use it until the lease expires. Then it starts no
 * commit until it has renewed the lease.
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
  /** The physical time of the cluster's timestamps, in milliseconds. */
  readonly expiresAtMs: number;
}
