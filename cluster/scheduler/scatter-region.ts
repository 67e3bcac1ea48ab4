import type { RegionInfo } from '#kit/scheduler/region-info';

import { balanceLeader } from './balance-leader';
import { type Plan, type StoreView, emptiestStore } from './plan';

/** Plans a move for `ScatterRegion`, which clients call to spread new regions before a bulk load. One peer moves from the region's fullest store to the emptiest other store. If no other store is emptier, at most the leadership moves. */
export function scatterRegion(info: RegionInfo, stores: StoreView): Plan | undefined {
  const { id: regionId, peers } = info.region;
  const target = emptiestStore(info, stores);
  const [remove] = [...peers].sort((left, right) => stores.sizeOf(right.storeId) - stores.sizeOf(left.storeId));
  if (target === undefined || stores.sizeOf(target) >= stores.sizeOf(remove!.storeId))
    return balanceLeader([info], stores);
  return { regionId, purpose: 'scatter region', addOn: target, remove: remove! };
}
