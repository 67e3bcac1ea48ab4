import { gradedTest } from '#grader/catalogue/define-test';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { ELECTION_TIMEOUT, HEARTBEAT_INTERVAL, KEY_PREFIX, VALUE_PREFIX } from '#grader/parts/scenarios/settings';
import { ALL_FAULTS, UNRELIABLE, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import { simulateCluster } from '#grader/parts/scenarios/store/simulate-cluster';
import { LINEARIZABILITY } from '#grader/parts/scenarios/store/store-defaults';
import type { NodeChange } from '#harness/checkers/raft/node-view';
import type { RaftInvariant } from '#harness/checkers/raft/raft-invariant';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';

import { COMPACTING_CONFIG, LOG_LIMIT, SNAPSHOT_DEFAULTS } from './snapshot-defaults';

const UNTIL_MS = 2_500;

const ENTRIES_LIMIT: Setting<number> = {
  name: 'logEntriesLimit',
  meaning: 'The number of applied entries at which a leader compacts its whole log.',
  default: LOG_LIMIT,
  values: [8, LOG_LIMIT, 60],
};

const ENTRIES_THRESHOLD: Setting<number> = {
  name: 'logEntriesThreshold',
  meaning: 'The number of entries on all members at which a leader compacts those. It is at most the limit.',
  default: LOG_LIMIT / 2,
  values: [3, LOG_LIMIT / 2, LOG_LIMIT],
};

const CHUNK_BYTES: Setting<number> = {
  name: 'snapshotChunkBytes',
  meaning: 'The maximum size of a piece of a snapshot.',
  default: 64,
  values: [40, 200, 4_096],
};

/** The prefixes are short, because a snapshot of very many pieces rarely arrives on an unreliable network. */
const SETTINGS: readonly Setting[] = [
  ELECTION_TIMEOUT,
  HEARTBEAT_INTERVAL,
  ENTRIES_LIMIT,
  ENTRIES_THRESHOLD,
  CHUNK_BYTES,
  ...[KEY_PREFIX, VALUE_PREFIX].map((prefix) => ({ ...prefix, values: [0, 40] })),
];

type Definition = Pick<SimulatedTest, 'title' | 'points' | 'seeds' | 'faults' | 'coveragePoints' | 'docsAnchor'> &
  Partial<Pick<SimulatedTest, 'references'>>;

function compactingTest(name: string, definition: Definition, longestFaultMs?: number): SimulatedTest {
  const sizes = { stores: [3, 5], clients: [5] };
  return gradedTest('lab2c', name, {
    ...SNAPSHOT_DEFAULTS,
    method: 'simulation',
    settings: SETTINGS,
    ...definition,
    async run(context) {
      const limit = context.setting(ENTRIES_LIMIT);
      const config = {
        ...COMPACTING_CONFIG,
        logEntriesLimit: limit,
        logEntriesThreshold: Math.min(context.setting(ENTRIES_THRESHOLD), limit),
        snapshotChunkBytes: context.setting(CHUNK_BYTES),
      };
      const invariants = [new LogSize(context, limit)];
      await simulateCluster(context, { untilMs: UNTIL_MS, longestFaultMs, sizes, config, invariants });
    },
  });
}

/**
 * The invariant that a store keeps at most twice the limit of applied entries. Unapplied entries cannot be compacted,
 * so they do not count. A leader compacts at its ticks, so the invariant ends when a fault holds a wait, such as a
 * tick.
 *
 * A log exceeds the limit by the entries that are applied until the next tick and while the compaction is replicated.
 * Their number depends on the clients, not on the limit. So a small limit gets the same margin as the default.
 */
class LogSize implements RaftInvariant {
  constructor(
    private readonly context: ScenarioContext,
    private readonly limit: number,
  ) {}

  check({ after }: NodeChange): void {
    if (this.context.covered.has('a wait was held')) return;
    const { node, start, applied } = after;
    const kept = applied - start;
    const { limit } = this;
    const max = limit + Math.max(limit, LOG_LIMIT);
    const message = (): string =>
      `Store ${node} keeps ${kept} applied entries, from ${start + 1} to ${applied}. Expected at most ${max}: ` +
      `${limit < LOG_LIMIT ? `${LOG_LIMIT} more than` : 'twice'} the limit of ${limit} entries.`;
    check(kept <= max, 'log size', message);
  }
}

export const shortLogs = compactingTest('short-logs', {
  title: 'A log keeps at most 2 × logEntriesLimit applied entries, even if other stores are slow or unreachable',
  points: 2,
  seeds: 8,
  faults: ['crash', 'pause', 'partition', 'slow disk', 'slow store'],
  docsAnchor: 'compaction',
  coveragePoints: ['a snapshot was installed', 'a node restarted'],
});

export const unreliableSnapshots = compactingTest(
  'unreliable-network',
  {
    title: 'Requests are linearizable even if pieces of snapshots are lost, duplicated or late',
    points: 2,
    seeds: 16,
    faults: [...UNRELIABLE, 'cut', 'partition'],
    docsAnchor: 'stale-snapshots',
    coveragePoints: ['a snapshot was installed', 'a leader was deposed'],
  },
  UNTIL_MS,
);

export const compactedLogs = compactingTest('everything', {
  title: 'Requests are linearizable under all faults at once, while logs are compacted',
  points: 2,
  ...withFurtherFaults(14, 2),
  faults: ALL_FAULTS,
  references: LINEARIZABILITY,
  docsAnchor: 'linearizability',
  coveragePoints: [
    'a snapshot was installed',
    'a store crashed',
    'a node restarted',
    'a leader was deposed',
    'an outcome was unknown',
  ],
});
