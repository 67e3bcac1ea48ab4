import type { RegionInfo } from '#kit/scheduler/region-info';
import { isLearner } from '#kit/store/roles';

import type { Plan, StoreView } from './plan';
import { leastUseful } from './replica-checker';

/**
 * Promotes or removes a learner that no operator is responsible for. Such a learner remains if the scheduler restarts,
 * an operator is cancelled, or the region splits during a move.
 *
 * The learner is promoted in these cases:
 * - The region has too few voters.
 * - The learner is the newest peer. It belongs to an interrupted move, and removing it would waste its snapshot.
 * - A voter is on a store that is down.
 *
 * Otherwise it is removed. A demoted voter is never the newest peer, because its replacement has a greater id.
 *
 * @param wasGivenUp whether the operator that added the peer was cancelled or has timed out
 * @returns `undefined` if the region has no learner
 */
export function checkLearners(
  info: RegionInfo,
  stores: StoreView,
  maxReplicas: number,
  wasGivenUp: (peerId: number) => boolean,
): Plan | undefined {
  const { id: regionId, peers } = info.region;
  const learner = peers.findLast(isLearner);
  if (learner === undefined) return undefined;
  const voters = peers.filter((peer) => !isLearner(peer));
  const removal: Plan = { regionId, purpose: 'remove replica', remove: learner };
  if (!stores.isUp(learner.storeId) || wasGivenUp(learner.id) || voters.length > maxReplicas) return removal;
  if (voters.length < maxReplicas) return { regionId, purpose: 'add replica', added: learner };
  const remove = leastUseful(info, voters, stores);
  if (stores.isDown(remove.storeId)) return { regionId, purpose: 'replace down store', added: learner, remove };
  const isNew = voters.every(({ id }) => id < learner.id);
  return isNew
    ? { regionId, purpose: stores.isLeaving(remove.storeId) ? 'leave store' : 'balance region', added: learner, remove }
    : removal;
}
