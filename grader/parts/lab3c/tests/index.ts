import { checkDetailsOnlyIn } from '#grader/catalogue/define-test';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { allPadded } from '#grader/parts/scenarios/padded-tests';

import { anyOrder } from './any-order';
import { convergence } from './convergence';
import { deposedLeader } from './deposed-leader';
import { orderOfPeers } from './order-of-peers';
import { overlappingRegions } from './overlapping-regions';
import { noBackAndForth, randomBalance } from './random-balance';
import { randomHeartbeats } from './random-heartbeats';
import { sameEpoch } from './same-epoch';
import { downStore, mixed, newStore } from './simulations';
import { sourceAndTarget } from './source-and-target';
import { staleEpoch } from './stale-epoch';
import { staleOverlap } from './stale-overlap';
import { storeCounters } from './store-counters';
import { tolerance } from './tolerance';

const STRICT = { 'boundary of the tolerance': [tolerance, randomBalance] };

/** The tests that do not start a `ReportedCluster`, and do not call `expectMove`. Those two add the padding. */
const UNPADDED = [anyOrder, noBackAndForth, convergence, newStore, downStore, mixed];

const TESTS = checkDetailsOnlyIn(STRICT, [
  // Region heartbeats.
  sameEpoch,
  overlappingRegions,
  storeCounters,
  staleEpoch,
  staleOverlap,
  deposedLeader,
  anyOrder,
  randomHeartbeats,
  // Balance.
  sourceAndTarget,
  orderOfPeers,
  tolerance,
  noBackAndForth,
  randomBalance,
  // Heartbeats and balance together, in a model cluster that executes the orders.
  convergence,
  // Real stores.
  newStore,
  downStore,
  mixed,
]);

export const tests: readonly GradedTest[] = allPadded(TESTS, UNPADDED);
