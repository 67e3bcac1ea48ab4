/**
 * How long a successful request vouches for its store, in milliseconds. A store that is paused or cut off can get
 * writes for this long, and their outcome is unknown.
 */
const CONFIRMED_MS = 1_000;

/**
 * What a client has observed of each store, in all regions. A paused or partitioned store keeps its connections open,
 * so only a timeout reveals it. The client pays that timeout once per store instead of once per region.
 */
export class StoreHealth {
  private readonly succeededAtMs = new Map<number, number>();
  private readonly silent = new Set<number>();

  constructor(private readonly now: () => number) {}

  /** The store has executed a request as a leader. So it runs, and reaches a majority. */
  succeeded(storeId: number): void {
    this.succeededAtMs.set(storeId, this.now());
    this.silent.delete(storeId);
  }

  /** The store could not be reached, or has not answered in time. */
  failed(storeId: number): void {
    this.succeededAtMs.delete(storeId);
    this.silent.add(storeId);
  }

  /** Another store has named this store as a leader. It may have recovered, so it is worth an attempt. */
  wasNamed(storeId: number): void {
    this.silent.delete(storeId);
  }

  isSilent(storeId: number): boolean {
    return this.silent.has(storeId);
  }

  /** Whether a request to the store has succeeded a moment ago. */
  isConfirmed(storeId: number): boolean {
    return this.now() - (this.succeededAtMs.get(storeId) ?? -Infinity) <= CONFIRMED_MS;
  }
}
