import { gradedTest } from '#grader/catalogue/define-test';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { ALL_FAULTS, RAFT_TACTICS, UNRELIABLE, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import { LINEARIZABILITY, STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';

import { type ReplicatorSimulation, simulateReplicators } from './scenarios/simulate-replicators';
import { drawnBursts, drawnReadies, largeReady } from './drawn-readies';

const UNTIL_MS = 2_500;

/** A network so fast that a follower can persist an entry before the leader does, even without faults. */
const FAST_NETWORK = { latencyMin: 50, latencyMax: 500 } as const;

type Definition = Pick<
  SimulatedTest,
  'title' | 'points' | 'seeds' | 'faults' | 'furtherFaults' | 'coveragePoints' | 'docsAnchor' | 'network' | 'settings'
>;

interface Options extends Omit<ReplicatorSimulation, 'untilMs'> {
  /** Scripted scenarios to run after the random simulation. */
  readonly afterwards?: readonly ((context: ScenarioContext) => Promise<void>)[];
}

function simulation(name: string, definition: Definition, { afterwards, ...options }: Options = {}): SimulatedTest {
  return gradedTest('lab5d', name, {
    ...STORE_DEFAULTS,
    method: 'simulation',
    references: LINEARIZABILITY,
    ...definition,
    async run(context) {
      const simulate = (): Promise<void> => simulateReplicators(context, { untilMs: UNTIL_MS, ...options });
      if (afterwards === undefined) return simulate();
      for (const part of [simulate, ...afterwards]) await context.part(part);
    },
  });
}

export const simulations: readonly SimulatedTest[] = [
  simulation('steady', {
    title: 'Without faults, every command is answered, and all stores apply the same commands',
    points: 4,
    seeds: 8,
    faults: [],
    network: FAST_NETWORK,
    coveragePoints: [],
    docsAnchor: 'linearizability',
  }),
  simulation(
    'unreliable',
    {
      title: 'Commands are linearizable on a network that loses, duplicates, delays and reorders messages',
      points: 8,
      seeds: 12,
      faults: UNRELIABLE,
      coveragePoints: ['an outcome was unknown'],
      docsAnchor: 'linearizability',
    },
    { longestFaultMs: UNTIL_MS },
  ),
  simulation('partitions', {
    title: 'Commands are linearizable while stores and clients are partitioned, also in one direction only',
    points: 8,
    seeds: 12,
    faults: ['partition', 'cut'],
    coveragePoints: ['a leader was deposed'],
    docsAnchor: 'linearizability',
  }),
  simulation(
    'crashes',
    {
      title: 'No acknowledged command is lost when stores crash at any moment, and their disks are slow or fail',
      points: 12,
      seeds: 20,
      settings: [PADDING],
      faults: ['crash', 'slow disk', 'disk error'],
      network: FAST_NETWORK,
      coveragePoints: ['a store crashed', 'a node restarted'],
      docsAnchor: 'linearizability',
    },
    { afterwards: [drawnReadies, largeReady, drawnBursts] },
  ),
  simulation(
    'everything',
    {
      title:
        'Commands are linearizable under all faults of lab2b together, and every client gets an answer when they end',
      points: 16,
      ...withFurtherFaults(40, 10, RAFT_TACTICS),
      faults: ALL_FAULTS,
      coveragePoints: ['a store crashed', 'a node restarted', 'a leader was deposed', 'an outcome was unknown'],
      docsAnchor: 'linearizability',
    },
    { replacesLeaders: true },
  ),
];
