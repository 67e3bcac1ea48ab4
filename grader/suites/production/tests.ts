/** The tests of the store as it ships: the production profile. They have no points. */
import { COVERAGE_POINTS } from '#cluster/coverage';
import { gradedTest } from '#grader/catalogue/define-test';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { ClientWorkload } from '#grader/scenarios/store/client-workload';
import { ALL_FAULTS } from '#grader/scenarios/store/faults';
import { STORE_DEFAULTS } from '#grader/scenarios/store/store-defaults';
import { ALL_KINDS } from '#grader/scenarios/transactions/transaction-kinds';
import { TransactionWorkload } from '#grader/scenarios/transactions/transaction-workload';
import type { ScenarioContext } from '#harness/scenario/context';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { areVoters } from '#kit/store/roles';
import { waitUntil } from '#grader/scenarios/store/simulate-cluster';

import { REPLICAS, startProduction } from './production-cluster';

/** For how long clients work and faults begin. */
const BUSY_MS = 6_000;

/** After the faults have ended. A move that a fault has interrupted is continued when its operator has timed out. */
const SETTLED_WITHIN_MS = 30_000;

async function everything(context: ScenarioContext): Promise<void> {
  const cluster = await startProduction(context, { changesRegions: true, readsWithoutLog: true, jointConsensus: true });
  const { group } = cluster;
  const untilMs = Math.ceil(context.simulation.now / MICROSECONDS_PER_MILLISECOND) + BUSY_MS;
  const raw = new ClientWorkload(context, group, { clients: 4, untilMs, everyMs: 150 });
  const transactions = new TransactionWorkload(context, cluster, {
    clients: 4,
    untilMs,
    everyMs: 100,
    kinds: ALL_KINDS,
    crashOneOf: 12,
  });
  await transactions.open();
  context.injectFaults(group.nodes, { untilMs, longestMs: BUSY_MS / 3 });
  await Promise.all([raw.run(), transactions.run()]);

  context.heal();
  await context.within(
    SETTLED_WITHIN_MS,
    'Each client gets an answer after all faults have ended',
    raw.untilAnswered(),
  );
  raw.checkKeysLinearizable();
  await transactions.finish();
  const isSettled = (): boolean =>
    group.newestRegions().every(({ peers }) => areVoters(peers) && peers.length === REPLICAS);
  await waitUntil(
    context,
    'Every region has three voters and no learner',
    () => isSettled() && group.hasOnlyMembers(),
    SETTLED_WITHIN_MS,
  );
}

export const tests: readonly GradedTest[] = [
  gradedTest('production', 'everything', {
    ...STORE_DEFAULTS,
    title: 'The store of a real cluster keeps all its guarantees for all kinds of clients, under all faults',
    points: 0,
    seeds: 8,
    references: 'Zhou et al., FoundationDB: A Distributed Unbundled Transactional Key Value Store (2021), section 4',
    docsAnchor: 'the-production-suite',
    faults: ALL_FAULTS,
    coveragePoints: COVERAGE_POINTS,
    run: everything,
  }),
];
