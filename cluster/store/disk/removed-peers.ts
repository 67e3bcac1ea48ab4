import type { Engine, KeyRange } from '#kit/engine';
import { overlaps } from '#kit/store/key-range';
import { peerOnStore } from '#kit/store/region';
import { rangeOf } from '#kit/store/snapshot-data';
import type { HardState } from '#kit/wire/raft';

import { type Removal, deleteRegion } from './delete-region';
import type { StoredTombstones } from './load-tombstones';
import { type Tombstone, hasKeys } from '#cluster/store/peer-host';

/**
 * The state of regions that no longer have a peer on this store: tombstones, hard states, and data to delete. The data
 * is deleted between two rounds of the store's loop. Until then, no snapshot and no new peer may use its keys.
 */
export class RemovedPeers {
  /** Keyed by region id. */
  readonly tombstones = new Map<number, Tombstone>();
  /** The hard states on disk, keyed by region id. */
  readonly hardStates = new Map<number, HardState>();
  private removals: Removal[] = [];

  /** Loads the records that the store has read from its disk. */
  load(storeId: number, { tombstones, hardStates }: StoredTombstones): void {
    for (const tombstone of tombstones) this.tombstones.set(tombstone.id, tombstone);
    for (const [regionId, hardState] of hardStates) this.hardStates.set(regionId, hardState);
    this.removals = unfinishedRemovals(storeId, tombstones, hardStates);
  }

  /**
   * Queues the deletion of a peer that has stopped. A region has at most one queued removal, so a second one is merged
   * with the first. The first deletion would mark the tombstone as finished, and a crash before the second would leak
   * its keys.
   */
  add(removal: Removal): void {
    this.tombstones.set(removal.tombstone.id, removal.tombstone);
    const position = this.removals.findIndex(({ tombstone }) => tombstone.id === removal.tombstone.id);
    const earlier = this.removals[position];
    if (earlier === undefined) this.removals.push(removal);
    else this.removals[position] = { ...removal, log: earlier.log };
  }

  /** Whether any deletion is queued. */
  get hasData(): boolean {
    return this.removals.length > 0;
  }

  hasDataOf(regionId: number): boolean {
    return this.removals.some(({ tombstone }) => tombstone.id === regionId);
  }

  hasDataIn(range: KeyRange): boolean {
    return this.removals.some((removal) => overlaps(removal.range, range));
  }

  /** Deletes the data. @param deleted called for each region */
  async deleteData(engine: Engine, deleted: (regionId: number) => void): Promise<void> {
    for (let removal = this.removals[0]; removal !== undefined; removal = this.removals[0]) {
      const { id } = removal.tombstone;
      const { log } = removal;
      await deleteRegion(engine, removal);
      if (log !== 'keep' && log.hardState !== undefined) this.hardStates.set(id, log.hardState);
      deleted(id);
      this.removals.shift();
    }
  }
}

/**
 * The deletions that a crash has interrupted. Hard states are kept, because they may belong to a newer, uninitialized
 * peer.
 */
function unfinishedRemovals(
  storeId: number,
  tombstones: readonly Tombstone[],
  hardStates: ReadonlyMap<number, HardState>,
): Removal[] {
  return tombstones.filter(hasKeys).map((tombstone) => ({
    tombstone,
    removed: peerOnStore(tombstone, storeId)!,
    range: rangeOf(tombstone),
    log: { hardState: hardStates.get(tombstone.id) },
  }));
}
