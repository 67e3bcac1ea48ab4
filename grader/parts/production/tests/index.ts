/** The tests of the store as it ships: the production profile. They have no points. */
import { COVERAGE_POINTS, FEED_POINTS, LARGE_REQUEST_POINTS, LOAD_POINTS, SQL_POINTS } from '#cluster/coverage';
import { gradedTest } from '#grader/catalogue/define-test';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { millWheel } from '#grader/parts/scenarios/references';
import { ALL_FAULTS, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import { LINEARIZABILITY, STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';

import { BOOKING_COVERAGE, runBookings } from './booking-run';
import { runBusyFeed } from './busy-feed-run';
import { runConstantReads } from './constant-reads-run';
import { runExchange } from './exchange-run';
import { FAILOVER_COVERAGE, runFailover } from './failover-run';
import { FEED_COVERAGE } from './feed-workload';
import { FOREIGN_KEY_COVERAGE, runForeignKeys } from './foreign-key-run';
import { runLargeRequests } from './large-request-run';
import { LEASE_COVERAGE, runLeases } from './lease-run';
import { runLoad } from './load-run';
import { LOAD_SETTINGS } from './load-settings';
import { runOvertakenLoad } from './overtaken-load-run';
import { runPartialPartition } from './partial-partition-run';
import { POINT_SELECT_COVERAGE, runPointSelects } from './point-select-run';
import { runProduction } from './production-run';
import { runRawRequests } from './raw-request-run';
import { runReelection } from './reelection-run';
import { runRoundTrips } from './round-trip-run';
import { SHARED_CONFIRMATION_COVERAGE, runSharedConfirmations } from './shared-confirmation-run';
import { runSilentStore } from './silent-store-run';
import { SLEEPING_LEADER_COVERAGE, runSleepingLeader } from './sleeping-leader-run';
import { SQL_COVERAGE } from './sql-workload';
import { runSuspension } from './suspension-run';

/** The coverage points that the harness observes from outside of the stores. */
const CLUSTER_COVERAGE = [
  'a region was split',
  'a region had a learner',
  'a region had a joint configuration',
  'a snapshot was installed',
  'another store became the scheduler',
  'the members of the scheduler changed',
  'a crash lost an unsynced batch',
  'a client crashed during a transaction',
];

/** A new store needs a snapshot of each region. */
const EXCHANGE_COVERAGE = ['a snapshot waited for others'];

/** Busy clients fill short logs, and a follower falls behind. */
const RAW_REQUEST_COVERAGE = ['a store had no room for an append', 'a log reached its limit of entries'];

/** The scheduler counts a silent store as up for some time, and orders leaders to it. */
const SILENT_STORE_COVERAGE = ['a leader transfer waited too long for its target', 'an operator timed out'];

const PARTIAL_PARTITION_COVERAGE = ['a store forwarded a request to the scheduler'];

const SCRIPTED_COVERAGE = [
  ...PARTIAL_PARTITION_COVERAGE,
  ...EXCHANGE_COVERAGE,
  ...RAW_REQUEST_COVERAGE,
  ...SILENT_STORE_COVERAGE,
  ...FAILOVER_COVERAGE,
  ...LEASE_COVERAGE,
  ...SLEEPING_LEADER_COVERAGE,
  ...LOAD_POINTS,
  ...LARGE_REQUEST_POINTS,
];
const RANDOM_COVERAGE = COVERAGE_POINTS.filter((point) => !SCRIPTED_COVERAGE.includes(point));

const NEEDS_SQL = [...SQL_COVERAGE, ...SQL_POINTS];

export const tests: readonly GradedTest[] = [
  gradedTest('production', 'everything', {
    ...STORE_DEFAULTS,
    title: 'The store of a real cluster keeps all its guarantees for all kinds of clients, under all faults',
    points: 0,
    ...withFurtherFaults(5, 3),
    references: 'Zhou et al., FoundationDB: A Distributed Unbundled Transactional Key Value Store (2021), section 4',
    docsAnchor: 'the-production-suite',
    faults: ALL_FAULTS,
    coveragePoints: [...RANDOM_COVERAGE, ...CLUSTER_COVERAGE, ...SQL_COVERAGE, ...FEED_COVERAGE],
    coverageOfParts: {
      lab5b: ['a read was answered without the log', 'a round of ReadIndex asked only a majority'],
      lab5c: ['a region had a learner', 'a region had a joint configuration'],
      lab6a: NEEDS_SQL,
      lab6b: NEEDS_SQL,
      lab6c: FEED_COVERAGE,
    },
    run: runProduction,
  }),
  gradedTest('production', 'round-trips', {
    ...STORE_DEFAULTS,
    title: 'Transactions have snapshot isolation while single waits are held, and leaders and regions leave and return',
    points: 0,
    seeds: 4,
    references: 'Zhou et al., FoundationDB: A Distributed Unbundled Transactional Key Value Store (2021), section 4',
    docsAnchor: 'the-production-suite',
    // Harsher faults would leave the stores no time for trips. The test `everything` has both.
    faults: ['loss', 'duplication', 'reordering', 'slow disk', 'clock'],
    furtherFaults: { usualSeeds: 0, furtherSeeds: 1, kinds: ['hold', 'ghosts', 'round trip'] },
    coveragePoints: [
      'a wait was held',
      'a read relied on an earlier confirmation',
      'a commit brought a spare timestamp',
    ],
    run: runRoundTrips,
  }),
  gradedTest('production', 'raw-requests', {
    ...STORE_DEFAULTS,
    title: 'Frequent raw requests are linearizable while logs are short, regions change, and all faults occur',
    points: 0,
    ...withFurtherFaults(0, 8),
    references: LINEARIZABILITY,
    docsAnchor: 'the-production-suite',
    faults: ALL_FAULTS,
    coveragePoints: ['a snapshot was installed', ...RAW_REQUEST_COVERAGE],
    run: runRawRequests,
  }),
  gradedTest('production', 'failover', {
    ...STORE_DEFAULTS,
    title: 'Reads find the last acknowledged write after a leader is cut off, and after a power failure',
    points: 0,
    seeds: 2,
    references: LINEARIZABILITY,
    docsAnchor: 'the-production-suite',
    coveragePoints: FAILOVER_COVERAGE,
    coverageOfParts: { lab5a: ['a closed connection started an election'], lab6a: NEEDS_SQL, lab6b: NEEDS_SQL },
    run: runFailover,
  }),
  gradedTest('production', 'exchange', {
    ...STORE_DEFAULTS,
    title: 'All kinds of clients continue after all stores of the cluster were replaced',
    points: 0,
    seeds: 2,
    references: 'Ongaro, Consensus: Bridging Theory and Practice (2014), sections 4.4 and 6.1',
    docsAnchor: 'the-production-suite',
    coveragePoints: EXCHANGE_COVERAGE,
    run: runExchange,
  }),
  gradedTest('production', 'silent-store', {
    ...STORE_DEFAULTS,
    title: 'While one store of three is paused or partitioned, no request fails that begins after three seconds',
    points: 0,
    seeds: 3,
    references: 'Huang et al., Gray Failure: The Achilles’ Heel of Cloud-Scale Systems (2017), section 2',
    docsAnchor: 'the-production-suite',
    coveragePoints: ['a region was split while a store was silent', ...SILENT_STORE_COVERAGE],
    run: runSilentStore,
  }),
  gradedTest('production', 'partial-partition', {
    ...STORE_DEFAULTS,
    title: 'Transactions stay fast while the leader of their region cannot reach the scheduler',
    points: 0,
    seeds: 4,
    references: 'Alfatafta et al., Toward a Generic Fault Tolerance Technique for Partial Network Partitioning (2020)',
    docsAnchor: 'the-production-suite',
    coveragePoints: PARTIAL_PARTITION_COVERAGE,
    coverageOfParts: { lab5a: PARTIAL_PARTITION_COVERAGE },
    run: runPartialPartition,
  }),
  gradedTest('production', 'foreign-keys', {
    ...STORE_DEFAULTS,
    title: 'No snapshot has a child without its parent, while clients delete parents and insert children under faults',
    points: 0,
    ...withFurtherFaults(2, 2),
    references: 'Bailis et al., Feral Concurrency Control (2015), section 5.4',
    docsAnchor: 'the-production-suite',
    faults: ALL_FAULTS,
    coveragePoints: FOREIGN_KEY_COVERAGE,
    coverageOfParts: { lab6a: FOREIGN_KEY_COVERAGE, lab6b: FOREIGN_KEY_COVERAGE },
    run: runForeignKeys,
  }),
  gradedTest('production', 'bookings', {
    ...STORE_DEFAULTS,
    title: 'No slot is booked twice by clients that find it free with FOR UPDATE, under faults',
    points: 0,
    ...withFurtherFaults(2, 2),
    references: 'Berenson et al., A Critique of ANSI SQL Isolation Levels (1995), section 4.2',
    docsAnchor: 'the-production-suite',
    faults: ALL_FAULTS,
    coveragePoints: BOOKING_COVERAGE,
    coverageOfParts: { lab6a: BOOKING_COVERAGE, lab6b: BOOKING_COVERAGE },
    run: runBookings,
  }),
  gradedTest('production', 'point-selects', {
    ...STORE_DEFAULTS,
    title: 'A SQL server that was suspended during a schema change answers no point select with stale data',
    points: 0,
    seeds: 2,
    references: 'Rae et al., Online, Asynchronous Schema Change in F1 (2013), section 4',
    docsAnchor: 'the-production-suite',
    maxMilliseconds: 300_000,
    coveragePoints: POINT_SELECT_COVERAGE,
    coverageOfParts: { lab6a: POINT_SELECT_COVERAGE, lab6b: POINT_SELECT_COVERAGE },
    run: runPointSelects,
  }),
  gradedTest('production', 'leases', {
    ...STORE_DEFAULTS,
    title: 'A leader with a lease answers no stale read, while the clocks drift as much as they may',
    points: 0,
    seeds: 3,
    references: 'Ongaro, Consensus: Bridging Theory and Practice (2014), section 6.4.1',
    docsAnchor: 'the-production-suite',
    coveragePoints: LEASE_COVERAGE,
    coverageOfParts: { lab5b: LEASE_COVERAGE },
    run: runLeases,
  }),
  gradedTest('production', 'suspension', {
    ...STORE_DEFAULTS,
    title: 'A leader whose clock has stood still during a pause gives no stale read and no stale timestamp',
    points: 0,
    seeds: 2,
    references: 'Ongaro, Consensus: Bridging Theory and Practice (2014), section 6.4',
    docsAnchor: 'the-production-suite',
    run: (context) => runSuspension(context),
  }),
  gradedTest('production', 'overtaken-load', {
    ...STORE_DEFAULTS,
    title: 'A scan that writes have overtaken sees one moment, and a later read finds the writes',
    points: 0,
    seeds: 1,
    references: LINEARIZABILITY,
    docsAnchor: 'the-production-suite',
    run: runOvertakenLoad,
  }),
  gradedTest('production', 'reelection', {
    ...STORE_DEFAULTS,
    title: 'A prewrite that waits while its store loses and regains the region commits after the reads in between',
    points: 0,
    seeds: 1,
    references: 'Peng and Dabek, Large-scale Incremental Processing (Percolator, 2010), section 2.2',
    docsAnchor: 'the-production-suite',
    run: runReelection,
  }),
  gradedTest('production', 'shared-confirmations', {
    ...STORE_DEFAULTS,
    title: 'A deposed leader answers only for snapshots that it has completely, also with spare timestamps',
    points: 0,
    seeds: 2,
    references: 'Ongaro, Consensus: Bridging Theory and Practice (2014), section 6.4',
    docsAnchor: 'the-production-suite',
    coveragePoints: SHARED_CONFIRMATION_COVERAGE,
    run: runSharedConfirmations,
  }),
  gradedTest('production', 'sleeping-leader', {
    ...STORE_DEFAULTS,
    title: 'A hibernating leader that has missed its removal deletes its replica',
    points: 0,
    seeds: 1,
    references: 'Ongaro, Consensus: Bridging Theory and Practice (2014), section 4.2',
    docsAnchor: 'the-production-suite',
    coveragePoints: SLEEPING_LEADER_COVERAGE,
    run: runSleepingLeader,
  }),
  gradedTest('production', 'constant-reads', {
    ...STORE_DEFAULTS,
    title: 'A follower that has missed the last append catches up, although reads never pause',
    points: 0,
    seeds: 2,
    references: 'Ongaro, Consensus: Bridging Theory and Practice (2014), section 6.4',
    docsAnchor: 'the-production-suite',
    run: runConstantReads,
  }),
  gradedTest('production', 'busy-feed', {
    ...STORE_DEFAULTS,
    title: 'The change feed delivers every transaction while the peers apply several commands in one round',
    points: 0,
    seeds: 2,
    references: millWheel('exactly-once delivery'),
    docsAnchor: 'the-production-suite',
    run: runBusyFeed,
  }),
  gradedTest('production', 'load', {
    ...STORE_DEFAULTS,
    title: 'Without faults and below the limits, no request fails, even with slow transactions and a distant scheduler',
    points: 0,
    seeds: 3,
    references: 'Bronson et al., Metastable Failures in Distributed Systems (2021), section 2',
    docsAnchor: 'the-production-suite',
    settings: LOAD_SETTINGS,
    coveragePoints: LOAD_POINTS,
    coverageOfParts: { lab6c: FEED_POINTS },
    run: runLoad,
  }),
  gradedTest('production', 'large-requests', {
    ...STORE_DEFAULTS,
    title: 'Transactions, scans, collections and feeds that exceed the limits of one request lose no data',
    points: 0,
    seeds: 1,
    references: 'Peng and Dabek, Large-scale Incremental Processing (Percolator, 2010), section 2.2',
    docsAnchor: 'the-production-suite',
    maxMilliseconds: 300_000,
    coveragePoints: LARGE_REQUEST_POINTS,
    coverageOfParts: { lab6a: NEEDS_SQL, lab6b: NEEDS_SQL, lab6c: FEED_POINTS },
    run: runLargeRequests,
  }),
];
