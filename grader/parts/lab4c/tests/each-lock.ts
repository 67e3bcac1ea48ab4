/**
 * Cases that run once for each kind of lock in `EACH_LOCK`. Transaction 20 has locked "k" and "n". Its primary key, or
 * some of its other keys, can be in another region, which a request cannot read. `startRegion` checks each response
 * and the disk by the rules in request-rules.ts.
 */
import {
  BLOCKED_TIMESTAMPS,
  COMMIT_TIMESTAMP,
  type Locked,
  MIDDLE_REGION,
  NEW_KEY,
  OLD_KEY,
  REGION_START,
} from '#grader/parts/scenarios/mvcc/each-lock';
import { type RegionModel, recordsOf } from '#grader/parts/scenarios/mvcc/region-model';
import {
  type TransactionRequests,
  describeRequest,
  makeRequests,
} from '#grader/parts/scenarios/mvcc/transaction-requests';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { commitOf } from '#grader/parts/scenarios/transactions/requests';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { MAX_TIMESTAMP } from '#kit/mvcc/keys';

async function startRegion(
  context: ScenarioContext,
  property: Property,
  model: RegionModel,
): Promise<TransactionRequests> {
  const checked = await CheckedRegion.start(context, recordsOf(model));
  checked.region.limitTo(MIDDLE_REGION);
  return makeRequests(async (name, request) => {
    const text = (): string => `${name}: ${describeRequest(name, request)}`;
    const send = (): Promise<unknown> => checked.region.send(name, request);
    return await checked.expectResponse(name, request, text, send, { property });
  });
}

export async function scansEachLock(context: ScenarioContext, { model }: Locked): Promise<void> {
  const region = await startRegion(context, 'locks in a scan', model);
  for (const version of [19n, ...BLOCKED_TIMESTAMPS])
    await region.kvScan({ startKey: REGION_START, limit: 9, version });
}

export async function rollsBackEachLock(context: ScenarioContext, { model }: Locked): Promise<void> {
  const region = await startRegion(context, 'rollback', model);
  await region.kvBatchRollback({ startVersion: 20n, keys: [OLD_KEY, NEW_KEY] });
}

/** At 22 the lock is alive, and at the greatest timestamp it has expired. The last check finds the outcome. */
export async function checksEachPrimary(context: ScenarioContext, { model }: Locked): Promise<void> {
  const status = { primaryKey: OLD_KEY, lockTs: 20n };
  for (const commits of [true, false]) {
    const region = await startRegion(context, 'status of a transaction', model);
    await region.kvCheckTxnStatus({ ...status, currentTs: 22n });
    if (commits) await region.kvCommit(commitOf(20n, COMMIT_TIMESTAMP, OLD_KEY));
    else await region.kvCheckTxnStatus({ ...status, currentTs: MAX_TIMESTAMP });
    await region.kvCheckTxnStatus({ ...status, currentTs: MAX_TIMESTAMP });
  }
}

export async function resolvesEachLock(context: ScenarioContext, locked: Locked): Promise<void> {
  // With async commit, the outcome is known while the primary key is still locked.
  const endsPrimaryFirst = locked.hasPrimary && !locked.isAsync;

  const committing = await startRegion(context, 'resolving locks', locked.model);
  if (endsPrimaryFirst) await committing.kvCommit(commitOf(20n, COMMIT_TIMESTAMP, OLD_KEY));
  await committing.kvResolveLock({ startVersion: 20n, commitVersion: COMMIT_TIMESTAMP });

  const failing = await startRegion(context, 'resolving locks', locked.model);
  if (endsPrimaryFirst) await failing.kvBatchRollback({ startVersion: 20n, keys: [OLD_KEY] });
  await failing.kvResolveLock({ startVersion: 20n, commitVersion: 0n });
}
