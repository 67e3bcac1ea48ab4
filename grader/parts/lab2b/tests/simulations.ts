import { gradedTest } from '#grader/catalogue/define-test';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { paper } from '#grader/parts/scenarios/references';
import { ALL_FAULTS, UNRELIABLE, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import { CLUSTER_SETTINGS } from '#grader/parts/scenarios/store/settings';
import { type ClusterSimulation, simulateCluster } from '#grader/parts/scenarios/store/simulate-cluster';
import { LINEARIZABILITY, STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';

const UNTIL_MS = 2_500;

type Definition = Pick<SimulatedTest, 'title' | 'points' | 'seeds' | 'faults' | 'coveragePoints'>;

function linearizabilityTest(
  name: string,
  definition: Definition,
  run: Partial<ClusterSimulation> = {},
): SimulatedTest {
  return gradedTest('lab2b', name, {
    ...STORE_DEFAULTS,
    method: 'simulation',
    settings: CLUSTER_SETTINGS,
    ...definition,
    references: LINEARIZABILITY,
    docsAnchor: 'linearizability',
    run: async (context) => void (await simulateCluster(context, { untilMs: UNTIL_MS, ...run })),
  });
}

export const steadyClients = linearizabilityTest('steady-clients', {
  title: 'When no faults occur, concurrent requests (get, put, delete, scan) for the same keys are linearizable',
  points: 1,
  seeds: 4,
  faults: [],
  coveragePoints: [],
});

export const unreliableNetwork = linearizabilityTest(
  'unreliable-network',
  {
    title: 'Requests are linearizable on a network that loses, duplicates, delays and reorders messages',
    points: 2,
    seeds: 7,
    faults: UNRELIABLE,
    coveragePoints: ['an outcome was unknown'],
  },
  // Only a few links are unreliable at a time. Long faults make it likely that an operation uses such a link.
  { longestFaultMs: UNTIL_MS },
);

export const partitions = linearizabilityTest('partitions', {
  title:
    'Requests are linearizable while network partitions separate stores and clients. Some ' +
    'partitions block only one direction',
  points: 2,
  seeds: 10,
  faults: ['partition', 'cut'],
  coveragePoints: ['a leader was deposed'],
});

export const crashes = linearizabilityTest('crashes', {
  title: 'Requests are linearizable even if stores crash at any moment and then restart',
  points: 2,
  seeds: 5,
  faults: ['crash', 'slow disk'],
  coveragePoints: ['a store crashed', 'a node restarted'],
});

export const allFaults = linearizabilityTest('everything', {
  title: 'Requests are linearizable under all faults at once: network faults, crashes, bad disks, pauses, wrong clocks',
  points: 3,
  ...withFurtherFaults(14, 3),
  faults: ALL_FAULTS,
  coveragePoints: ['a store crashed', 'a node restarted', 'a leader was deposed', 'an outcome was unknown'],
});

/**
 * The maximum duration of a fault. It is longer than a run, so that most faults last until the test ends all faults.
 */
const LONG_FAULT_MS = 6_000;

export const answersAfterHealing = gradedTest('lab2b', 'answers-after-healing', {
  ...STORE_DEFAULTS,
  title: 'After all faults have ended, every client gets an answer within 10 s. This holds for every kind of fault',
  points: 1,
  seeds: 12,
  settings: CLUSTER_SETTINGS,
  faults: ALL_FAULTS,
  references: paper('section 5.6'),
  docsAnchor: 'liveness',
  coveragePoints: ['a store crashed', 'an outcome was unknown'],
  run: async (context) =>
    void (await simulateCluster(context, {
      untilMs: 2_000,
      longestFaultMs: LONG_FAULT_MS,
      sizes: { stores: [3, 5], clients: [5, 20] },
    })),
});
