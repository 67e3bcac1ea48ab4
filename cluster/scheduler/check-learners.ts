import type { RegionInfo } from '#kit/scheduler/region-info';
import { isLearner } from '#kit/store/roles';

import type { Plan, StoreView } from './plan';
import { leastUseful } from './replica-checker';

/**
 * Decides about a learner without an operator: the scheduler has restarted, the operator was given up, or the region
 * was split in the meantime. No peer stays a learner. It becomes a voter if the region needs it:
 *
 * - the region has too few voters;
 * - the learner is new, so that a move was interrupted, and would have to send all data again;
 * - a voter is on a store that is down.
 *
 * Otherwise it is removed. A learner that voted before has a lower id than the peer that has replaced it.
 *
 * @param wasGivenUp whether the operator that has added a peer made no progress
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
