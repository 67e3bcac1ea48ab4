/**
 * A SQL server is suspended while its clock stands still, and another server changes the schema. When it wakes up, no
 * time has passed for it, and its refresh of the schema still waits for an answer. So only the answer of a store can
 * keep its point selects from being stale. Each situation makes it harder for that store to know the end of the lease.
 */
import type { CoveragePoint } from '#cluster/coverage';
import { Draws } from '#grader/parts/scenarios/draws';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import type { PrewriteRequest } from '#kit/wire/kvrpc';
import { REGION_UNAVAILABLE } from '#sql/catalogue/leases';
import { WHOLE_BYTES_MAX } from '#sql/catalogue/schema-storage';

import { type CallRule, SEND_AT_ONCE } from './intercepted-node';
import { PointSelectCluster, STORES, getWithTime } from './point-select-cluster';
import { CHANGE_NAMES, PointSelectStep, ROW, isExecuted } from './point-select-step';
import { hasSql, startProduction } from './production-cluster';

const CHANGE = purpose('production: schema change');

export const POINT_SELECT_COVERAGE: readonly CoveragePoint[] = [
  'a query needed no timestamp',
  'a new leader renewed its known timestamp',
  'the end of a schema lease was announced to the regions',
];

/** More regions than get an announcement at the same time. */
const MANY_REGIONS = 66;
/** After this time, a reader may resolve a lock. */
const LOCK_EXPIRED_MS = 1_000;
const STEP_MS_MAX = 90_000;
const HOUR_MS = 3_600_000;

export async function runPointSelects(context: ScenarioContext): Promise<void> {
  if (!hasSql(context)) return;
  const settled = { regionMaxBytes: 2 ** 30, balanceIntervalMs: HOUR_MS, storeDownAfterMs: HOUR_MS };
  const options = { stores: 3, raft: 'production', hasRealSizes: true, lifetimeMs: HOUR_MS, ...settled } as const;
  const cluster = new PointSelectCluster(context, await startProduction(context, options));
  context.describe = () => cluster.group.describe();
  await context.within(STEP_MS_MAX, 'The SQL servers start', cluster.start());
  const first = new Draws(context, CHANGE).below(CHANGE_NAMES.length);
  for (const [i, [title, run]] of Object.entries(SITUATIONS).entries()) {
    const step = new PointSelectStep(cluster, title, i, CHANGE_NAMES[(first + i) % CHANGE_NAMES.length]!);
    await context.within(
      STEP_MS_MAX,
      title,
      step.createTables().then(() => run(step, cluster)),
    );
    cluster.reader.rule = cluster.changer.rule = SEND_AT_ONCE;
  }
}

/** An async commit is acknowledged nevertheless, and its locks stay. */
const LOSE_COMMITS: CallRule = async ({ method, send }) => (method === 'kvCommit' ? { kind: 'unknown' } : send());

