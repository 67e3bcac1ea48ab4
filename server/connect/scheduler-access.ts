import { type RegionSource, leaderFirstRegionsOf } from '#cluster/client/region-cache';
import type { Discovery } from '#cluster/members/discovery';
import { StoreDirectory } from '#cluster/members/store-directory';
import { SchedulerConnection, type SchedulerConnectionOptions } from '#server/grpc/client/scheduler-connection';
import { SchedulerCallClient } from '#cluster/scheduler/scheduler-call-client';
import { Unavailable } from '#kit/unavailable';

import { TimestampWindow } from './timestamp-window';

/**
 * The cluster id in the messages of the protocol. It is the same for all clusters, and hand-written clients rely on
 * that. `ClusterIdentity` tells clusters apart.
 */
export const CLUSTER_ID = 1;

/** A client of the cluster's scheduler, with lookups of regions and store addresses. */
export class SchedulerAccess {
  readonly client: SchedulerCallClient;
  readonly regions: RegionSource;
  readonly timestamps = new TimestampWindow(() => this.client.timestamp());
  /** The known stores. All connections of a client or a store share them. */
  readonly directory: StoreDirectory;
  /** Missing if only a list of stores is asked. */
  readonly discovery: Discovery | undefined;
  private readonly connection: SchedulerConnection;

  /**
   * @param addresses the stores that may be the scheduler. With a map by store id, stores that join later are
   *   discovered. With a list, only these stores are ever asked
   */
  constructor(addresses: ReadonlyMap<number, string> | readonly string[], options: SchedulerConnectionOptions = {}) {
    const stores = 'get' in addresses ? new StoreDirectory(addresses) : new Map(addresses.entries());
    this.connection = new SchedulerConnection(stores, { ...options, clusterId: CLUSTER_ID });
    this.directory = this.connection.directory;
    this.discovery = this.connection.discovery;
    this.client = new SchedulerCallClient(CLUSTER_ID, this.connection.calls);
    this.regions = leaderFirstRegionsOf(this.client);
  }

  /** The number of replicas that each region should have. */
  async replicas(): Promise<number> {
    const { cluster } = await this.connection.calls.getClusterConfig({ header: { clusterId: CLUSTER_ID } });
    if (cluster === undefined) throw new Unavailable('the scheduler does not know the cluster yet');
    return cluster.maxPeerCount;
  }

  close(): void {
    this.client.close();
    this.connection.close();
  }
}
