import { gradedTest } from '#grader/catalogue/define-test';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { ALL_FAULTS, UNRELIABLE, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import { LINEARIZABILITY, STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { bytesOf } from '#kit/bytes';
import { REGIONS_SETTINGS } from '#grader/parts/scenarios/regions/settings';
import { type RegionsSimulation, simulateRegions } from '#grader/parts/scenarios/regions/simulate-regions';

type Definition = Pick<SimulatedTest, 'title' | 'points' | 'seeds' | 'faults' | 'coveragePoints' | 'docsAnchor'>;

/**
 * Defines a test in which clients send requests while an operator changes the regions, and faults are injected.
 * `simulateRegions` has the steps, and says what is expected at the end.
 */
function regionsTest(name: string, definition: Definition, run: RegionsSimulation): SimulatedTest {
  return gradedTest('lab3b', name, {
    ...STORE_DEFAULTS,
    references: LINEARIZABILITY,
    method: 'simulation',
    settings: REGIONS_SETTINGS,
    ...definition,
    run: async (context) => void (await simulateRegions(context, run)),
  });
}

/** The split keys: the keys that the clients use, plus one smaller and one greater key. */
const SPLIT_KEYS = ['A', 'b', 'c', 'd', 'e', 'f'].map(bytesOf);

export const movingPeers = regionsTest(
  'moving-peers',
  {
    title:
      'Requests are linearizable while peers are added and removed, despite restarts, partitions and an ' +
      'unreliable network',
    points: 3,
    seeds: 16,
    faults: ['crash', 'partition', 'cut', 'pause', ...UNRELIABLE],
    docsAnchor: 'linearizability',
    coveragePoints: ['a peer was added', 'a peer was removed', 'a snapshot was installed', 'a node restarted'],
  },
  {
    untilMs: 2_500,
    clients: 3,
    operator: { mix: ['change peer', 'change peer', 'transfer'], splitKeys: [], everyMs: 200 },
  },
);

export const splitting = regionsTest(
  'splitting',
  {
    title: 'Requests are linearizable while regions are split, despite crashes, partitions and slow disks',
    points: 3,
    seeds: 16,
    faults: ['crash', 'partition', 'cut', 'slow disk', 'slow store', 'delay'],
    docsAnchor: 'linearizability',
    coveragePoints: ['a region was split', 'a store crashed', 'a node restarted'],
  },
  {
    untilMs: 2_000,
    clients: 4,
    operator: { mix: ['split', 'split', 'transfer'], splitKeys: SPLIT_KEYS, everyMs: 250 },
  },
);

export const everything = regionsTest(
  'everything',
  {
    title:
      'Requests are linearizable under all kinds of faults, while regions are split, peers are moved, and leaders ' +
      'change',
    points: 6,
    ...withFurtherFaults(20, 4),
    faults: ALL_FAULTS,
    docsAnchor: 'linearizability',
    coveragePoints: [
      'a region was split',
      'a peer was added',
      'a peer was removed',
      'a snapshot was installed',
      'a store crashed',
      'a leader was deposed',
    ],
  },
  {
    untilMs: 2_500,
    clients: 4,
    operator: { mix: ['change peer', 'change peer', 'split', 'transfer'], splitKeys: SPLIT_KEYS, everyMs: 250 },
  },
);
