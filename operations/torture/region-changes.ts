import type { Region } from '#kit/wire/meta';

/** Counts region changes by comparing periodic snapshots of the scheduler's view. */
export class RegionChanges {
  splits = 0;
  /** How often a region got a peer on another store. */
  moves = 0;
  /** The stores of each region, by its id. */
  private stores = new Map<number, readonly number[]>();

  see(regions: readonly Region[]): void {
    const isFirst = this.stores.size === 0;
    for (const { id, peers } of regions) {
      const stores = peers.map(({ storeId }) => storeId);
      const before = this.stores.get(id);
      if (before !== undefined) this.moves += stores.filter((store) => !before.includes(store)).length;
      else if (!isFirst) this.splits++;
      this.stores.set(id, stores);
    }
  }

  get regions(): number {
    return this.stores.size;
  }
}
