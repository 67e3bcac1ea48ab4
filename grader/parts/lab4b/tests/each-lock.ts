/**
 * Cases that run once for each kind of lock in `EACH_LOCK`. Transaction 20 has locked "k" and "n". Its primary key, or
 * some of its other keys, can be in another region, which a request cannot read.
 */
import {
  BLOCKED_TIMESTAMPS,
  COMMIT_TIMESTAMP,
  type Locked,
  MIDDLE_REGION,
  NEW_KEY,
  OLD_KEY,
  UNLOCKED,
} from '#grader/parts/scenarios/mvcc/each-lock';
import { committed, unlocked } from '#grader/parts/scenarios/mvcc/records';
import { type RegionModel, changesBetween, recordsOf } from '#grader/parts/scenarios/mvcc/region-model';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { commitOf, lockOnly, prewriteOf, put, remove } from '#grader/parts/scenarios/transactions/requests';
import type { ScenarioContext } from '#harness/scenario/context';
import { locked } from '#kit/mvcc/key-errors';

async function startRegion(context: ScenarioContext, model: RegionModel): Promise<CheckedRegion> {
  const region = await CheckedRegion.start(context, recordsOf(model));
  region.region.limitTo(MIDDLE_REGION);
  return region;
}

export async function readsEachLock(context: ScenarioContext, { model }: Locked): Promise<void> {
  const region = await startRegion(context, model);
  for (const version of BLOCKED_TIMESTAMPS)
    for (const lock of model.locks) await region.expectLocked(version, lock.key, lock);
  await region.expectGet(19n, OLD_KEY, 'old', 'reads of locked keys');
  await region.expectGet(19n, NEW_KEY, undefined, 'reads of locked keys');
}

export async function prewritesEachLock(context: ScenarioContext, { prewrite, model, isAsync }: Locked): Promise<void> {
  // Given code adds the fields of async commit, so the test writes such locks itself.
  const region = await startRegion(context, isAsync ? model : UNLOCKED);
  if (!isAsync) await region.expectPrewrite(prewrite, changesBetween(UNLOCKED, model));
  // The locks stop an older and a newer transaction, and each kind of mutation.
  for (const start of [18n, 30n])
    for (const [i, lock] of model.locks.entries()) {
      const withoutValue = i === 0 ? remove(lock.key) : lockOnly(lock.key);
      const rival = prewriteOf(start, [start === 18n ? put(lock.key, 'other') : withoutValue], { primary: 'z' });
      await region.expectPrewriteRefused(rival, [locked(lock.key, lock)], 'write conflicts');
    }
}

export async function commitsEachLock(context: ScenarioContext, { model }: Locked): Promise<void> {
  const region = await startRegion(context, model);
  for (const { key, kind } of model.locks) {
    const request = commitOf(20n, COMMIT_TIMESTAMP, key);
    await region.expectCommit(request, [unlocked(key), committed(key, kind, 20n, COMMIT_TIMESTAMP)]);
  }
}
