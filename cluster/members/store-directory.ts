import { type Store, StoreState } from '#kit/wire/meta';

/** What a directory knows about a store. */
export type StoreEntry = Pick<Store, 'id' | 'address' | 'state'>;

/**
 * The addresses of the stores that one store or client knows, and the ids of the stores that were removed.
 *
 * A store keeps its address, and the id of a removed store is never used again. So directories can be merged in any
 * order, and an outdated one does no harm. Two ids can have the same address, if a new store runs in the place of a
 * lost one that was not removed yet.
 */
export class StoreDirectory {
  /** Asks others for the address of a store, and adds it. Never rejects. `Discovery` sets it. */
  lookUp: (storeId: number) => Promise<void> = () => Promise.resolve();
  private readonly addresses = new Map<number, string>();
  private readonly removed = new Set<number>();
  private readonly listeners = new Set<(storeId: number) => void>();

  /** @param seeds the addresses that are known at the start, by store id: `host:port` */
  constructor(seeds: ReadonlyMap<number, string> = new Map()) {
    this.configure(seeds);
  }

  /** A directory that others keep up to date, or a new one with fixed addresses. */
  static of(stores: StoreDirectory | ReadonlyMap<number, string>): StoreDirectory {
    return 'lookUp' in stores ? stores : new StoreDirectory(stores);
  }

  /** The ids of the stores that have an address, in ascending order. */
  ids(): number[] {
    return [...this.addresses.keys()].sort((left, right) => left - right);
  }

  /** All stores, in ascending order of id. A removed store is a tombstone without an address. */
  entries(): StoreEntry[] {
    const present = [...this.addresses].map(([id, address]) => ({ id, address, state: StoreState.Up }));
    const removed = [...this.removed].map((id) => ({ id, address: '', state: StoreState.Tombstone }));
    return [...present, ...removed].sort((left, right) => left.id - right.id);
  }

  /** Whether the store has an address, or is known to be removed. */
  knows(storeId: number): boolean {
    return this.addresses.has(storeId) || this.removed.has(storeId);
  }

  isRemoved(storeId: number): boolean {
    return this.removed.has(storeId);
  }

  /** Returns the address if it is known. For an unknown store, starts a lookup in the background. */
  get(storeId: number): string | undefined {
    const address = this.addresses.get(storeId);
    if (address === undefined && !this.removed.has(storeId)) void this.lookUp(storeId);
    return address;
  }

  /** Returns the address, and looks it up if necessary. `undefined` if the store was removed or cannot be found. */
  async find(storeId: number): Promise<string | undefined> {
    if (!this.knows(storeId)) await this.lookUp(storeId);
    return this.addresses.get(storeId);
  }

  /** Adds unknown stores, and forgets the addresses of tombstones. Known stores keep their addresses. */
  learn(stores: readonly StoreEntry[]): void {
    for (const { id, address, state } of stores) {
      if (state === StoreState.Tombstone) this.remove(id);
      else if (address !== '' && !this.knows(id)) this.set(id, address);
    }
  }

  /** Adds a store that has announced itself. */
  hear(id: number, address: string): void {
    this.learn([{ id, address, state: StoreState.Up }]);
  }

  /**
   * Sets the addresses that the operator has given. They replace known ones, because a cluster can be started again on
   * other ports. A removed store stays removed.
   */
  configure(addresses: ReadonlyMap<number, string>): void {
    for (const [id, address] of addresses)
      if (!this.removed.has(id) && this.addresses.get(id) !== address) this.set(id, address);
  }

  /**
   * Calls `listener` after a store was added, has got another address, or was removed.
   * @returns a function that ends the calls
   */
  watch(listener: (storeId: number) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  private set(storeId: number, address: string): void {
    this.addresses.set(storeId, address);
    for (const listener of this.listeners) listener(storeId);
  }

  private remove(storeId: number): void {
    if (this.removed.has(storeId)) return;
    this.removed.add(storeId);
    this.addresses.delete(storeId);
    for (const listener of this.listeners) listener(storeId);
  }
}
