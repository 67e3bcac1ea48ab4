import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
import type { Peer } from '#kit/wire/meta';

import { countOn, sharingChange } from './machines';
import { type Plan, type StoreView, bestStore, storeIdsOf } from './plan';

/**
 * Repairs the set of replicas of one region, like the replica checker of TiKV's Placement Driver (PD). The first rule
 * that applies is used:
 *
 * 1. Too few peers: add one. `bestStore` chooses its store.
 * 2. Too many peers: remove the least useful one.
 * 3. A peer is on a store that is down: remove it, and let rule 1 replace it. Adding first would enlarge the quorum, so
 *    that commits would depend on the new peer, which has no data yet.
 * 4. A peer is on a store that is leaving: add a peer, then remove the old one.
 * 5. Peers share a machine, and another machine has at least two peers fewer: move one of them there.
 *
 * @returns `undefined` if nothing needs repair, or if no store can take another peer
 */
export function checkReplicas(info: RegionInfo, stores: StoreView, maxReplicas: number): Plan | undefined {
  const { id: regionId, peers } = info.region;
  if (peers.length > maxReplicas)
    return { regionId, purpose: 'remove replica', remove: leastUseful(info, peers, stores) };
  const addOn = bestStore(info, stores);
  if (addOn === undefined) return undefined;
  if (peers.length < maxReplicas) return { regionId, purpose: 'add replica', addOn };
  const down = peers.find(({ storeId }) => stores.isDown(storeId));
  if (down !== undefined)
    return hasMajorityWithout(info, down, stores)
      ? { regionId, purpose: 'replace down store', remove: down }
      : undefined;
  const leaving = peers.find(({ storeId }) => stores.isLeaving(storeId));
  if (leaving !== undefined) return { regionId, purpose: 'leave store', addOn, remove: leaving };
  // The region works as it is, so this move can wait until all peers have caught up.
  if (info.pendingPeers.length > 0) return undefined;
  const remove = leastUseful(info, peers, stores);
  const change = sharingChange(storeIdsOf(info), { fromStore: remove.storeId, toStore: addOn }, stores.machineOf);
  return change < 0 ? { regionId, purpose: 'spread replicas', addOn, remove } : undefined;
}

/**
 * The peer to remove: one on a store that is down, else a pending one, else one on a store that is leaving, else one
 * on the machine with the most peers of the region. Among equals, it is the one on the fullest store.
 */
export function leastUseful(info: RegionInfo, peers: readonly Peer[], stores: StoreView): Peer {
  const rank = ({ id, storeId }: Peer): number => {
    if (stores.isDown(storeId)) return 0;
    if (isPending(info, id)) return 1;
    if (stores.isLeaving(storeId)) return 2;
    return 3;
  };
  const { machineOf } = stores;
  const neighbours = ({ storeId }: Peer) => countOn(machineOf(storeId), storeIdsOf(info), machineOf);
  const ordered = [...peers].sort(
    (left, right) =>
      rank(left) - rank(right) ||
      neighbours(right) - neighbours(left) ||
      stores.sizeOf(right.storeId) - stores.sizeOf(left.storeId),
  );
  return ordered[0]!;
}

/** Whether the region would still have a quorum of healthy, up-to-date peers after `peer` is removed. */
function hasMajorityWithout(info: RegionInfo, peer: Peer, stores: StoreView): boolean {
  const others = info.region.peers.filter(({ id }) => id !== peer.id);
  const healthy = others.filter(({ id, storeId }) => !stores.isDown(storeId) && !isPending(info, id));
  return healthy.length > others.length / 2;
}
