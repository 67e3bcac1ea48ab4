import { type RegionInfo, isPending } from '#kit/scheduler/region-info';

import type { Plan, StoreView } from './plan';
import { leastUseful } from './replica-checker';

/**
 * Resumes a move that has lost its operator, because the scheduler restarted or the region split. Such a region has one peer too many, and its newest peer is pending. `checkReplicas` would remove that peer and waste its snapshot.
 *
 * @returns `undefined` if there is no such move, or if a peer is on a store that is down and must be removed first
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
