import { type SampleOptions, sampleInfo } from '#kit/scheduler/testing/sample-info';
import { withRole } from '#kit/store/roles';
import { PeerRole } from '#kit/wire/meta';

import { checkLearners } from './check-learners';
import type { Plan } from './plan';

const peer = (storeId: number) => ({ id: 100 + storeId, storeId });

interface Case {
  readonly region: SampleOptions;
  /** The id of the store that has the learner. */
  readonly learner?: number;
  readonly down?: readonly number[];
  readonly leaving?: readonly number[];
  readonly givenUp?: boolean;
}

/**
 * The plan of `checkLearners` for a region that should have three replicas. Peer ids ascend with store ids, and store 1
 * is the fullest.
 */
function planOf({
  region,
  learner = 4,
  down = [],
  leaving = [],
  givenUp = false,
}: Case): Omit<Plan, 'regionId'> | undefined {
  const info = sampleInfo(region);
  const peers = info.region.peers.map((each) =>
    withRole(each, each.storeId === learner ? PeerRole.Learner : PeerRole.Voter),
  );
  const stores = {
    ids: [1, 2, 3, 4, 5],
    isUp: (storeId: number) => !down.includes(storeId) && !leaving.includes(storeId),
    isDown: (storeId: number) => down.includes(storeId),
    isLeaving: (storeId: number) => leaving.includes(storeId),
    machineOf: () => '',
    sizeOf: (storeId: number) => -storeId,
    leadersOn: () => 0,
  };
  const plan = checkLearners({ ...info, region: { ...info.region, peers } }, stores, 3, () => givenUp);
  if (plan === undefined) return undefined;
  const { regionId, ...rest } = plan;
  expect(regionId).toBe(1);
  return {
    ...rest,
    ...(rest.added && { added: withRole(rest.added, PeerRole.Voter) }),
    ...(rest.remove && { remove: withRole(rest.remove, PeerRole.Voter) }),
  };
}

const MOVE = { stores: [1, 2, 3, 4] };

test.each<[string, Case, ReturnType<typeof planOf>]>([
  ['no learner: nothing', { region: { stores: [1, 2, 3] }, learner: 5 }, undefined],
  ['an interrupted move continues', { region: MOVE }, { purpose: 'balance region', added: peer(4), remove: peer(1) }],
  [
    'away from a store that leaves',
    { region: MOVE, leaving: [2] },
    { purpose: 'leave store', added: peer(4), remove: peer(2) },
  ],
  [
    'a peer that is left of a finished exchange is removed',
    { region: MOVE, learner: 3 },
    { purpose: 'remove replica', remove: peer(3) },
  ],
  [
    'but if the new peer is lost, it votes again',
    { region: MOVE, learner: 3, down: [4] },
    { purpose: 'replace down store', added: peer(3), remove: peer(4) },
  ],
  [
    'a region with too few voters gets one',
    { region: { stores: [1, 2, 4] } },
    { purpose: 'add replica', added: peer(4) },
  ],
  [
    'a learner on a store that is down is removed',
    { region: MOVE, down: [4] },
    { purpose: 'remove replica', remove: peer(4) },
  ],
  [
    'a learner on a store that leaves, too',
    { region: MOVE, leaving: [4] },
    { purpose: 'remove replica', remove: peer(4) },
  ],
  ['and one that made no progress', { region: MOVE, givenUp: true }, { purpose: 'remove replica', remove: peer(4) }],
])('%s', (_, given, expected) => {
  expect(planOf(given)).toEqual(expected);
});
