import { StoreDirectory } from '#cluster/members/store-directory';
import { askStore } from '#server/grpc/client/ask-store';
import { INSPECT } from '#server/grpc/serve/inspection-service';
import type { Security } from '#server/grpc/security';
import { StoreState } from '#kit/wire/meta';
import type { StoreAddresses } from '#server/directory/cluster-record';
import type { KnownStore } from './cluster-status';
import type { RemoteInspection, StoreInspection } from '#server/store-process/store-inspection';
import type { ClusterIdentity } from '#cluster/cluster-identity';

/** The stores of a cluster that run on other machines. */
export class OtherStores {
  private readonly directory: StoreDirectory;
  /** The process id that each store reported in its last inspection, by store id. */
  private readonly processes = new Map<number, number>();

  constructor(
    addresses: StoreAddresses,
    private readonly security: Security | undefined,
  ) {
    this.directory = new StoreDirectory(addresses);
  }

  has(storeId: number): boolean {
    return this.directory.knows(storeId);
  }

  get addresses(): StoreAddresses {
    return new Map(this.directory.ids().map((id) => [id, this.directory.get(id)!]));
  }

  all(): Omit<KnownStore, 'inspection'>[] {
    return this.directory
      .entries()
      .map(({ id }) => ({ id, address: this.directory.get(id) ?? null, process: this.processes.get(id) }));
  }

  /**
   * Adds the stores that the inspected stores know. Only the scheduler's list can change an address.
   * @param isOther whether a store belongs to another machine
   * @returns whether any of them is new or has changed
   */
  learn(
    inspections: readonly Pick<StoreInspection, 'scheduler' | 'stores'>[],
    isOther: (storeId: number) => boolean,
  ): boolean {
    const { directory } = this;
    let isNews = false;
    const unwatch = directory.watch(() => (isNews = true));
    const registered = inspections.find(({ scheduler }) => scheduler !== undefined)?.scheduler!.stores ?? [];
    const present = registered.filter(({ id, state }) => isOther(id) && state !== StoreState.Tombstone);
    directory.configure(new Map(present.map(({ id, address }) => [id, address])));
    directory.learn(
      [...registered, ...inspections.flatMap(({ stores = [] }) => stores)].filter(({ id }) => isOther(id)),
    );
    unwatch();
    return isNews;
  }

  /** Fetches the state of a store over gRPC; `undefined` if it does not answer, or a wrong store does. */
  async inspect(storeId: number, cluster: ClusterIdentity): Promise<StoreInspection | undefined> {
    const address = this.directory.get(storeId);
    if (address === undefined) return undefined;
    const inspection = await askStore(address, this.security, INSPECT, {}, { cluster, storeId }).catch(() => undefined);
    if (inspection === undefined) this.processes.delete(storeId);
    else this.processes.set(storeId, (inspection as RemoteInspection).process);
    return inspection as RemoteInspection | undefined;
  }
}
