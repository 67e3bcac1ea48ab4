import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardEntries, awkwardUserKeys } from '#grader/parts/scenarios/awkward-data';
import { EACH_LOCK } from '#grader/parts/scenarios/mvcc/each-lock';
import { extremeChanges, manyChanges } from '#grader/parts/scenarios/mvcc/extreme-data';
import { PADDED_EVENTS_MAX, PREWRITE_KEYS, REQUEST_KEYS } from '#grader/parts/scenarios/mvcc/real-sizes';
import {
  MANY_KEYS,
  committed,
  committedPut,
  lockedBy,
  rolledBack,
  storedValue,
} from '#grader/parts/scenarios/mvcc/records';
import { BASES } from '#grader/parts/scenarios/mvcc/timestamps';
import { CLUSTER_INPUTS, EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { type Data, dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING, padding, paddingUpTo } from '#harness/scenario/padding';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { locked, writeConflict } from '#kit/mvcc/key-errors';
import { lockKey } from '#kit/mvcc/keys';
import { WriteKind } from '#kit/mvcc/write';
import type { KeyError } from '#kit/wire/kvrpc';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { lockOnly, prewriteOf, put, remove } from '#grader/parts/scenarios/transactions/requests';

import { prewritesEachLock } from './each-lock';
import { prewritesEveryKey } from './extreme-cases';
import {
  PARTLY_PREWRITTEN,
  conflictBehindManyRollbacks,
  lockOutlastsRequests,
  locksEachKindOfMany,
  obstaclesAmongNewKeys,
  obstaclesAmongOwnLocks,
  prewritesTheRest,
} from './padded-cases';

const REFERENCES = percolator('figure 6');

export const prewriteLocks = gradedTest('lab4b', 'prewrite-locks', {
  title: 'kvPrewrite locks all its keys and stores the values. A reader does not see the new values yet',
  points: 3,
  settings: [EXTREME_KEYS, paddingUpTo(PREWRITE_KEYS), CLUSTER_INPUTS],
  maxPaddedEvents: PADDED_EVENTS_MAX,
  recordsName: true,
  references: REFERENCES,
  docsAnchor: 'prewrite',
  cases: () => [
    testCase('kvPrewrite locks each key, and stores the values of puts', locksEachKind, { each: BASES }),
    testCase('kvPrewrite locks many keys in one batch', locksEachKindOfMany, { onlyWith: PADDING }),
    testCase('kvPrewrite locks similar keys, and stores any bytes unchanged', anyBytes),
    testCase('kvPrewrite locks extreme keys', prewritesEveryKey, { each: [extremeChanges], onlyWith: EXTREME_KEYS }),
    testCase('kvPrewrite locks thousands of keys', prewritesEveryKey, { each: [manyChanges], onlyWith: PADDING }),
    testCase('kvPrewrite needs no other region', prewritesEachLock, { each: EACH_LOCK, onlyWith: CLUSTER_INPUTS }),
  ],
});

async function locksEachKind(context: ScenarioContext, base: bigint): Promise<void> {
  const [start, primary] = [base + 7n, 'elsewhere'];
  const region = await CheckedRegion.start(context, [
    ...committedPut('a', 'old', base + 2n, base + 4n),
    ...committedPut('b', 'old', base + 2n, base + 6n),
  ]);
  const lock = { primary, ttlMs: 4321 };
  const request = prewriteOf(start, [put('a', 'new'), remove('b'), lockOnly('c'), put('', '')], lock);
  await region.expectPrewrite(request, [
    lockedBy('a', start, lock),
    storedValue('a', 'new', start),
    lockedBy('b', start, { ...lock, kind: WriteKind.Delete }),
    lockedBy('c', start, { ...lock, kind: WriteKind.Lock }),
    lockedBy('', start, lock),
    storedValue('', '', start),
  ]);
  // A reader that started before the prewrite's transaction still sees the old values.
  await region.expectGet(base + 6n, 'a', 'old');
  await region.expectGet(base + 6n, 'b', 'old');
}

async function anyBytes(context: ScenarioContext): Promise<void> {
  const entries = context.inputs.some('similar keys', awkwardEntries());
  const primary = entries.at(-1)!.key;
  const region = await CheckedRegion.start(context);
  const mutations = entries.map(({ key, value }) => put(key, value));
  const writes = entries.flatMap(({ key, value }) => [lockedBy(key, 7n, { primary }), storedValue(key, value, 7n)]);
  await region.expectPrewrite(prewriteOf(7n, mutations, { primary }), writes);
}

/** The conflict of transaction `start` with a record at `commit`. */
function conflict(key: Data, start: bigint, commit: bigint): KeyError {
  return writeConflict({ startTs: start, conflictTs: commit, key: dataBytes(key), primary: EMPTY_BYTES });
}

export const prewriteConflicts = gradedTest('lab4b', 'prewrite-conflicts', {
  title:
    'kvPrewrite refuses a key that has a record at or after the start timestamp. An older record is not a conflict',
  points: 4,
  settings: [paddingUpTo(PREWRITE_KEYS)],
  recordsName: true,
  references: REFERENCES,
  docsAnchor: 'write-conflicts',
  cases: () => [
    testCase('A record is a conflict unless it predates the transaction', conflicts, { each: BASES }),
    testCase('Many newer rollbacks do not hide a conflict', conflictBehindManyRollbacks, { onlyWith: PADDING }),
  ],
});

async function conflicts(context: ScenarioContext, base: bigint): Promise<void> {
  const region = await CheckedRegion.start(context, [
    // This transaction started before transaction 7, and committed after transaction 7 had started.
    ...committedPut('overlapping', 'v', base + 5n, base + 9n),
    ...committedPut('at the start', 'v', base + 5n, base + 7n),
    ...committedPut('just after', 'v', base + 5n, base + 8n),
    committed('deleted', WriteKind.Delete, base + 8n, base + 10n),
    committed('locked once', WriteKind.Lock, base + 8n, base + 11n),
    rolledBack('rolled back', base + 7n),
    ...committedPut('written after the rollback', 'v', base + 8n, base + 12n),
    rolledBack('written after the rollback', base + 7n),
    ...committedPut('older', 'v', base + 5n, base + 6n),
    rolledBack('older rollback', base + 6n),
  ]);
  const start = base + 7n;
  // Transaction 7 has not seen these records, so it could overwrite a change, or undo its own rollback.
  const conflictTimestamps = {
    overlapping: 9n,
    // Also accepted: this prewrite succeeds. Timestamps are unique, so no real transaction commits exactly at 7.
    'at the start': 7n,
    'just after': 8n,
    deleted: 10n,
    'locked once': 11n,
    'rolled back': 7n,
    'written after the rollback': 12n,
  };
  for (const [key, commit] of Object.entries(conflictTimestamps)) {
    for (const mutation of [put(key, 'new'), remove(key), lockOnly(key)]) {
      const request = prewriteOf(start, [mutation], { primary: 'older' });
      await region.expectPrewriteRefused(request, [conflict(key, start, base + commit)], 'write conflicts');
      if (region.disk.get('lock', lockKey(bytesOf(key))) === undefined) continue;
      // The prewrite has chosen to succeed. From now on its own lock decides, and not the record.
      await region.expectPrewrite(request, [], 'repeated requests');
      break;
    }
  }
  for (const key of ['older', 'older rollback', 'new'])
    await region.expectPrewrite(
      prewriteOf(start, [put(key, 'new')], { primary: 'older' }),
      [lockedBy(key, start, { primary: 'older' }), storedValue(key, 'new', start)],
      'write conflicts',
    );
}

export const prewriteLocked = gradedTest('lab4b', 'prewrite-locked', {
  title: 'kvPrewrite refuses a key that is locked by another transaction, no matter which transaction started first',
  points: 2,
  settings: [PADDING],
  maxPaddedEvents: PADDED_EVENTS_MAX,
  recordsName: true,
  references: REFERENCES,
  docsAnchor: 'write-conflicts',
  cases: () => [
    testCase('kvPrewrite reports the lock of an earlier or a later transaction', lockOfAnother, { isPart: false }),
    testCase('A lock stays, however many requests meet it', lockOutlastsRequests, { onlyWith: PADDING }),
  ],
});

async function lockOfAnother(context: ScenarioContext): Promise<void> {
  for (const base of BASES) {
    const lock = { primary: 'p', ttlMs: 5000, kind: WriteKind.Lock };
    const region = await CheckedRegion.start(context, [
      lockedBy('earlier', base + 6n, lock),
      lockedBy('later', base + 8n, lock),
      ...committedPut('later', 'v', base + 2n, base + 3n),
    ]);
    // The other transaction may still commit, and would then overlap with transaction 7.
    for (const [key, start] of [
      ['earlier', 6n],
      ['later', 8n],
    ] as const) {
      const error = locked(bytesOf(key), { ...lock, primary: bytesOf('p'), startTimestamp: base + start });
      for (const mutation of [put(key, 'new'), remove(key), lockOnly(key)])
        await region.expectPrewriteRefused(prewriteOf(base + 7n, [mutation]), [error], 'write conflicts');
    }
  }
}

export const prewriteAllOrNothing = gradedTest('lab4b', 'prewrite-all-or-nothing', {
  title: 'If kvPrewrite fails on some keys, it reports at least one of those keys and writes nothing',
  points: 2,
  settings: [CLUSTER_INPUTS, paddingUpTo(PREWRITE_KEYS)],
  maxPaddedEvents: PADDED_EVENTS_MAX,
  recordsName: true,
  references: REFERENCES,
  docsAnchor: 'all-or-nothing',
  casesAreParts: false,
  cases: () => [
    testCase('A prewrite reports the keys that fail, and does not lock the others', someKeysFail),
    testCase('A prewrite reports the conflicts of many keys', manyKeysFail, { onlyWith: PADDING }),
    testCase('A prewrite reports the conflict of each of several similar keys', similarKeysFail),
    testCase('A prewrite finds each lock and conflict among many keys', obstaclesAmongNewKeys, { onlyWith: PADDING }),
    testCase('A prewrite finds a commit on any of several similar keys', anyKeyFails, { onlyWith: CLUSTER_INPUTS }),
  ],
});

async function someKeysFail(context: ScenarioContext): Promise<void> {
  const region = await CheckedRegion.start(context, [
    lockedBy('b', 3n),
    ...committedPut('d', 'v', 8n, 9n),
    lockedBy('f', 7n, { primary: 'a' }),
  ]);
  // "b" is locked by another transaction, and "d" has a newer record. The lock of "f" is the transaction's own.
  const lock = { primary: bytesOf('b'), startTimestamp: 3n, ttlMs: 3000, kind: WriteKind.Put };
  const errors = [locked(bytesOf('b'), lock), conflict('d', 7n, 9n)];
  const all = ['a', 'b', 'c', 'd', 'e', 'f'].map((key) => put(key, 'new'));
  // Also accepted, here and below: any of the errors, in any order, if there is at least one.
  await region.expectPrewriteRefused(prewriteOf(7n, all), errors, 'all or nothing');
  await region.expectPrewriteRefused(
    prewriteOf(7n, [...all].reverse(), { primary: 'a' }),
    [...errors].reverse(),
    'all or nothing',
  );
  await region.expectPrewriteRefused(prewriteOf(7n, all.slice(0, 2)), errors.slice(0, 1), 'all or nothing');
  await region.expectPrewriteRefused(prewriteOf(7n, all.slice(3), { primary: 'a' }), errors.slice(1), 'all or nothing');
}

async function manyKeysFail(context: ScenarioContext): Promise<void> {
  // The next case has a size of the same name, so that shrinking reduces both at once.
  const names = MANY_KEYS.slice(0, padding(context, 'other keys', REQUEST_KEYS));
  const rollbacks = names.map((key) => rolledBack(key, 9n));
  const many = await CheckedRegion.start(context, rollbacks);
  const conflicts = names.map((key) => conflict(key, 7n, 9n));
  // Also accepted: some of the errors, or a success, because the records are rollbacks of other transactions.
  await many.expectPrewriteRefused(prewriteOf(7n, names.map(remove)), conflicts, 'all or nothing');
}

async function similarKeysFail(context: ScenarioContext): Promise<void> {
  // Each key conflicts at a different timestamp, so a failure message shows which key's error is wrong.
  const keys = context.inputs.some('similar keys', awkwardUserKeys());
  const rollbacks = keys.map((key, i) => rolledBack(key, BigInt(10 + i)));
  const similar = await CheckedRegion.start(context, rollbacks);
  const ofEachKey = keys.map((key, i) => conflict(key, 7n, BigInt(10 + i)));
  // Also accepted: some of the errors, or a success, because the records are rollbacks of other transactions.
  await similar.expectPrewriteRefused(prewriteOf(7n, keys.map(remove)), ofEachKey, 'all or nothing');
}

async function anyKeyFails(context: ScenarioContext): Promise<void> {
  const keys = context.inputs.some('similar keys', awkwardUserKeys());
  const region = await CheckedRegion.start(context);
  // In each round, only one key has a commit that is newer than the prewrite's transaction.
  for (const [i, key] of keys.entries()) {
    const start = BigInt(10 * i + 7);
    await region.write([committed(key, WriteKind.Delete, start + 1n, start + 2n)]);
    const errors = [conflict(key, start, start + 2n)];
    await region.expectPrewriteRefused(prewriteOf(start, keys.map(remove)), errors, 'all or nothing');
  }
}

export const prewriteRepeated = gradedTest('lab4b', 'prewrite-repeated', {
  title:
    'A repeated kvPrewrite succeeds and does not change the existing locks. ' +
    'After the commit, a repeated kvPrewrite fails',
  points: 1,
  settings: [paddingUpTo(PREWRITE_KEYS)],
  maxPaddedEvents: PADDED_EVENTS_MAX,
  recordsName: true,
  references: '',
  docsAnchor: 'repeated-requests',
  cases: () => [
    testCase('A repeated prewrite succeeds until its transaction has committed', repeated, { isPart: false }),
    testCase('A large prewrite can be repeated only in part', prewritesTheRest, {
      each: PARTLY_PREWRITTEN,
      onlyWith: PADDING,
    }),
    testCase('A repeated prewrite checks each key that it has not locked', obstaclesAmongOwnLocks, {
      onlyWith: PADDING,
    }),
  ],
});

async function repeated(context: ScenarioContext): Promise<void> {
  const records = [
    lockedBy('a', 7n, { ttlMs: 9000 }),
    storedValue('a', 'v', 7n),
    lockedBy('b', 7n, { primary: 'a', kind: WriteKind.Delete }),
  ];
  const region = await CheckedRegion.start(context, records);
  const mutations = [put('a', 'v'), remove('b')];
  // The lock of "a" has a longer TTL than the request, because its client has extended it. That TTL must stay.
  await region.expectPrewrite(prewriteOf(7n, mutations), [], 'repeated requests');
  // A repeated prewrite can have more keys than the first attempt, if regions were merged in between or the first
  // attempt was sent in several requests.
  const more = [lockedBy('c', 7n, { primary: 'a' }), storedValue('c', 'v', 7n)];
  await region.expectPrewrite(prewriteOf(7n, [...mutations, put('c', 'v')]), more, 'repeated requests');
  // After the commit, the transaction's own record is a conflict. Otherwise it would lock the key again.
  const done = await CheckedRegion.start(context, committedPut('a', 'v', 7n, 9n));
  await done.expectPrewriteRefused(prewriteOf(7n, [put('a', 'v')]), [conflict('a', 7n, 9n)], 'repeated requests');
}
