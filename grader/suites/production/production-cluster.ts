/**
 * The cluster of `typekv cluster` in the simulation. Only sizes and times are smaller, so that regions split and move
 * within a few seconds.
 */
import { type RaftParts, productionConfig, raftFeatures } from '#cluster/profiles';
import { wholeRegion } from '#cluster/keys/whole-region';
import { TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import { makeRegions, startAll } from '#grader/scenarios/regions/simulate-regions';
import type { ScenarioContext } from '#harness/scenario/context';
import { RequestLog } from '#harness/scenario/transactions/request-log';
import type { TransactionCluster } from '#harness/scenario/transactions/transaction-cluster';
import { TransactionLog } from '#harness/scenario/transactions/transaction-log';
import { purpose } from '#harness/simulation/choices/choices';

const SETTING = purpose('production: setting');

/** The stores with which the cluster is created. The others join it empty, and the scheduler moves regions to them. */
const FOUNDERS = [1, 2, 3];

export const REPLICAS = 3;

/** The lifetime of a transaction. A garbage collection takes twice as long. */
const LIFETIME_MS = 3_000;

/** See `StoreConfig`. */
export const LARGE_COMMAND_BYTES = 1_000;

/**
 * Starts the stores, and waits until the first region has a leader. Each seed draws the settings in which real clusters
 * and clients differ.
 */
export async function startProduction(context: ScenarioContext, parts: RaftParts): Promise<TransactionCluster> {
  let draws = 0;
  const oneOf = <Value>(...values: Value[]): Value =>
    values[context.simulation.choices.choose(SETTING, 0, ++draws, values.length)]!;
  const raft = raftFeatures(oneOf('production', 'production', 'production', 'basic'), parts);
  const requests = new RequestLog(context.simulation);
  const group = makeRegions(context, {
    stores: context.storeCount(oneOf(3, 4, 4, 5), FOUNDERS.length),
    regions: [wholeRegion(FOUNDERS.length)],
    config: {
      ...productionConfig(raft),
      regionMaxBytes: oneOf(1_500, 4_000),
      largeCommandBytes: LARGE_COMMAND_BYTES,
      hibernateTicks: oneOf(2, 10),
      splitCheckTicks: 4,
      reportTicks: 10,
    },
    replicatedScheduler: {
      founders: FOUNDERS,
      config: {
        maxReplicas: REPLICAS,
        balanceIntervalMs: 300,
        storeDownAfterMs: 3_000,
        operatorTimeoutMs: 3_000,
        idBatch: 20,
        timestampBatchMs: 1_000,
      },
      raft,
      lifetimeMs: LIFETIME_MS,
    },
    transactions: true,
    changes: true,
    storage: { cachedKeys: oneOf(4, 16, 1_000) },
    onReader: requests.onReader,
  });
  await startAll(context, group);
  const commits = { usesAsyncCommit: oneOf(true, false), usesOnePhaseCommit: oneOf(true, false) };
  const options = { keyPrefix: TRANSACTION_PREFIX, lockTtlMs: 300, lifetimeMs: LIFETIME_MS, ...commits };
  return { group, scheduler: group.scheduler!, log: new TransactionLog(), requests, options };
}
