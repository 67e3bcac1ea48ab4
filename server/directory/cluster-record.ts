import type { SecurityFiles } from './security-files';

/**
 * The address of each store, such as `127.0.0.1:20160`, by store id. Ids start at 1. Removed stores are not included.
 */
export type StoreAddresses = ReadonlyMap<number, string>;

/** The content of `cluster.json`, which records the stores of a cluster's directory. */
export interface ClusterFile {
  /** See `cluster/cluster-identity.ts`. Missing until the stores of an earlier release's cluster agree on one. */
  readonly identity?: string;
  readonly addresses: StoreAddresses;
  /**
   * The store id to which `--base-port`, `--listen` and `--advertise` refer. Default: 1. A recovery sets it, so that
   * its new store keeps the port of an old one.
   */
  readonly basePortStore?: number | undefined;
  /** The ids of the stores whose disks were initialized. None of them may start on an empty disk again. */
  readonly initialized: ReadonlySet<number>;
  /**
   * The lowest generation that each folder may have, by its name, such as `store-1`: see `folder-generation.ts`.
   * Missing until a store has started with a version after 0.11.0.
   */
  readonly generations?: ReadonlyMap<string, number> | undefined;
  /** The ids of the stores that were removed. No other store ever gets one of them. Missing if there are none. */
  readonly removed?: ReadonlySet<number>;
  /** The `--solution` of the last start. Missing if all code was the reference's. */
  readonly solution?: string | undefined;
  /** Set once other code than the reference's has run here, because a bug in it can have damaged the data. */
  readonly ranOwnCode?: true;
  /** The scheduler's configuration. Missing if the cluster has no scheduler, and so only one fixed region. */
  readonly scheduler?: SchedulerRecord;
  /**
   * The network configuration. Missing as long as all stores of the cluster are in this directory, and listen on
   * loopback without TLS.
   */
  readonly network?: NetworkRecord;
  /** The file with the token for connections without TLS, if the directory has one. It is not part of the JSON. */
  readonly localTokenFile?: string;
}

/** The configuration of a cluster's scheduler, as recorded in `cluster.json`. */
export interface SchedulerRecord {
  /**
   * The ids of the stores with which the scheduler was bootstrapped. Stores that were added later begin without
   * regions.
   */
  readonly founders: readonly number[];
  /** The ids of the stores whose scheduler disks were initialized. None of them may start on an empty disk again. */
  readonly initialized: ReadonlySet<number>;
  /** The number of peers that each region should have. */
  readonly replicas: number;
  /** The size above which a region is split, in bytes. Default: see `StoreConfig`. */
  readonly regionMaxBytes?: number;
}

/** The network configuration of a cluster that uses TLS or spans several machines. */
export interface NetworkRecord {
  /**
   * The addresses on which the stores of this directory listen. They can differ from the advertised
   * `ClusterFile.addresses`.
   */
  readonly listen: StoreAddresses;
  /** The last known addresses of the stores on other machines. */
  readonly others: StoreAddresses;
  /** Missing if connections are not encrypted. The paths are absolute. */
  readonly security?: SecurityFiles;
}