const SITUATIONS: Record<string, (step: PointSelectStep, cluster: PointSelectCluster) => Promise<void>> = {
  'Another server has written the row': async ({ table, query, title }, cluster) => {
    // A commit in two regions is acknowledged while its keys are still locked.
    cluster.changer.rule = LOSE_COMMITS;
    for (const [i, where] of [`id = ${ROW}`, 'id >= 0', `id = ${ROW}`, 'id >= 0'].entries()) {
      await cluster.run(cluster.changer, `UPDATE ${table} SET v = ${10 + i} WHERE ${where}`);
      await cluster.expect(query, `${ROW},${10 + i}`, title);
    }
  },
  'The region has kept its leader': (step) => step.suspendReader(),
  'The region had got another leader before': async (step) => {
    await step.isolateRow(STORES.spare);
    step.announcesToFollowers = true;
    await step.suspendReader();
  },
  'The region has a new leader': (step) => step.suspendReader(() => step.moveTo(STORES.spare)),
  'The leader was elected again': async (step) => {
    await step.moveTo(STORES.spare);
    await step.suspendReader(() => step.moveTo(STORES.ofRow));
  },
  'The leader has restarted': (step, cluster) =>
    step.suspendReader(async () => {
      cluster.storeOfRow.crash();
      await cluster.storeOfRow.start();
      await step.moveTo(STORES.ofRow);
    }),
  'The leader was suspended too, and is deposed': async (step, { context, storeOfRow: node }) => {
    const from = [STORES.ofOtherRegions, STORES.spare];
    const reconnect = context.startFault({ kind: 'partition', side: [node.id], from });
    node.pause({ stopsClock: true });
    await step.suspendReader(async () => node.resume());
    reconnect();
  },
  'The region was split during the announcement': async (step, { changer }) => {
    let split: Promise<void> | undefined;
    changer.rule = async (call) => {
      if (getWithTime(call) !== undefined) await (split ??= step.split());
      return call.send();
    };
    await step.suspendReader();
  },
  'The region was split after the announcement': (step) => step.suspendReader(() => step.split()),
  'Requests and answers were lost': async (step, { reader, changer }) => {
    [reader.rule, changer.rule] = [loseFirstAttempts(), loseFirstAttempts()];
    await step.suspendReader();
  },
  'The old row is locked': (step, cluster) =>
    step.suspendReader(async () => {
      cluster.changer.rule = LOSE_COMMITS;
      await cluster.run(cluster.changer, `UPDATE ${step.other} SET v = 5`);
      await cluster.context.simulation.sleep(LOCK_EXPIRED_MS);
    }, 'rename'),
  'The schema is stored in parts': async (step, cluster) => {
    await cluster.run(cluster.changer, `CREATE VIEW large AS SELECT '${'x'.repeat(WHOLE_BYTES_MAX)}' AS x`);
    await step.suspendReader();
  },
  'A server has died, and a region is unavailable': changeWithoutRegion,
  'The table has many regions': async (step, cluster) => {
    const keys: Uint8Array[] = [];
    for (let id = MANY_REGIONS; id > 1; id--) keys.push(await cluster.selectWithoutTimestamp(step.table, id));
    // From the last key to the first, so that no split waits for the election in a new region.
    await step.moveTo(STORES.ofOtherRegions);
    for (const key of keys) await cluster.splitAt(key);
    await step.isolateRow();
    await cluster.run(cluster.changer, `SELECT COUNT(*) FROM ${step.table}`);
    await step.suspendReader();
  },
};

/** In each region, the first point select or announcement is lost, and then the first successful answer. */
function loseFirstAttempts(): CallRule {
  const losses = new Map<number | undefined, number>();
  return async (call) => {
    const regionId = getWithTime(call)?.context?.regionId;
    const lost = losses.get(regionId) ?? 0;
    if (regionId === undefined || lost === 2) return call.send();
    if (lost === 1) {
      const result = await call.send();
      if (!isExecuted(result)) return result;
    }
    losses.set(regionId, lost + 1);
    return { kind: 'unknown' };
  };
}

async function changeWithoutRegion({ table, key }: PointSelectStep, cluster: PointSelectCluster): Promise<void> {
  const { reader, changer, group } = cluster;
  reader.node.crash();
  changer.rule = async ({ request, send }) =>
    (request as Partial<PrewriteRequest>).context?.regionId === group.regionOf(key).id ? { kind: 'unknown' } : send();
  const { error } = await cluster.attempt(changer, `TRUNCATE ${table}`);
  check(
    error?.code === 1205 && error.message.includes(REGION_UNAVAILABLE),
    'answers',
    () => `TRUNCATE: expected error 1205, because ${REGION_UNAVAILABLE}. Found: ${error?.message ?? 'no error'}.`,
  );
  check(
    changer.log.some((line) => line.includes(REGION_UNAVAILABLE)),
    'answers',
    () => `Expected that ${changer.node.actor} logs why its schema change waits.`,
  );
  changer.rule = SEND_AT_ONCE;
  await cluster.run(changer, `TRUNCATE ${table}`);
  await reader.node.start();
}
