import type { SecurityFiles } from './security-files';

/**
 * The address of each store of a cluster, by its id (from 1 on): `127.0.0.1:20160`. Without stores that were removed.
 */
export type StoreAddresses = ReadonlyMap<number, string>;

/** The record of the stores in a cluster's directory. */
export interface ClusterFile {
  readonly addresses: StoreAddresses;
  /** The ids of the stores whose disks were initialized. None of them may start on an empty disk again. */
  readonly initialized: ReadonlySet<number>;
  /** The ids of the stores that were removed. No other store ever gets one of them. Missing if there are none. */
  readonly removed?: ReadonlySet<number>;
  /** Missing as long as the cluster has one region, which never changes. */
  readonly scheduler?: SchedulerRecord;
  /** Missing as long as all stores of the cluster are in this directory, and listen on loopback without TLS. */
  readonly network?: NetworkRecord;
}

/** The record of a cluster's scheduler. */
export interface SchedulerRecord {
  /** The ids of the stores with which it started. Those that were added later begin without regions. */
  readonly founders: readonly number[];
  /** The ids of the stores whose disks for it were initialized. None of them may start on an empty disk again. */
  readonly initialized: ReadonlySet<number>;
  /** The number of peers that each region should have. */
  readonly replicas: number;
  /** A region with more bytes is split. Default: see `StoreConfig`. */
  readonly regionMaxBytes?: number;
}

/** How the stores of a directory work together with those of other machines. */
export interface NetworkRecord {
  /** Where the stores of this directory listen. Their addresses are those at which others reach them. */
  readonly listen: StoreAddresses;
  /** The stores of other machines, as they were known last. */
  readonly others: StoreAddresses;
  /** Missing if connections are not encrypted. The paths are absolute. */
  readonly security?: SecurityFiles;
}
