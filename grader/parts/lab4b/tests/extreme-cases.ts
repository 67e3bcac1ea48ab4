/** Cases with extreme keys, and with thousands of keys. */
import {
  COMMIT,
  type ChangesOf,
  EARLIER,
  FEW_CHANGES,
  FIRST_CHANGES,
  LATER,
  START,
  TTL_MS,
  commitsOf,
  lockFor,
  locksOf,
  nearVersions,
  valuesOf,
} from '#grader/parts/scenarios/mvcc/extreme-data';
import { committed, lockedBy, storedValue, unlocked } from '#grader/parts/scenarios/mvcc/records';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { commitOf, getAt, prewriteOf, put } from '#grader/parts/scenarios/transactions/requests';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { locked } from '#kit/mvcc/key-errors';
import { WriteKind } from '#kit/mvcc/write';
import { printEnds } from '#kit/print-ends';
import { GetResponse, Op } from '#kit/wire/kvrpc';

/** Checks the responses only after the last read, so that no read may change the response of an earlier one. */
export async function readsEveryKey(context: ScenarioContext, changesOf: ChangesOf): Promise<void> {
  const changes = changesOf(context).slice(0, FIRST_CHANGES);
  const region = await CheckedRegion.start(context, [...valuesOf(changes), ...commitsOf(changes)]);
  const few = changes.slice(0, FEW_CHANGES);
  await region.write(locksOf(few, LATER));
  const responses: GetResponse[] = [];
  for (const { key } of changes) responses.push(await region.region.requests.kvGet(getAt(COMMIT, key)));
  for (const [i, { key, value, kind }] of changes.entries())
    await region.expectResponse(
      'kvGet',
      getAt(COMMIT, key),
      () => `kvGet ${printEnds(key)} at ${COMMIT}`,
      () => Promise.resolve(responses[i]),
      {
        response: GetResponse.create(kind === WriteKind.Put ? { value } : { notFound: true }),
        disk: region.disk,
        property: 'reads at a timestamp',
        keys: [key],
        why: `The test has checked this response after all ${changes.length} reads. No later read may change it.`,
      },
    );
  for (const change of few) await region.expectLocked(LATER, change.key, lockFor(few, change, LATER));
}

/** While another transaction has locked the last key, nothing may be written. Only puts may store their values. */
export async function prewritesEveryKey(context: ScenarioContext, changesOf: ChangesOf): Promise<void> {
  // Deletes take half the time of puts. The last keys are puts again, so that late values are stored too.
  const changes = changesOf(context).map((change, i, { length }) =>
    i < FIRST_CHANGES || i >= length - FEW_CHANGES ? change : { ...change, kind: WriteKind.Delete },
  );
  const last = changes.at(-1)!;
  const lock = lockFor(changes, last, EARLIER);
  const region = await CheckedRegion.start(context, [lockedBy(last.key, EARLIER, lock)]);
  const mutations = changes.map(({ key, value, kind }) => ({
    op: kind === WriteKind.Put ? Op.Put : kind === WriteKind.Delete ? Op.Del : Op.Lock,
    key,
    value,
  }));
  const options = { primary: last.key, ttlMs: TTL_MS };
  // The refused request has the large values. padded-cases.ts has those with many keys.
  const refused = prewriteOf(START, [...mutations.slice(0, -1).slice(0, FIRST_CHANGES), mutations.at(-1)!], options);
  await region.expectPrewriteRefused(refused, [locked(last.key, lock)], 'all or nothing');
  await region.write([unlocked(last.key)]);
  await region.expectPrewrite(prewriteOf(START, mutations, options), [...locksOf(changes), ...valuesOf(changes)]);
}

/** At first, another transaction has locked the last key, so the commit must fail with `abort` or `retryable`. */
export async function commitsEveryKey(context: ScenarioContext, changesOf: ChangesOf): Promise<void> {
  const changes = changesOf(context);
  const keys = changes.map(({ key }) => key);
  const locks = locksOf(changes);
  const region = await CheckedRegion.start(context, [...locks.slice(0, -1), lockedBy(keys.at(-1)!, EARLIER)]);
  const request = commitOf(START, COMMIT, ...keys);
  await region.expectCommitRefused(request, 'all or nothing');
  await region.write([...locks.slice(-1), ...valuesOf(changes.slice(0, FEW_CHANGES))]);
  await region.expectCommit(request, [...keys.map(unlocked), ...commitsOf(changes)]);
}

/** Each transaction prewrites, commits and reads one key. Its lock never expires. */
export async function writesNearVersions(context: ScenarioContext): Promise<void> {
  const region = await CheckedRegion.start(context);
  const [key, ttlMs] = [bytesOf('k'), Number.MAX_SAFE_INTEGER];
  for (const { value, start, commit } of nearVersions()) {
    const lock = { primary: key, startTimestamp: start, ttlMs, kind: WriteKind.Put };
    await region.expectPrewrite(prewriteOf(start, [put(key, value)], { ttlMs }), [
      lockedBy(key, start, lock),
      storedValue(key, value, start),
    ]);
    await region.expectLocked(commit, key, lock);
    await region.expectCommit(commitOf(start, commit, key), [unlocked(key), committed(key, lock.kind, start, commit)]);
    await region.expectGet(commit, key, value);
  }
  await region.expectGet(0n, key, undefined);
}
