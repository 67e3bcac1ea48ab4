/**
 * The rules that keep two clusters apart, although their stores have the same ids and may get the same addresses.
 *
 * A cluster gets a random **identity** at its creation, such as `3f9c2a71d04be658`. All of its stores know it from
 * their first start. A cluster that an earlier release has created gets one while it runs, such as
 * `upgraded-3f9c2a71d04be658`. Only such a cluster can have stores that do not know the identity, so the prefix says
 * whether these stores are accepted.
 */

/** The identity of a cluster of an earlier release, for a store or a client that does not know the rest of it yet. */
export const UPGRADED = 'upgraded';

/** @param randomHex 16 random hexadecimal digits */
export function upgradedIdentity(randomHex: string): string {
  return `${UPGRADED}-${randomHex}`;
}

/** Whether `found` is a complete identity. `UPGRADED` is none. */
export function isIdentity(found: unknown): found is string {
  return typeof found === 'string' && /^(?:upgraded-)?[0-9a-f]{16}$/.test(found);
}

/** Whether two identities can belong to one cluster. Each may be `UPGRADED`. */
export function canBeSameCluster(left: string, right: string): boolean {
  if (left === UPGRADED || right === UPGRADED) return left.startsWith(UPGRADED) && right.startsWith(UPGRADED);
  return left === right;
}

/** A store of a cluster. */
export interface StoreIdentity {
  /** An identity, or `UPGRADED`. */
  readonly cluster: string;
  readonly storeId: number;
}

/** The store that a caller wants to reach. A generic gRPC client names neither the cluster nor the store. */
export interface WantedStore {
  readonly cluster?: string | undefined;
  readonly storeId?: number | undefined;
}

/** Why a call must not be served, with both sides and the remedy. `undefined` if it has reached the right store. */
export function callProblem(wanted: WantedStore, reached: WantedStore & { cluster: string }): string | undefined {
  const { cluster = reached.cluster, storeId } = wanted;
  const sides = `the call is for ${describe({ cluster, storeId })}, but it has reached ${describe(reached)}`;
  if (!canBeSameCluster(cluster, reached.cluster))
    return (
      `${sides}. Check the address or the directory, and give each cluster its own ports. If the cluster was ` +
      'created again or recovered, restart its clients, and let its old machines join with an empty directory'
    );
  if (storeId === undefined || reached.storeId === undefined || storeId === reached.storeId) return undefined;
  return `${sides}. Start store ${storeId} at this address. If it was removed, restart the caller`;
}

/**
 * Why a store must not start on a folder with data. `undefined` if the folder is its own.
 * @param found the owner that the folder names; `undefined` if only an earlier release has used the folder
 */
export function folderProblem(store: StoreIdentity, found: StoreIdentity | undefined): string | undefined {
  const { cluster = UPGRADED, storeId = store.storeId } = found ?? {};
  if (canBeSameCluster(cluster, store.cluster) && storeId === store.storeId) return undefined;
  return `belongs to ${describe(found ?? { cluster })}, not to ${describe(store)}`;
}

/**
 * The identity of a directory whose `cluster.json` has none. An earlier release drops it when it writes that file, but
 * the folders keep it. A minority of the folders does not decide, because it may be a copy from another cluster.
 * @param folders the identity in each store's folder; `UPGRADED` if it has none
 * @returns `undefined` if the folders do not say
 */
export function identityOfFolders(folders: readonly string[]): string | undefined {
  const isMajority = (identity: string): boolean =>
    2 * folders.filter((other) => other === identity).length > folders.length;
  return folders.filter(isIdentity).find(isMajority);
}

function describe({ cluster, storeId }: WantedStore & { cluster: string }): string {
  const name = cluster === UPGRADED ? 'a cluster of an earlier release' : `cluster ${cluster}`;
  return `${storeId === undefined ? 'a store' : `store ${storeId}`} of ${name}`;
}

/** What a client or a store knows about the identity of its cluster. All of its connections share one instance. */
export class ClusterIdentity {
  private readonly stores = new Set<number>();
  /** The stores at whose addresses the last call has reached a wrong store. */
  private readonly displaced = new Set<number>();

  /**
   * @param known an identity, or `UPGRADED`. Default: the identity of the first store that answers
   * @param learned called once, before a complete identity replaces an incomplete one
   */
  constructor(
    private known?: string,
    private readonly learned: (identity: string) => void = () => undefined,
  ) {}

  get current(): string | undefined {
    return this.known;
  }

  /**
   * Checks the identity with which a store has answered. The first complete identity is kept forever.
   * @returns the problem, if the store is of another cluster
   */
  answered(cluster: string, storeId?: number): string | undefined {
    const problem = callProblem({ cluster: this.known, storeId }, { cluster });
    if (problem !== undefined) return problem;
    if (storeId !== undefined) this.displaced.delete(storeId);
    if (isIdentity(this.known)) return undefined;
    if (isIdentity(cluster)) this.learned(cluster);
    this.known = cluster;
    return undefined;
  }

  /** Records that the caller has an address for a store. */
  knows(storeId: number): void {
    this.stores.add(storeId);
  }

  /**
   * Records that a call for a store has reached a wrong one. The cluster may still run on its other stores.
   * @returns whether this has happened for all stores, so that a retry is useless. The count then begins again
   */
  reachedWrongStore(storeId: number): boolean {
    this.displaced.add(storeId);
    if (this.displaced.size < this.stores.size) return false;
    this.displaced.clear();
    return true;
  }
}
