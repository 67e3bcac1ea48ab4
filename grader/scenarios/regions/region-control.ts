import type { StoreGroup } from '#harness/scenario/store/store-group';
import type { PendingOrder, RegionControl } from '#harness/simulation/faults/tactics/player';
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

/** Lets tactics change the regions of a group. */
export function regionControl(group: StoreGroup, options: ControlOptions): RegionControl {
  const { movesPeers, splitKeys, send, withPeerId } = options;
  const newest = (id: number): Region => group.newestRegions().find((region) => region.id === id)!;
  const leads = (store: number, id: number): boolean => group.leader(id)?.id === store;
  const hasPeer = (store: number, id: number): boolean => peerOnStore(newest(id), store) !== undefined;
  const unless = (isDone: () => boolean, order: () => void): PendingOrder => {
    if (isDone()) return undefined;
    order();
    return isDone;
  };
  const transfer = (id: number, pick: (peers: Region['peers']) => Region['peers'][number] | undefined): void => {
    const peer = pick(newest(id).peers);
    if (peer !== undefined) send(newest(id), transferOf(newest(id), peer));
  };
  return {
    movesPeers,
    splits: splitKeys.length > 0,
    ledBy: (store) => group.newestRegions().flatMap(({ id }) => (leads(store, id) ? id : [])),
    transferTo: (id, store) =>
      unless(
        () => leads(store, id) || !hasPeer(store, id),
        () => transfer(id, (peers) => peers.find(({ storeId }) => storeId === store)),
      ),
    transferFrom: (id, store, choice) =>
      unless(
        () => (group.leader(id)?.id ?? store) !== store || newest(id).peers.length === 1,
        () => transfer(id, (peers) => peers.filter(({ storeId }) => storeId !== store)[choice % (peers.length - 1)]),
      ),
    remove: (id, store) =>
      unless(
        () => !hasPeer(store, id) || newest(id).peers.length === 1,
        () => send(newest(id), removalOf(newest(id), peerOnStore(newest(id), store)!)),
      ),
    add: (id, storeId) =>
      unless(
        () => hasPeer(storeId, id),
        () => {
          // The order carries the epoch from before the id was allocated, so that the ids of a store's peers ascend.
          const region = newest(id);
          withPeerId((peerId) => send(region, additionOf(region, { id: peerId, storeId })));
        },
      ),
    split(id, choice) {
      const region = newest(id);
      const keys = splitKeys.filter((key) => contains(rangeOf(region), key));
      if (keys.length > 0)
        send(
          region,
          splitOf(region, keys[choice % keys.length]!, () => group.allocateId()),
        );
    },
  };
}
