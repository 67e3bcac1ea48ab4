import { type RegionInfo, isPending } from '#kit/scheduler/region-info';

import type { Plan, StoreView } from './plan';
import { leastUseful } from './replica-checker';

/**
 * Continues a move without an operator: the scheduler has restarted, or the region was split in the meantime. Such a
 * region has one peer too many, and the newest one is pending. That one would be the first to remove, and its snapshot
 * would be lost.
 *
 * @returns `undefined` if there is no such move, or if a store is down: its peer has to be removed first
 */
export function resumeMove(info: RegionInfo, stores: StoreView, maxReplicas: number): Plan | undefined {
  const { id: regionId, peers } = info.region;
  const newest = peers.reduce((last, peer) => (peer.id > last.id ? peer : last));
  const isMove = peers.length === maxReplicas + 1 && isPending(info, newest.id) && stores.isUp(newest.storeId);
  if (!isMove || peers.some(({ storeId }) => stores.isDown(storeId))) return undefined;
  const others = peers.filter(({ id }) => id !== newest.id);
  const remove = leastUseful(info, others, stores);
  return {
    regionId,
    purpose: stores.isLeaving(remove.storeId) ? 'leave store' : 'balance region',
    added: newest,
    remove,
  };
}
