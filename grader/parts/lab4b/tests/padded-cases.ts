/**
 * The hard cases of the other files, at the sizes of a real cluster. Transaction 20 sends a request whose keys are
 * nearly all alike. The few others decide the outcome, and each has its state in its name.
 */
import {
  COMMITTED,
  EARLIER_LOCK,
  type KeyState,
  LATER_DELETE,
  LATER_LOCK,
  LATER_LOCK_RECORD,
  LATER_PUT,
  LATER_ROLLBACK,
  OLD_VALUE,
  OVERLAPPING_PUT,
  OWN_DELETE,
  OWN_OLD_LOCK,
  OWN_PUT,
  PRIMARY,
  type PaddedKey,
  ROLLED_BACK,
  UNUSED,
  commitsOfKeys,
  followedBy,
  idleHistory,
  keysIn,
  paddedKeys,
  recordsOfKeys,
  withLongKeys,
} from '#grader/parts/scenarios/mvcc/padded-keys';
import { PREWRITE_KEYS, REQUEST_KEYS } from '#grader/parts/scenarios/mvcc/real-sizes';
import { committedPut, lockedBy, rolledBack, unlocked } from '#grader/parts/scenarios/mvcc/records';
import { MUCH_LATER } from '#grader/parts/scenarios/mvcc/timestamps';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { ABORT, SUCCESS } from '#grader/parts/scenarios/transactions/compare-responses';
import { expectAgainAndAgain, expectAmongPadding } from '#grader/parts/scenarios/transactions/padded-requests';
import { commitOf, getAt, lockOnly, prewriteOf, put, remove } from '#grader/parts/scenarios/transactions/requests';
import { equalValues } from '#harness/checkers/difference';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import { locked, writeConflict } from '#kit/mvcc/key-errors';
import { WriteKind } from '#kit/mvcc/write';
import {
  type CommitRequest,
  GetResponse,
  type Mutation,
  type PrewriteRequest,
  type PrewriteResponse,
} from '#kit/wire/kvrpc';

const toPut = (state: KeyState): KeyState => ({ ...state, name: `${state.name}, to put`, wanted: WriteKind.Put });
const toLock = (state: KeyState): KeyState => ({ ...state, name: `${state.name}, to lock`, wanted: WriteKind.Lock });

/**
 * Each of these makes a prewrite fail, whichever choices the solution makes. Each kind of mutation meets a lock and a
 * commit.
 */
const OBSTACLES: readonly KeyState[] = [
  OVERLAPPING_PUT,
  EARLIER_LOCK,
  toPut(LATER_LOCK),
  toLock(LATER_LOCK),
  toLock(LATER_DELETE),
  toPut(LATER_LOCK_RECORD),
  ROLLED_BACK,
  COMMITTED,
  followedBy(LATER_PUT, LATER_ROLLBACK),
];

/** The obstacles appear just before the prewrite gets its latches, so that an earlier read cannot have seen them. */
export async function obstaclesAmongNewKeys(context: ScenarioContext): Promise<void> {
  const keys = paddedKeys(OBSTACLES, UNUSED, padding(context, 'other keys', PREWRITE_KEYS));
  await expectEachObstacleReported(context, keys, { areLate: true });
}

/**
 * After a split or a merge, the client groups its keys differently, so a request can be repeated only in part. Here the
 * first and the last key have conflicts too, because a solution that reads a range of keys can miss its ends.
 */
export async function obstaclesAmongOwnLocks(context: ScenarioContext): Promise<void> {
  const inner = paddedKeys(OBSTACLES, OWN_DELETE, padding(context, 'other keys', PREWRITE_KEYS));
  const keys = keysIn([LATER_PUT, ...inner.map(({ state }) => state), LATER_PUT], OWN_DELETE);
  await expectEachObstacleReported(context, keys, { areLate: false });
}

