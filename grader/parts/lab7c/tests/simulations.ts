/** Several clients that compete for few keys. */
import { Draws } from '#grader/parts/scenarios/draws';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';

import { CommitCases, RECOVERY_MS_MAX } from './scenarios/cases';
import { type Fate, SPLIT, at } from './scenarios/client-process';
import { COMMIT_MS_MAX, CommitSession } from './scenarios/commit-session';
import { commitTest } from './commit-test';

const WORKLOAD = purpose('commit: transactions');
const ALL_KEYS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
const CLIENTS = 4;
const RATE_PERIOD_MS = 4000;
const COMMITS_PER_SECOND_MIN = 5;
const TRANSACTIONS = 12;
const FAULTS_MS = 4000;
const FATES: readonly Fate[] = [
  'is sent, and the client crashes',
  'is not sent: the client crashes',
  'is executed, but its answer is lost',
  'is held for 6 s, because the client is paused',
  'is delayed by 90 ms',
];

/** Draws one transaction. It reads two keys, and writes one to three. A shrunk run may leave it out. */
async function transact(context: ScenarioContext, session: CommitSession, number: number, hasFaults: boolean) {
  const { id } = session.client;
  const draws = new Draws(context, WORKLOAD, 100_000 * id + number);
  if (!context.shouldRun(id, number)) return undefined;
  await context.untilDue(id, number);
  await context.simulation.sleep(draws.between(1, hasFaults ? 200 : 20));
  const [target, fate] = [draws.between(1, hasFaults ? 30 : 1), draws.oneOf(FATES)];
  // Regions split only once in a run, so the split comes close to another fault: at its request, or just before it.
  if (hasFaults) session.inject(at(target, fate), at(target - draws.between(0, 2), SPLIT));
  const begun = await session.begin();
  await session.read(draws.some(ALL_KEYS, 2), begun);
  return (await session.write(draws.some(ALL_KEYS, draws.between(1, 3)), begun)).outcome?.kind;
}

export const commitRate = commitTest('commit-rate', {
  title: `Four clients that compete for eight keys commit at least ${COMMITS_PER_SECOND_MIN} transactions per second`,
  points: 5,
  docsAnchor: 'progress',
  method: 'simulation',
  seeds: 3,
  async run(context) {
    const cases = await CommitCases.start(context);
    let [attempts, commits] = [0, 0];
    const work = async (session: CommitSession): Promise<void> => {
      for (let number = 1; cases.cluster.nowMs < RATE_PERIOD_MS; number++) {
        // The rate is a property of the whole workload, so a run without some transactions proves nothing.
        if (context.leavesOut(session.client.id, number)) return void (commits = Infinity);
        attempts++;
        if ((await transact(context, session, number, false)) === 'committed') commits++;
      }
    };
    const sessions = Array.from({ length: CLIENTS }, () => new CommitSession(cases.cluster));
    await cases.within(RATE_PERIOD_MS + COMMIT_MS_MAX, 'the last transaction', Promise.all(sessions.map(work)));
    if (commits === Infinity) return;
    const rate = (1000 * commits) / RATE_PERIOD_MS;
    check(
      rate >= COMMITS_PER_SECOND_MIN,
      'progress of transactions',
      () =>
        `Expected at least ${COMMITS_PER_SECOND_MIN} commits per second. ${commits} of ${attempts} transactions ` +
        `committed in ${RATE_PERIOD_MS} ms. Do transactions wait for each other, or for a TTL?`,
    );
    context.measure('virtual ms between commits, 4 clients', 1000 / rate);
    context.measure('aborts per commit, 4 clients', (attempts - commits) / commits);
  },
});

export const everything = commitTest('everything', {
  title: 'Atomicity, isolation and true outcomes hold while regions split and clients, stores and the network fail',
  points: 10,
  docsAnchor: 'atomicity',
  faults: ['crash', 'pause', 'loss', 'reordering', 'delay', 'clog', 'cut', 'partition'],
  seeds: 30,
  coveragePoints: ['a client crashed', 'a request met a split', 'an outcome was committed', 'an outcome was aborted'],
  async run(context) {
    const cases = await CommitCases.start(context);
    const sessions = Array.from({ length: CLIENTS }, () => new CommitSession(cases.cluster));
    context.injectFaults(cases.cluster.stores, { untilMs: FAULTS_MS, longestMs: 3000 });
    const work = sessions.map(async (session) => {
      for (let number = 1; number <= TRANSACTIONS; number++) await transact(context, session, number, true);
    });
    await context.simulation.sleep(FAULTS_MS);
    context.heal();
    await cases.within(2 * TRANSACTIONS * COMMIT_MS_MAX, 'the last transaction', Promise.all(work));
    for (const session of sessions) session.end();
    await cases.readAll(2 * RECOVERY_MS_MAX, ALL_KEYS);
  },
});
