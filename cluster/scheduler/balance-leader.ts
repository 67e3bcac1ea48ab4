import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
import type { Peer } from '#kit/wire/meta';

import type { Plan, StoreView } from './plan';

const TRANSFERS_PER_INTERVAL_MAX = 100;

/**
 * How many leaders may move at once, and per balance interval, besides the one move that every cluster gets: five for
 * each full 25 regions. A region refuses writes during its transfer, and each transfer is an election, so the number
 * has a limit.
 */
export function transfersPerInterval(regions: number): number {
  return Math.min(5 * Math.floor(regions / 25), TRANSFERS_PER_INTERVAL_MAX);
}

/**
 * Chooses a leadership transfer from the store with the most leaders to a store with fewer, as the balance-leader
 * scheduler of TiKV's Placement Driver (PD) does. No data moves.
 *
 * The target is the store with the fewest leaders that is up and has an up-to-date peer of the region. It must have at
 * least two leaders fewer than the source, so that the next decision does not undo the transfer.
 *
 * @param regions the regions that may be changed
 * @returns `undefined` if no transfer is possible
 */
export function balanceLeader(regions: readonly RegionInfo[], stores: StoreView): Plan | undefined {
  const up = stores.ids.filter((storeId) => stores.isUp(storeId));
  const mostFirst = up.sort((left, right) => stores.leadersOn(right) - stores.leadersOn(left));
  for (const source of mostFirst) {
    for (const info of regions) {
      if (info.leader.storeId !== source) continue;
      const target = bestFollower(info, stores);
      if (target !== undefined && stores.leadersOn(source) - stores.leadersOn(target.storeId) >= 2)
        return { regionId: info.region.id, purpose: 'balance leader', transferTo: target };
    }
  }
  return undefined;
}

function bestFollower(info: RegionInfo, stores: StoreView): Peer | undefined {
  const possible = info.region.peers.filter(
    ({ id, storeId }) => id !== info.leader.id && stores.isUp(storeId) && !isPending(info, id),
  );
  return possible.sort((left, right) => stores.leadersOn(left.storeId) - stores.leadersOn(right.storeId))[0];
}
