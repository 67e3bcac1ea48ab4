/**
 * Goal: a transaction uses the definition of a table as of its start, also when its node knows a newer one. Method: in
 * each state of the index, transactions begin and write rows. They commit much later.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { f1 } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import type { NumberRow } from '#harness/scenario/sql/numbers-table';
import type { SqlNode } from '#harness/scenario/sql/sql-cluster';

import { type SqlRun, startSql } from './scenarios/sql-run';

const STATES = ['absent', 'delete-only', 'write-only', 'backfill'] as const;

/**
 * The states before the backfill. In later states, a change of an old row conflicts with the backfill, and only one of
 * them commits.
 */
const BEFORE_BACKFILL: readonly string[] = STATES.slice(0, 2);

/** How long a transaction stays open: longer than a schema change takes if it waits for no transaction. */
const OPEN_MS = 400;

const EVERY_MS = 60;

export const slowTransactions = gradedTest('lab6b', 'slow-transactions', {
  title:
    'A transaction that began in an earlier state of the index, and commits late, leaves no row without entry ' +
    'and no entry without row',
  points: 9,
  seeds: 2,
  references: f1('section 3'),
  docsAnchor: 'waiting-for-nodes',
  coveragePoints: STATES.map((state) => `a slow transaction began in the state ${state}`),
  async run(context) {
    const times = { refreshMs: 5, oldUseMs: 2 * OPEN_MS };
    const run = await startSql(context, times, times);
    const [owner, other] = run.cluster.nodes;
    await run.fill(
      owner!,
      STATES.flatMap(() => [1, 1]),
    );
    const slow = STATES.map((state, i) => writeSlowly(context, run, other!, state, i));
    await run.during(run.cluster.addIndex(owner!), () => context.simulation.sleep(20));
    await Promise.all(slow);
    await run.check();
  },
});

/**
 * Writes in slow transactions, so that some are open at all times.
 * @param i the number of the index state; the transactions of each state use their own rows
 */
async function writeSlowly(
  context: ScenarioContext,
  run: SqlRun,
  node: SqlNode,
  state: string,
  i: number,
): Promise<void> {
  const wait = (): Promise<void> => context.simulation.sleep(OPEN_MS);
  const next = (id: number, v: number): NumberRow => ({ id, v, written: run.cluster.nextWrite() });
  const insert = async (id: number): Promise<void> => {
    const isCommitted = await run.write(node, (transaction) => transaction.put(next(id, 5)).then(wait));
    if (isCommitted) context.cover(`a slow transaction began in the state ${state}`);
  };
  await run.untilState(node, state);
  const open: Promise<unknown>[] = [];
  if (BEFORE_BACKFILL.includes(state))
    open.push(
      run.write(node, (transaction) =>
        transaction
          .put(next(2 * i, 6))
          .then(() => transaction.delete(2 * i + 1))
          .then(wait),
      ),
    );
  for (let id = 1_000 * (i + 1); run.cluster.stateOn(node) === state; id++) {
    open.push(insert(id));
    await context.simulation.sleep(EVERY_MS);
  }
  await Promise.all(open);
}