/** A response need not have all errors. So the test leaves out the keys that it names, and sends the others again. */
async function expectEachObstacleReported(
  context: ScenarioContext,
  all: readonly PaddedKey[],
  { areLate }: { areLate: boolean },
): Promise<void> {
  let obstacles = all.filter(({ isPadding }) => !isPadding);
  while (obstacles.length > 0) {
    const keys = all.filter((key) => key.isPadding || obstacles.includes(key));
    const region = await CheckedRegion.start(context, areLate ? [] : recordsOfKeys(keys));
    const response = await expectAmongPadding(region, 'kvPrewrite', prewriteOfKeys(keys), {
      keys,
      property: 'write conflicts',
      ...(areLate && {
        meanwhile: recordsOfKeys(obstacles),
        why: 'Other requests locked or wrote some of the keys just before the prewrite got its latches.',
      }),
    });
    const named = (response as PrewriteResponse).errors.map((error) => (error.locked ?? error.conflict)?.key);
    const others = obstacles.filter(({ key }) => !named.some((name) => equalValues(name, key)));
    // A conflict need not name its key.
    obstacles = others.length < obstacles.length ? others : obstacles.slice(1);
  }
}

/** The keys that are locked already must stay as they are, and the others must get their locks. */
export const PARTLY_PREWRITTEN: readonly Mixture[] = [
  { special: [UNUSED, OLD_VALUE, OWN_OLD_LOCK], usual: OWN_DELETE },
  { special: [OWN_OLD_LOCK, OWN_PUT], usual: UNUSED },
];

/** The locks must be committed, and the keys that are committed already must stay as they are. */
export const PARTLY_COMMITTED: readonly Mixture[] = [
  { special: [OWN_PUT, OWN_OLD_LOCK, followedBy(COMMITTED, LATER_LOCK)], usual: COMMITTED },
  { special: [COMMITTED, followedBy(COMMITTED, LATER_LOCK), followedBy(COMMITTED, LATER_PUT)], usual: OWN_DELETE },
];

interface Mixture {
  readonly special: readonly KeyState[];
  readonly usual: KeyState;
}

/** Each key must get the lock of its own mutation, and all of them in one batch. */
export async function locksEachKindOfMany(context: ScenarioContext): Promise<void> {
  const keys = paddedKeys([OWN_PUT], OWN_DELETE, padding(context, 'other keys', REQUEST_KEYS));
  await expectAmongPadding(await CheckedRegion.start(context), 'kvPrewrite', prewriteOfKeys(keys), {
    keys,
    response: { errors: [] },
    writes: recordsOfKeys(keys),
    property: 'prewrite',
  });
}

export async function prewritesTheRest(context: ScenarioContext, { special, usual }: Mixture): Promise<void> {
  const keys = paddedKeys(special, usual, padding(context, 'other keys', PREWRITE_KEYS));
  const region = await CheckedRegion.start(context, recordsOfKeys(keys));
  const writes = keys.flatMap(({ key, state }) => (state.lock === undefined ? OWN_DELETE.records(key) : []));
  await expectAmongPadding(region, 'kvPrewrite', prewriteOfKeys(keys), {
    keys,
    response: { errors: [] },
    writes,
    property: 'repeated requests',
    why: 'Transaction 20 has locked only some of the keys. These locks must stay, and the other keys must be locked.',
  });
}

export async function commitsTheRest(context: ScenarioContext, { special, usual }: Mixture): Promise<void> {
  const keys = paddedKeys(special, usual, padding(context, 'other keys', REQUEST_KEYS));
  const region = await CheckedRegion.start(context, recordsOfKeys(keys));
  await expectAmongPadding(region, 'kvCommit', commitOfKeys(keys), {
    keys,
    response: SUCCESS,
    writes: commitsOfKeys(keys),
    property: 'repeated requests',
    why: 'Transaction 20 has committed only some of the keys. The request must commit the others.',
  });
}

/** Each request has the padding, and one key that cannot be committed. */
export async function oneKeyCannotCommit(context: ScenarioContext, usual: KeyState): Promise<void> {
  const special = [ROLLED_BACK, UNUSED, EARLIER_LOCK, followedBy(ROLLED_BACK, LATER_LOCK), LATER_PUT];
  const all = paddedKeys(special, usual, padding(context, 'other keys', REQUEST_KEYS));
  const region = await CheckedRegion.start(context, recordsOfKeys(all));
  for (const failing of all.filter(({ isPadding }) => !isPadding)) {
    const keys = all.filter((key) => key.isPadding || key === failing);
    // Also accepted, here and below: the error `retryable` instead of `abort`.
    const expected = { keys, response: ABORT, property: 'all or nothing' } as const;
    await expectAmongPadding(region, 'kvCommit', commitOfKeys(keys), expected);
  }
}

