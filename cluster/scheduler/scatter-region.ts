import type { RegionInfo } from '#kit/scheduler/region-info';

import { balanceLeader } from './balance-leader';
import { type Plan, type StoreView, emptiestStore } from './plan';

/**
 * Moves one region away from where its neighbors are, as a client asks for before it writes much into new regions. One
 * peer moves from the fullest of its stores to the emptiest other one. If all its stores are as empty, only its
 * leadership moves.
 */
export function scatterRegion(info: RegionInfo, stores: StoreView): Plan | undefined {
  const { id: regionId, peers } = info.region;
  const target = emptiestStore(info, stores);
  const [remove] = [...peers].sort((left, right) => stores.sizeOf(right.storeId) - stores.sizeOf(left.storeId));
  if (target === undefined || stores.sizeOf(target) >= stores.sizeOf(remove!.storeId))
    return balanceLeader([info], stores);
  return { regionId, purpose: 'scatter region', addOn: target, remove: remove! };
}
