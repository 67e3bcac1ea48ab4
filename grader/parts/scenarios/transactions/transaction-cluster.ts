import { makeRegions, startAll } from '#grader/parts/scenarios/regions/simulate-regions';
import type { ScenarioContext } from '#harness/scenario/context';
import { timestampScheduler } from '#harness/scenario/scheduler/model-scheduler';
import type { SimulatedScheduler } from '#harness/scenario/scheduler/scheduler-access';
import type { StoreGroup, StoreGroupOptions } from '#harness/scenario/store/store-group';
import { describeTransactions } from '#harness/scenario/transactions/describe-transactions';
import { RequestLog } from '#harness/scenario/transactions/request-log';
import { TransactionLog } from '#harness/scenario/transactions/transaction-log';
import type { TransactionCluster } from '#harness/scenario/transactions/transaction-cluster';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { lockKey } from '#kit/mvcc/keys';
import type { Region } from '#kit/wire/meta';

/** The stores that hold the peers of the initial regions. Stores that do not exist are skipped. */
const FOUNDERS = [1, 2, 3];

/**
 * A pseudo client id. Each region bound counts as an operation of this client, so that shrinking can remove bounds from
 * a failing run.
 */
const REGION_BOUNDS = 1_000;

/** A short lock TTL, so that the locks of crashed clients do not block a short run for long. */
const LOCK_TTL_MS = 200;

export interface TransactionClusterOptions {
  readonly stores: number;
  /** The user keys that separate the initial regions. Shrinking may remove some. */
  readonly bounds: readonly string[];
  readonly config?: StoreGroupOptions['config'];
  readonly storage?: StoreGroupOptions['storage'];
  readonly changes?: StoreGroupOptions['changes'];
  /** The options of the clients. Default: transactions commit in two phases. */
  readonly options?: TransactionCluster['options'];
}

/**
 * Starts a scheduler that allocates timestamps, and stores with several regions that answer the requests of
 * transactions.
 */
export async function startTransactions(
  context: ScenarioContext,
  { stores, bounds, config, storage, changes, options }: TransactionClusterOptions,
): Promise<TransactionCluster & { readonly scheduler: SimulatedScheduler }> {
  const inner = bounds.filter((_, i) => context.shouldRun(REGION_BOUNDS, i + 1));
  const scheduler = timestampScheduler(context, () => group);
  const requests = new RequestLog(context.simulation);
  const { onReader } = requests;
  const group: StoreGroup = makeRegions(context, {
    stores,
    scheduler,
    regions: regionsAt(inner, stores),
    config,
    transactions: true,
    ...(storage && { storage }),
    ...(changes && { changes }),
    onReader,
  });
  await scheduler.node.start();
  await startAll(context, group);
  const log = new TransactionLog();
  context.describe = () => describeTransactions(log);
  return { group, scheduler, log, requests, options: { lockTtlMs: LOCK_TTL_MS, ...options } };
}

/** Region 1 has the peers 11, 12 and 13, region 2 has 21, 22 and 23. */
function regionsAt(bounds: readonly string[], stores: number): Region[] {
  const founders = FOUNDERS.slice(0, stores);
  const keys = [EMPTY_BYTES, ...bounds.map((bound) => lockKey(bytesOf(bound))), EMPTY_BYTES];
  return keys.slice(1).map((endKey, i) => ({
    id: i + 1,
    startKey: keys[i]!,
    endKey,
    regionEpoch: { confVer: 1, version: 1 },
    peers: founders.map((storeId) => ({ id: 10 * (i + 1) + storeId, storeId })),
  }));
}
