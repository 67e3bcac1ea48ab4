/**
 * Goal: a job survives the loss of its node at any step. Method: the node crashes or is paused as soon as the index
 * reaches a given state. Another node finishes the job. A paused node resumes later with its stale knowledge.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { f1 } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import { PADDING } from '#harness/scenario/padding';
import type { ScenarioContext } from '#harness/scenario/context';
import type { SimulatedSqlCluster, SqlNode } from '#harness/scenario/sql/sql-cluster';
import { type IndexJob, findJob, replaceJob } from '#kit/sql/schema';
import type { SchemaHost } from '#kit/sql/schema-host';

import { type SqlRun, startSql } from './scenarios/sql-run';
import { checkAdoption } from './adopted-jobs';

/** Enough time for the owner's lease to expire, its last commits to end, and all steps of a job to run. */
const ADOPTED_WITHIN_MS = 6_000;

/** Nothing is slow here, so leases can be short. The nodes poll for jobs at different intervals. */
const SHORT = { leaseMs: 400, commitMs: 400 };
const TIMES = [
  { ...SHORT, refreshMs: 30, adoptMs: 350 },
  { ...SHORT, refreshMs: 40, adoptMs: 100 },
  { ...SHORT, refreshMs: 50, adoptMs: 150 },
];

type Change = 'addIndex' | 'dropIndex';

/** Stops the job's owner when the index reaches a given state, and checks that the job still finishes in time. */
async function interrupt(
  context: ScenarioContext,
  run: SqlRun,
  change: Change,
  state: string,
  stop: (owner: SqlNode) => void,
): Promise<void> {
  const { cluster } = run;
  const [owner, other] = cluster.nodes;
  // Do not await the result: it never comes if the node crashes.
  cluster[change](owner!).catch(() => undefined);
  await run.untilState(owner!, state);
  stop(owner!);
  const expected = change === 'addIndex' ? 'public' : 'absent';
  const isDone = (): boolean =>
    other!.service!.schema.current.jobs.length === 0 && cluster.stateOn(other!) === expected;
  const start = context.simulation.now;
  while (!isDone() && context.simulation.now - start < ADOPTED_WITHIN_MS * 1_000) {
    await run.put(other!, 3, Math.round(context.simulation.now) % 5);
    await context.simulation.sleep(100);
  }
  check(
    isDone(),
    'adopted jobs',
    () =>
      `The node that worked on a job ${stop === crash ? 'died' : 'was paused'} when the index was ${state}. ` +
      `${ADOPTED_WITHIN_MS} ms later, the index should be ` +
      `${expected}, without a job. It is ${cluster.stateOn(other!)}, and the jobs are ` +
      `${JSON.stringify(other!.service!.schema.current.jobs)}.`,
  );
}

const crash = (node: SqlNode): void => node.crash();

export const deadOwner = gradedTest('lab6b', 'dead-owner', {
  title: 'If a node dies while it adds or drops an index, in whatever state, another node finishes the job',
  points: 7,
  seeds: 1,
  references: f1('section 3'),
  docsAnchor: 'nodes-that-die',
  async run(context) {
    const run = await startSql(context, ...TIMES);
    const [owner, other] = run.cluster.nodes;
    await checkAdoption(context, other!.service!.code);
    // The rest has no padding, so the first seed is enough for it.
    if (context.setting(PADDING) > 0) return;
    await run.fill(other!, [1, 2, 3, 4]);
    for (const state of ['delete-only', 'write-only', 'backfill']) {
      await interrupt(context, run, 'addIndex', state, crash);
      await run.check();
      await owner!.start();
      await interrupt(context, run, 'dropIndex', state === 'backfill' ? 'absent' : state, crash);
      await run.check();
      await owner!.start();
    }
  },
});

export const returningOwner = gradedTest('lab6b', 'returning-owner', {
  title: 'A node that comes back after another one has finished its job does not change the index again',
  points: 6,
  seeds: 1,
  references: f1('section 3'),
  docsAnchor: 'nodes-that-die',
  async run(context) {
    // The first node looks for jobs to adopt only once a minute, so that the test controls when it works on a job.
    const [first, ...others] = TIMES;
    const run = await startSql(context, { ...first, adoptMs: 60_000 }, ...others);
    const [owner, other] = run.cluster.nodes;
    await run.fill(other!, [1, 2, 3, 4]);
    for (const state of ['delete-only', 'write-only', 'backfill']) {
      await finishMeanwhile(run, state);
      await expectPublic(run, state);
      await run.cluster.dropIndex(other!);
    }
    await interrupt(context, run, 'addIndex', 'backfill', (node) => node.pause());
    owner!.resume();
    await context.simulation.sleep(500);
    await expectPublic(run, 'backfill');
    await run.cluster.dropIndex(other!);
    await dropMeanwhile(run);
  },
});

/**
 * While the job's owner is paused in the backfill state, another node replaces the job with one that drops the index,
 * as if the index could not be built. When the owner continues, it must not make the index public.
 */
async function dropMeanwhile({ cluster }: SqlRun): Promise<void> {
  const { host, upkeep } = cluster.nodes[1]!.service!;
  let removal: IndexJob;
  await runWithPause(cluster, 'backfill', (job) => {
    removal = { ...job, kind: 'dropIndex' };
    return host.changeSchema((schema) => (findJob(schema, job) ? replaceJob(schema, job, removal) : schema));
  });
  const found = (await host.readSchema()).tables[0]!.indexes[0]?.state ?? 'absent';
  check(
    found !== 'public',
    'adopted jobs',
    () =>
      'A node was about to make an index public. Meanwhile, another node replaced the job by one that drops the ' +
      'index. Then the first node continued. Expected that the index does not become public, but it did.',
  );
  await upkeep.run(removal!);
}

/** Before the owner does the next step, another node finishes the job. */
function finishMeanwhile({ cluster }: SqlRun, state: string): Promise<void> {
  return runWithPause(cluster, state, (job) => cluster.nodes[1]!.service!.upkeep.run(job));
}

/**
 * The first node adds an index. `meanwhile` runs after the node has read the given state of the index, and before its
 * next step.
 */
async function runWithPause(
  cluster: SimulatedSqlCluster,
  state: string,
  meanwhile: (job: IndexJob) => Promise<void>,
): Promise<void> {
  const owner = cluster.nodes[0];
  const { host, code } = owner!.service!;
  const { runIndexJob } = code.load('#labs/lab6b/index-jobs');
  const job = await cluster.beginIndex(owner!);
  const slow: SchemaHost = {
    id: host.id,
    readSchema: () => host.readSchema(),
    changeSchema: async (edit) => {
      if (cluster.stateOn(owner!) === state) await meanwhile(job);
      return host.changeSchema(edit);
    },
    beginBatch: (table) => host.beginBatch(table),
    deleteEntries: (table, index) => host.deleteEntries(table, index),
    liveNodes: () => host.liveNodes(),
  };
  await runIndexJob(slow, job);
}

async function expectPublic(run: SqlRun, state: string): Promise<void> {
  const { tables } = await run.cluster.nodes[1]!.service!.host.readSchema();
  const found = tables[0]!.indexes[0]?.state ?? 'absent';
  check(
    found === 'public',
    'adopted jobs',
    () =>
      `A node stopped when the index was ${state}. Another node made the index public. ` +
      `Then the first one continued, and now the index is ${found}.`,
  );
  await run.check();
}
