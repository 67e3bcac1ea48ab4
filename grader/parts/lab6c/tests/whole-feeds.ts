import { gradedTest } from '#grader/catalogue/define-test';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { ALL_FAULTS, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import { STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { spanner } from '#grader/parts/scenarios/references';

import { type FeedSimulation, simulateFeed } from './scenarios/simulate-feed';

type Definition = Pick<SimulatedTest, 'title' | 'points' | 'seeds' | 'coveragePoints'> &
  Partial<Pick<SimulatedTest, 'faults'>>;

const DEFAULTS: FeedSimulation = {
  clients: 4,
  untilMs: 2_500,
  options: {},
  crashOneOf: 0,
  readerCrashOneOf: 0,
  changesRegions: false,
};

const EARLY = { usesAsyncCommit: true, usesOnePhaseCommit: true };

function feedTest(name: string, definition: Definition, run: Partial<FeedSimulation>): SimulatedTest {
  return gradedTest('lab6c', name, {
    ...STORE_DEFAULTS,
    method: 'simulation',
    references: spanner('section 4.1.3'),
    docsAnchor: 'the-whole-feed',
    ...definition,
    run: (context) => simulateFeed(context, { ...DEFAULTS, ...run }),
  });
}

export const twoPhases = feedTest(
  'two-phases',
  {
    title: 'A copy that follows the feed equals the source at each resolved timestamp',
    points: 6,
    seeds: 2,
    coveragePoints: ['a transaction was aborted'],
  },
  {},
);

export const earlyCommits = feedTest(
  'early-commits',
  {
    title:
      'The copy equals the source, too, if the stores choose the commit timestamps: ' +
      'with async commit and one-phase commit',
    points: 6,
    seeds: 4,
    coveragePoints: ['a transaction was aborted'],
  },
  { options: EARLY },
);

export const changedRegions = feedTest(
  'changed-regions',
  {
    title: 'The copy equals the source while regions are split and moved, leaders change, and the reader crashes',
    points: 6,
    seeds: 4,
    coveragePoints: ['a reader crashed', 'a region was split', 'a leader was deposed'],
  },
  { changesRegions: true, readerCrashOneOf: 10 },
);

export const everything = feedTest(
  'everything',
  {
    title:
      'The copy equals the source while clients, stores, the scheduler and the reader crash, regions change, and ' +
      'all faults occur',
    points: 6,
    ...withFurtherFaults(8, 2),
    faults: ALL_FAULTS,
    coveragePoints: [
      'a reader crashed',
      'a region was split',
      'a store crashed',
      'the scheduler crashed',
      'a client crashed during a transaction',
    ],
  },
  { untilMs: 3_000, changesRegions: true, readerCrashOneOf: 10, crashOneOf: 6, options: EARLY },
);
