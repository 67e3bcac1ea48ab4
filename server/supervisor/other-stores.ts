import type { ConnectionProblem } from '#cluster/client/connection-problem';
import { StoreDirectory } from '#cluster/members/store-directory';
import { askStore } from '#server/grpc/client/ask-store';
import type { Outcome } from '#server/grpc/grpc-adapters';
import { INSPECT } from '#server/grpc/serve/inspection-service';
import type { Security } from '#server/grpc/security';
import { isTooOld, OLD_STORE } from '#server/grpc/store-version';
import { StoreState } from '#kit/wire/meta';
import type { ClusterFile, StoreAddresses } from '#server/directory/cluster-record';
import { identityOfDirectory } from '#server/directory/folder-identity';
import { identityOf, securityOf } from '#server/directory/network-record';
import type { KnownStore } from './cluster-status';
import type { ReportedSettings } from './shared-settings';
import type { RemoteInspection, StoreInspection } from '#server/store-process/store-inspection';
import type { ClusterIdentity } from '#cluster/cluster-identity';

/** Asks the store at an address for its state. */
function inspectAddress(
  address: string,
  security: Security | undefined,
  cluster: ClusterIdentity,
): Promise<Outcome<object, ConnectionProblem>> {
  return askStore({ address, security, wanted: { cluster } }, INSPECT, {});
}

/** The problems that say that a store may well run, but that this machine cannot use it until it is corrected. */
const BLOCKING: readonly ConnectionProblem['kind'][] = ['tls', 'access', 'descriptors'];

/** Whether a store answers at the address that does not belong to the cluster of a directory. */
export async function isAnotherCluster(address: string, directory: string, record: ClusterFile): Promise<boolean> {
  const cluster = identityOf({ identity: identityOfDirectory(directory, record) });
  const outcome = await inspectAddress(address, securityOf(record), cluster);
  return 'error' in outcome && outcome.error.kind === 'wrong-store';
}

/** The stores of a cluster that run on other machines. */
export class OtherStores {
  private readonly directory: StoreDirectory;
  /** What the last inspection of each store has found, by store id. */
  private readonly found = new Map<number, Pick<KnownStore, 'process' | 'problem'>>();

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
    return this.directory.entries().map(({ id }) => ({
      id,
      address: this.directory.get(id) ?? null,
      process: undefined,
      isElsewhere: true,
      ...this.found.get(id),
    }));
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

  /** The settings of the stores that answer. */
  async settings(cluster: ClusterIdentity): Promise<ReportedSettings[]> {
    const reported = this.directory.ids().map(async (id) => {
      const inspection = await this.inspect(id, cluster);
      return inspection?.settings === undefined ? [] : [{ id, settings: inspection.settings }];
    });
    return (await Promise.all(reported)).flat();
  }

  /** Fetches the state of a store over gRPC; `undefined` if it does not answer, or a wrong or too old store does. */
  async inspect(storeId: number, cluster: ClusterIdentity): Promise<StoreInspection | undefined> {
    const address = this.directory.get(storeId);
    if (address === undefined) return undefined;
    const outcome = await inspectAddress(address, this.security, cluster);
    if ('error' in outcome && BLOCKING.includes(outcome.error.kind)) {
      const message = `store ${storeId} at ${address} cannot be used: ${outcome.error.reason}.`;
      this.found.set(storeId, { process: undefined, problem: { kind: 'blocked', message } });
      return undefined;
    }
    if ('error' in outcome && outcome.error.kind === 'wrong-store') {
      const message = `store ${storeId} does not run: a store of another cluster answers at its address, ${address}.`;
      this.found.set(storeId, { process: undefined, problem: { kind: 'displaced', message } });
      return undefined;
    }
    const answer = 'error' in outcome ? undefined : (outcome.response as RemoteInspection);
    // A new store of this cluster can have the address of a lost one.
    const inspection = answer?.storeId === storeId ? answer : undefined;
    if (inspection !== undefined && isTooOld(inspection)) {
      const message = `store ${storeId} at ${address} is refused: ${OLD_STORE}.`;
      this.found.set(storeId, { process: undefined, problem: { kind: 'blocked', message } });
      return undefined;
    }
    this.found.set(storeId, { process: inspection?.process });
    return inspection;
  }
}