export async function rolledBackMeanwhile(context: ScenarioContext): Promise<void> {
  const count = padding(context, 'other keys', REQUEST_KEYS);
  const keys = withLongKeys(paddedKeys([ROLLED_BACK], OWN_DELETE, count), count);
  const records = keys.flatMap(({ key }) => OWN_DELETE.records(key));
  const region = await CheckedRegion.start(context, records);
  const { key } = keys.findLast(({ isPadding }) => !isPadding)!;
  await expectAmongPadding(region, 'kvCommit', commitOfKeys(keys), {
    keys,
    meanwhile: [unlocked(key), rolledBack(key, 20n)],
    response: ABORT,
    property: 'latches',
    why: 'Another request rolled back the last key but one, just before the commit got its latches.',
  });
}

/** The value and the commit record of transaction 20 lie behind the records of many other transactions. */
export async function commitBehindManyRecords(context: ScenarioContext): Promise<void> {
  const region = await CheckedRegion.start(context, committedPut('k', 'v', 20n, 25n));
  region.region.addPadding(idleHistory('k', padding(context, 'newer records')), 'repeated requests');
  await region.expectCommit(commitOf(20n, 25n, 'k'), [], 'repeated requests');
  for (const version of [25n, MUCH_LATER]) await region.expectGet(version, 'k', 'v');
}

/** Also accepted: a prewrite that ignores the rollbacks of other transactions. Then it must find the put below them. */
export async function conflictBehindManyRollbacks(context: ScenarioContext): Promise<void> {
  const count = padding(context, 'newer rollbacks');
  const rollbacks = Array.from({ length: count }, (_, i) => rolledBack('k', BigInt(100 + i)));
  const region = await CheckedRegion.start(context, [...committedPut('k', 'v', 15n, 21n), ...rollbacks]);
  const conflictTs = BigInt(99 + count);
  const conflict = writeConflict({ startTs: 20n, conflictTs, key: bytesOf('k'), primary: bytesOf('k') });
  await region.expectPrewriteRefused(prewriteOf(20n, [put('k', 'new')]), [conflict], 'write conflicts');
}

/** However many requests have met a lock, only lab4c's requests may remove it. */
export async function lockOutlastsRequests(context: ScenarioContext): Promise<void> {
  const lock = { primary: bytesOf('k'), startTimestamp: 10n, ttlMs: 3000, kind: WriteKind.Delete };
  const region = await CheckedRegion.start(context, [...OLD_VALUE.records(lock.primary), lockedBy('k', 10n, lock)]);
  const error = locked(lock.primary, lock);
  await expectAgainAndAgain(region, 'kvGet', () => getAt(MUCH_LATER, 'k'), {
    response: GetResponse.create({ error }),
    property: 'reads of locked keys',
  });
  await expectAgainAndAgain(region, 'kvPrewrite', () => prewriteOf(MUCH_LATER, [put('k', 'new')]), {
    response: { errors: [error] },
    property: 'write conflicts',
  });
}

/** A locked key gets the mutation that has locked it. Most others are deleted, which is faster than a put. */
function prewriteOfKeys(keys: readonly PaddedKey[]): PrewriteRequest {
  const mutationOf = ({ key, state }: PaddedKey): Mutation => {
    const kind = state.lock ?? state.wanted;
    if (kind === WriteKind.Put) return put(key, 'by 20');
    return kind === WriteKind.Lock ? lockOnly(key) : remove(key);
  };
  return prewriteOf(20n, keys.map(mutationOf), { primary: PRIMARY });
}

function commitOfKeys(keys: readonly PaddedKey[]): CommitRequest {
  return { startVersion: 20n, commitVersion: 25n, keys: keys.map(({ key }) => key) };
}
