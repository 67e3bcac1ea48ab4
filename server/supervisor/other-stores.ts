import { askStore } from '#server/grpc/client/ask-store';
import { INSPECT } from '#server/grpc/serve/inspection-service';
import type { Security } from '#server/grpc/security';
import { type Store, StoreState } from '#kit/wire/meta';
import type { StoreAddresses } from '#server/directory/cluster-record';
import type { KnownStore } from './cluster-status';
import type { RemoteInspection, StoreInspection } from '#server/store-process/store-inspection';
import type { ClusterIdentity } from '#cluster/cluster-identity';

/** The stores of a cluster that run on other machines. */
export class OtherStores {
  /** The addresses, by store id. A tombstone has `null`. */
  private readonly known: Map<number, string | null>;
  /** The process id that each store reported in its last inspection, by store id. */
  private readonly processes = new Map<number, number>();

  constructor(
    addresses: StoreAddresses,
    private readonly security: Security | undefined,
  ) {
    this.known = new Map(addresses);
  }

  has(storeId: number): boolean {
    return this.known.has(storeId);
  }

  get addresses(): StoreAddresses {
    return new Map([...this.known].flatMap(([id, address]) => (address === null ? [] : [[id, address] as const])));
  }

  all(): Omit<KnownStore, 'inspection'>[] {
    return [...this.known].map(([id, address]) => ({ id, address, process: this.processes.get(id) }));
  }

  /**
   * Updates the addresses from the scheduler's list.
   * @param stores the stores that the scheduler knows, without those of this machine
   * @returns whether any of them is new or has changed
   */
  learn(stores: readonly Store[]): boolean {
    let isNews = false;
    for (const { id, address, state } of stores) {
      const current = state === StoreState.Tombstone ? null : address;
      isNews ||= this.known.get(id) !== current;
      this.known.set(id, current);
    }
    return isNews;
  }

  /** Fetches the state of a store over gRPC; `undefined` if it does not answer, or a wrong store does. */
  async inspect(storeId: number, cluster: ClusterIdentity): Promise<StoreInspection | undefined> {
    const address = this.known.get(storeId);
    if (address === undefined || address === null) return undefined;
    const inspection = await askStore(address, this.security, INSPECT, {}, { cluster, storeId }).catch(() => undefined);
    if (inspection === undefined) this.processes.delete(storeId);
    else this.processes.set(storeId, (inspection as RemoteInspection).process);
    return inspection as RemoteInspection | undefined;
  }
}
