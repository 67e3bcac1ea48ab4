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
import { committedPut, lockedBy, rolledBack, storedValue } from '#grader/parts/scenarios/mvcc/records';
import { sortedDistinct } from '#grader/parts/scenarios/awkward-data';
import { nearValues } from '#grader/parts/scenarios/near-duplicates';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { ABORT, SUCCESS } from '#grader/parts/scenarios/transactions/compare-responses';
import type { ScenarioContext } from '#harness/scenario/context';
import { EMPTY_BYTES, bytesOf, compareBytes } from '#kit/bytes';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import { MAX_TRANSACTION_KEY_BYTES } from '#kit/limits';
import { WriteKind } from '#kit/mvcc/write';
import { Action, type CheckTxnStatusResponse, type KvPair } from '#kit/wire/kvrpc';

import { expectRequest, statusWith } from './expect-request';
import { lockedPair, pair } from './pairs';

/** Scans all keys when they are visible, when the first ones are locked, and when only the last one matters. */
export async function scansEveryKey(context: ScenarioContext, changesOf: ChangesOf): Promise<void> {
  const changes = changesOf(context);
  const last = changes.at(-1)!.key;
  const region = await CheckedRegion.start(context, [
    ...valuesOf(changes),
    ...commitsOf(changes),
    ...committedPut(last, 'old', 3n, 5n),
  ]);
  const scan = (version: bigint, startKey: Uint8Array, limit: number, pairs: readonly KvPair[]): Promise<void> =>
    expectRequest(
      region,
      'kvScan',
      { startKey, limit, version },
      {
        property: 'keys of a scan',
        response: { pairs: pairs.slice(0, limit) },
        why: 'Only the limit and the end of the region end a scan, however many keys and bytes it has read.',
      },
    );
  const visible = changes.flatMap(({ key, value, kind }) => {
    if (kind === WriteKind.Put) return pair(key, value);
    return key === last && kind === WriteKind.Lock ? pair(key, 'old') : [];
  });
  await scan(COMMIT, EMPTY_BYTES, changes.length + 1, visible);
  for (const [i, { key }] of visible.slice(0, FEW_CHANGES).entries()) await scan(COMMIT, key, 2, visible.slice(i));
  const first = changes.slice(0, FIRST_CHANGES);
  await region.write(locksOf(first, LATER));
  const locked = first.map((change) => lockedPair(change.key, LATER, lockFor(first, change)));
  await scan(LATER, EMPTY_BYTES, first.length, locked);
  await scan(COMMIT, EMPTY_BYTES, FEW_CHANGES, visible);
  // All those locks and commits are too new for this scan. It must pass them, and find one lock that is not.
  const late = Uint8Array.of(0xfe);
  await region.write([lockedBy(late, EARLIER)]);
  const pairs = [pair(last, 'old'), lockedPair(late, EARLIER)].sort((left, right) => compareBytes(left.key, right.key));
  await scan(START, EMPTY_BYTES, 2, pairs);
}

/** Each key has only one record. A scan that takes a key for its neighbour then skips it as an old record. */
export async function scansSimilarKeys(context: ScenarioContext): Promise<void> {
  const keys = sortedDistinct([bytesOf('a'), ...nearValues(MAX_TRANSACTION_KEY_BYTES), bytesOf('z')]);
  const region = await CheckedRegion.start(
    context,
    keys.flatMap((key) => committedPut(key, 'v', 3n, 5n)),
  );
  await expectRequest(
    region,
    'kvScan',
    { startKey: EMPTY_BYTES, limit: 9, version: 7n },
    {
      property: 'keys of a scan',
      response: { pairs: keys.map((key) => pair(key, 'v')) },
      why: 'The long keys differ in only one byte. A scan must return each of them.',
    },
  );
}

