import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
import type { Peer } from '#kit/wire/meta';

import { type Plan, type StoreView, emptiestStore } from './plan';

/**
 * Repairs the set of replicas of one region, like the replica checker of TiKV's Placement Driver (PD). The first rule
 * that applies is used:
 *
 * 1. Too few peers: add one on the emptiest store.
 * 2. Too many peers: remove the least useful one.
 * 3. A peer is on a store that is down: remove it, and let rule 1 replace it. Adding first would enlarge the quorum, so
 *    that commits would depend on the new peer, which has no data yet.
 * 4. A peer is on a store that is leaving: add a peer on the emptiest store, then remove the old one.
 *
 * @returns `undefined` if nothing needs repair, or if no store can take another peer
 */
export function checkReplicas(info: RegionInfo, stores: StoreView, maxReplicas: number): Plan | undefined {
  const { id: regionId, peers } = info.region;
  if (peers.length > maxReplicas)
    return { regionId, purpose: 'remove replica', remove: leastUseful(info, peers, stores) };
  const addOn = emptiestStore(info, stores);
  if (addOn === undefined) return undefined;
  if (peers.length < maxReplicas) return { regionId, purpose: 'add replica', addOn };
  const down = peers.find(({ storeId }) => stores.isDown(storeId));
  if (down !== undefined)
    return hasMajorityWithout(info, down, stores)
      ? { regionId, purpose: 'replace down store', remove: down }
      : undefined;
  const leaving = peers.find(({ storeId }) => stores.isLeaving(storeId));
  return leaving && { regionId, purpose: 'leave store', addOn, remove: leaving };
}

/**
 * The peer to remove: one on a store that is down, else a pending one, else one on a store that is leaving, else the
 * one on the fullest store.
 */
export function leastUseful(info: RegionInfo, peers: readonly Peer[], stores: StoreView): Peer {
  const rank = ({ id, storeId }: Peer) =>
    stores.isDown(storeId) ? 0 : isPending(info, id) ? 1 : stores.isLeaving(storeId) ? 2 : 3;
  const ordered = [...peers].sort(
    (left, right) => rank(left) - rank(right) || stores.sizeOf(right.storeId) - stores.sizeOf(left.storeId),
  );
  return ordered[0]!;
}

/** Whether the region would still have a quorum of healthy, up-to-date peers after `peer` is removed. */
function hasMajorityWithout(info: RegionInfo, peer: Peer, stores: StoreView): boolean {
  const others = info.region.peers.filter(({ id }) => id !== peer.id);
  const healthy = others.filter(({ id, storeId }) => !stores.isDown(storeId) && !isPending(info, id));
  return healthy.length > others.length / 2;
}
