import { type RegionSource, regionsOf } from '#cluster/client/region-cache';
import type { AddressSource } from '#server/grpc/address-book';
import { SchedulerConnection, type SchedulerConnectionOptions } from '#server/grpc/client/scheduler-connection';
import type { StoreAddress } from '#server/grpc/store-address';
import { SchedulerCallClient } from '#cluster/scheduler/scheduler-call-client';
import { Unavailable } from '#kit/unavailable';

/**
 * The cluster id in the messages of the protocol. It is the same for all clusters, because clients of earlier releases
 * send it. `ClusterIdentity` tells clusters apart.
 */
export const CLUSTER_ID = 1;

/** A client of the cluster's scheduler, with lookups of regions and store addresses. */
export class SchedulerAccess {
  readonly client: SchedulerCallClient;
  readonly regions: RegionSource;
  private readonly connection: SchedulerConnection;

  /**
   * @param addresses the stores that may be the scheduler. With a map by store id, stores that join later are
   *   discovered. With a list, only these stores are ever asked
   */
  constructor(addresses: ReadonlyMap<number, string> | readonly string[], options: SchedulerConnectionOptions = {}) {
    const request = { header: { clusterId: CLUSTER_ID }, excludeTombstoneStores: false };
    this.connection =
      addresses instanceof Map
        ? new SchedulerConnection(addresses, {
            ...options,
            stores: async () => (await this.connection.calls.getAllStores(request)).stores,
          })
        : new SchedulerConnection(new Map((addresses as readonly string[]).entries()), options);
    this.client = new SchedulerCallClient(CLUSTER_ID, this.connection.calls);
    this.regions = regionsOf(this.client);
  }

  /** The number of replicas that each region should have. */
  async replicas(): Promise<number> {
    const { cluster } = await this.connection.calls.getClusterConfig({ header: { clusterId: CLUSTER_ID } });
    if (cluster === undefined) throw new Unavailable('the scheduler does not know the cluster yet');
    return cluster.maxPeerCount;
  }

  readonly addressOf: AddressSource = async (storeId) => {
    const address = (await this.client.getStore(storeId))?.address;
    // Remember the store as a candidate for the scheduler. A client rarely calls the scheduler, and by its next call
    // all stores that it knew at first may be gone.
    if (address !== undefined) this.hear({ storeId, address });
    return address;
  };

  /** Adds a store to the candidates for the scheduler. */
  hear(sender: StoreAddress): void {
    this.connection.hear(sender);
  }

  close(): void {
    this.client.close();
    this.connection.close();
  }
}
