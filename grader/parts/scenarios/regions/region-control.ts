import type { StoreGroup } from '#harness/scenario/store/store-group';
import type { RegionControl } from '#harness/simulation/faults/tactics/player';
import { contains } from '#kit/store/key-range';
import { peerOnStore } from '#kit/store/region';
import { rangeOf } from '#kit/store/snapshot-data';
import type { Region } from '#kit/wire/meta';

import { type Order, additionOf, removalOf, splitOf, transferOf } from './region-orders';

export interface ControlOptions {
  readonly movesPeers: boolean;
  /** Empty if regions must not be split. */
  readonly splitKeys: readonly Uint8Array[];
  /** Sends an order to the region's leader, if there is one. */
  send(region: Region, order: Order): void;
  /** Calls `use` with the id for a new peer, unless the scheduler does not answer. */
  withPeerId(use: (id: number) => void): void;
}

/**
 * Lets tactics change the regions of a group. An order is sent only if it is needed, and its method then returns the
 * check of whether the order is done.
 */
export function regionControl(group: StoreGroup, options: ControlOptions): RegionControl {
  const { movesPeers, splitKeys, send, withPeerId } = options;
  const newest = (id: number): Region => group.newestRegions().find((region) => region.id === id)!;
  const leads = (store: number, id: number): boolean => group.leader(id)?.id === store;
  const isLedByOther = (store: number, id: number): boolean => {
    const leader = group.leader(id);
    return leader !== undefined && leader.id !== store;
  };
  const hasPeer = (store: number, id: number): boolean => peerOnStore(newest(id), store) !== undefined;
  const hasSinglePeer = (id: number): boolean => newest(id).peers.length === 1;
  return {
    movesPeers,
    splits: splitKeys.length > 0,

    ledBy(store) {
      const ids = group.newestRegions().map(({ id }) => id);
      return ids.filter((id) => leads(store, id));
    },

    transferTo(id, store) {
      const isDone = (): boolean => leads(store, id) || !hasPeer(store, id);
      if (isDone()) return undefined;
      const region = newest(id);
      send(region, transferOf(region, peerOnStore(region, store)!));
      return isDone;
    },

    transferFrom(id, store, choice) {
      const isDone = (): boolean => isLedByOther(store, id) || hasSinglePeer(id);
      if (isDone()) return undefined;
      const region = newest(id);
      const others = region.peers.filter(({ storeId }) => storeId !== store);
      const target = others[choice % (region.peers.length - 1)];
      if (target !== undefined) send(region, transferOf(region, target));
      return isDone;
    },

    remove(id, store) {
      const isDone = (): boolean => !hasPeer(store, id) || hasSinglePeer(id);
      if (isDone()) return undefined;
      const region = newest(id);
      send(region, removalOf(region, peerOnStore(region, store)!));
      return isDone;
    },

    add(id, storeId) {
      const isDone = (): boolean => hasPeer(storeId, id);
      if (isDone()) return undefined;
      // The order carries the epoch from before the id was allocated, so that the ids of a store's peers ascend.
      const region = newest(id);
      withPeerId((peerId) => send(region, additionOf(region, { id: peerId, storeId })));
      return isDone;
    },

    split(id, choice) {
      const region = newest(id);
      const keys = splitKeys.filter((key) => contains(rangeOf(region), key));
      if (keys.length === 0) return;
      const key = keys[choice % keys.length]!;
      const order = splitOf(region, key, () => group.allocateId());
      send(region, order);
    },
  };
}