/** The first request also names a key that is committed. The second names one that another transaction has locked. */
export async function rollsBackEveryKey(context: ScenarioContext, changesOf: ChangesOf): Promise<void> {
  const changes = changesOf(context);
  const [done, other] = [Uint8Array.of(0xfe, 1), Uint8Array.of(0xfe, 2)];
  const stay = [...committedPut(done, 'v', START, COMMIT), lockedBy(other, EARLIER)];
  const prewritten = changes.filter((_, i) => i < FEW_CHANGES || i >= changes.length - FIRST_CHANGES);
  const region = await CheckedRegion.start(context, [...stay, ...locksOf(prewritten), ...valuesOf(prewritten)]);
  const keys = changes.map(({ key }) => key);
  await expectRequest(
    region,
    'kvBatchRollback',
    { startVersion: START, keys: [...keys, done] },
    { property: 'committed transactions', response: ABORT, why: 'The last key of the request is committed.' },
  );
  await expectRequest(
    region,
    'kvBatchRollback',
    { startVersion: START, keys: [...keys, other] },
    {
      property: 'rollback',
      response: SUCCESS,
      after: [...stay, ...[...keys, other].map((key) => rolledBack(key, START))],
      why: 'All keys of the request must be rolled back. The lock of the last one belongs to another transaction.',
    },
  );
}

/** Each key is the primary key of a transaction in each state. */
export async function statusOfEveryKey(context: ScenarioContext, changesOf: ChangesOf): Promise<void> {
  const changes = changesOf(context);
  for (const change of changes) {
    const [locks, values, commits] = [locksOf([change]), valuesOf([change]), commitsOf([change])];
    const [other, rollback] = [locksOf([change], EARLIER), rolledBack(change.key, START)];
    const cases: readonly (readonly [WriteBatch, bigint, Partial<CheckTxnStatusResponse>, string, WriteBatch?])[] = [
      [locks, START + 1n, { lockTtl: TTL_MS }, 'Its lock is not expired.'],
      [[...locks, ...values], LATER, { action: Action.TTLExpireRollback }, 'Its lock is expired.', [rollback]],
      [[...values, ...commits], LATER, { commitVersion: COMMIT }, 'It has committed.'],
      [other, LATER, { action: Action.LockNotExistRollback }, 'The lock is not its own.', [...other, rollback]],
    ];
    for (const [before, currentTs, status, state, after = before] of cases)
      await expectRequest(
        await CheckedRegion.start(context, before),
        'kvCheckTxnStatus',
        { primaryKey: change.key, lockTs: START, currentTs },
        {
          property: 'status of a transaction',
          response: statusWith(status),
          after,
          why: `The request asks for transaction ${START}. ${state}`,
        },
      );
  }
}

/** Each transaction is resolved, asked for its status and scanned. A second key is rolled back. */
export async function resolvesNearVersions(context: ScenarioContext): Promise<void> {
  const region = await CheckedRegion.start(context);
  const after: WriteOperation[] = [];
  const expected = {
    property: 'committed transactions',
    after,
    why: 'A transaction can commit at any timestamp below 2^64 - 1.',
  } as const;
  for (const { value, start, commit } of nearVersions()) {
    await region.write([lockedBy('k', start), storedValue('k', value, start)]);
    after.push(...committedPut('k', value, start, commit));
    await expectRequest(
      region,
      'kvResolveLock',
      { startVersion: start, commitVersion: commit },
      { ...expected, response: SUCCESS },
    );
    const asked = { primaryKey: bytesOf('k'), lockTs: start, currentTs: commit };
    await expectRequest(region, 'kvCheckTxnStatus', asked, {
      ...expected,
      response: statusWith({ commitVersion: commit }),
    });
    await region.write([lockedBy('l', start), storedValue('l', value, start)]);
    after.push(rolledBack('l', start));
    await expectRequest(
      region,
      'kvBatchRollback',
      { startVersion: start, keys: [bytesOf('l')] },
      { ...expected, property: 'rollback', response: SUCCESS },
    );
    const scan = { startKey: EMPTY_BYTES, limit: 2 ** 32 - 1, version: commit + 1n };
    await expectRequest(region, 'kvScan', scan, {
      ...expected,
      property: 'keys of a scan',
      response: { pairs: [pair('k', value)] },
    });
  }
}
