import { checkLearners } from '#cluster/scheduler/check-learners';
import { canSurviveMachineLoss } from '#cluster/scheduler/machines';
import { nextOrder, type RegionOrder } from '#cluster/scheduler/operator';
import type { StoreView } from '#cluster/scheduler/plan';
import { checkReplicas } from '#cluster/scheduler/replica-checker';
import type { StoreTable } from '#cluster/scheduler/store-table';
import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
import { isJoint } from '#kit/store/roles';

import { groupSize } from './group-region';

/**
 * Chooses the next membership change of the scheduler's own Raft group, to keep its replicas on healthy stores of
 * different machines.
 *
 * It uses the same rules as for data regions (`checkReplicas`). The result depends only on the current state, so a
 * new scheduler continues a change that its predecessor has started.
 *
 * @param info the group's region
 * @param nextId allocates the id of a new member
 * @returns an empty order if there is nothing to change, if a new member is still receiving its data, or if the store
 *   of a member has not registered yet, as in a new cluster
 */
export async function memberOrder(
  info: RegionInfo,
  stores: StoreTable,
  nextId: () => Promise<number>,
): Promise<RegionOrder> {
  const { peers } = info.region;
  if (
    peers.some(({ id, storeId }) => stores.get(storeId) === undefined || (isPending(info, id) && stores.isUp(storeId)))
  )
    return {};
  if (isJoint(info.region)) return {};
  const view = viewOf(stores);
  const size = groupSizeOn(view.ids.filter((id) => stores.isUp(id)).map(view.machineOf));
  const plan = checkLearners(info, view, size, () => false) ?? checkReplicas(info, view, size);
  if (plan === undefined) return {};
  const { regionId, purpose, addOn, added, remove } = plan;
  const add = addOn === undefined ? added : { id: await nextId(), storeId: addOn };
  const usesLearners = add !== undefined && stores.haveLearners([...peers, add]);
  const operator = { regionId, purpose, epoch: info.region.regionEpoch!, add, remove, usesLearners };
  return nextOrder(operator, info, ({ storeId }) => stores.isUp(storeId));
}

/**
 * The number of members for stores on these machines. The group is smaller than `groupSize` if only then no machine
 * has a majority: of five stores, three may be on one machine.
 * @param machines the machine of each store that is up
 */
function groupSizeOn(machines: readonly string[]): number {
  const max = groupSize(machines.length);
  for (let size = max; size >= 3; size -= 2) if (canSurviveMachineLoss(size, machines)) return size;
  return max;
}

/**
 * A `StoreView` in which all stores are empty. The scheduler's state is small, so its placement ignores their sizes.
 */
function viewOf(stores: StoreTable): StoreView {
  return {
    ids: stores.all().map(({ store }) => store.id),
    isUp: (storeId) => stores.isUp(storeId),
    isDown: (storeId) => stores.isDown(storeId),
    isLeaving: (storeId) => stores.isLeaving(storeId),
    machineOf: stores.machineOf,
    sizeOf: () => 0,
    leadersOn: () => 0,
  };
}
