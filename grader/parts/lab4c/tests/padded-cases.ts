/**
 * The hard cases of the other files, at the sizes of a real cluster. A request meets keys that are nearly all alike.
 * The few others decide the outcome, and each has its state in its name.
 */
import {
  COMMITTED,
  EARLIER_LOCK,
  type KeyState,
  LATER_LOCK,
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
  rollbacksOfKeys,
  withLongKeys,
} from '#grader/parts/scenarios/mvcc/padded-keys';
import {
  REQUEST_KEYS,
  RESOLVED_LOCKS,
  RESOLVED_LONG_KEYS,
  SCANNED_KEYS,
} from '#grader/parts/scenarios/mvcc/real-sizes';
import { committed, committedPut, lockedBy, rolledBack, unlocked } from '#grader/parts/scenarios/mvcc/records';
import { MUCH_LATER } from '#grader/parts/scenarios/mvcc/timestamps';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { ABORT, SUCCESS } from '#grader/parts/scenarios/transactions/compare-responses';
import { expectAgainAndAgain, expectAmongPadding } from '#grader/parts/scenarios/transactions/padded-requests';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { WriteKind } from '#kit/mvcc/write';
import type { BatchRollbackRequest, KvPair } from '#kit/wire/kvrpc';

import { expectRequest, statusWith } from './expect-request';
import { lockedPair, pair } from './pairs';

const DELETED: KeyState = { name: 'gone', records: (key) => [committed(key, WriteKind.Delete, 5n, 6n)] };
/** A key with a value, which differs from that of `OLD_VALUE`. */
const REWRITTEN: KeyState = { name: 'rewritten', records: (key) => committedPut(key, 'new', 7n, 8n) };

/** The states that a scan at 20 tells apart, with the pair that it returns for each. */
const SCANNED = new Map<KeyState, (key: Uint8Array) => KvPair[]>([
  [followedBy(OLD_VALUE, REWRITTEN), (key) => [pair(key, 'new')]],
  [followedBy(OLD_VALUE, EARLIER_LOCK), (key) => [lockedPair(key, 10n, { primary: PRIMARY })]],
  [OWN_PUT, (key) => [lockedPair(key, 20n, { primary: PRIMARY })]],
  [followedBy(OLD_VALUE, LATER_LOCK), (key) => [pair(key, 'old')]],
  [followedBy(OLD_VALUE, OVERLAPPING_PUT), (key) => [pair(key, 'old')]],
  [followedBy(OLD_VALUE, ROLLED_BACK), (key) => [pair(key, 'old')]],
  [followedBy(OLD_VALUE, DELETED), () => []],
  [followedBy(DELETED, LATER_PUT), () => []],
  [LATER_LOCK, () => []],
  [REWRITTEN, (key) => [pair(key, 'new')]],
]);

const LOCKED_LATER: KeyState = {
  name: 'to be deleted by 30',
  records: (key) => [lockedBy(key, 30n, { primary: PRIMARY, kind: WriteKind.Delete })],
};

/** Deleted keys do not count for the limit, so a scan passes far more of them than of other keys. */
export async function scansAmongDeletedKeys(context: ScenarioContext): Promise<void> {
  await expectScan(context, scannedKeys(DELETED, padding(context, 'deleted keys', SCANNED_KEYS)));
}

/** A store limits only the records that a scan reads. Nothing limits the locks of a later transaction on new keys. */
export async function scansAmongLaterLocks(context: ScenarioContext): Promise<void> {
  await expectScan(context, scannedKeys(LOCKED_LATER, padding(context, 'locks of a later transaction')));
}

/** Each of the states `SCANNED` comes before and behind the padding, which is one unbroken run. */
function scannedKeys(usual: KeyState, count: number): PaddedKey[] {
  const others = Array.from({ length: count }, () => usual);
  return keysIn([...SCANNED.keys(), ...others, ...SCANNED.keys()], usual);
}

/** The limit leaves out the last pair. */
async function expectScan(context: ScenarioContext, keys: PaddedKey[]): Promise<void> {
  const pairs = keys.flatMap(({ key, state }) => SCANNED.get(state)?.(key) ?? []);
  const region = await CheckedRegion.start(context, recordsOfKeys(keys.filter(({ isPadding }) => !isPadding)));
  region.region.addPadding(recordsOfKeys(keys.filter(({ isPadding }) => isPadding)), 'keys of a scan');
  const request = { startKey: EMPTY_BYTES, limit: pairs.length - 1, version: 20n };
  await expectAmongPadding(region, 'kvScan', request, {
    keys,
    response: { pairs: pairs.slice(0, -1) },
    property: 'keys of a scan',
    why: 'A scan must read each key as kvGet does, however many keys it has passed.',
  });
}

/** The keys that a rollback changes in different ways. */
const NOT_COMMITTED: readonly KeyState[] = [
  OWN_PUT,
  LATER_LOCK,
  EARLIER_LOCK,
  OWN_OLD_LOCK,
  LATER_PUT,
  LATER_ROLLBACK,
  followedBy(ROLLED_BACK, LATER_LOCK),
  UNUSED,
  ROLLED_BACK,
];

/** The padding is locked, was never prewritten, or was rolled back by an earlier request with other keys. */
export async function rollsBackAmongPadding(context: ScenarioContext): Promise<void> {
  for (const usual of [OWN_DELETE, UNUSED, ROLLED_BACK]) await rollsBackEachState(context, usual);
}

async function rollsBackEachState(context: ScenarioContext, usual: KeyState): Promise<void> {
  const keys = paddedKeys(NOT_COMMITTED, usual, padding(context, 'other keys', REQUEST_KEYS));
  const region = await CheckedRegion.start(context, recordsOfKeys(keys));
  await expectAmongPadding(region, 'kvBatchRollback', rollbackOfKeys(keys), {
    keys,
    response: SUCCESS,
    writes: rollbacksOfKeys(keys),
    property: 'rollback',
    why: 'Each key needs a rollback record of transaction 20. Only the locks and values of that transaction must go.',
  });
}

/** Each request has the padding, and one committed key. */
export async function oneKeyIsCommitted(context: ScenarioContext, usual: KeyState): Promise<void> {
  const special = [COMMITTED, followedBy(COMMITTED, followedBy(LATER_PUT, LATER_ROLLBACK))];
  const all = paddedKeys(special, usual, padding(context, 'other keys', REQUEST_KEYS));
  const region = await CheckedRegion.start(context, recordsOfKeys(all));
  for (const failing of all.filter(({ isPadding }) => !isPadding)) {
    const keys = all.filter((key) => key.isPadding || key === failing);
    const expected = { keys, response: ABORT, property: 'committed transactions' } as const;
    await expectAmongPadding(region, 'kvBatchRollback', rollbackOfKeys(keys), expected);
  }
}

export async function committedMeanwhile(context: ScenarioContext): Promise<void> {
  const count = padding(context, 'other keys', REQUEST_KEYS);
  const keys = withLongKeys(paddedKeys([COMMITTED], OWN_DELETE, count), count);
  const records = keys.flatMap(({ key }) => OWN_DELETE.records(key));
  const region = await CheckedRegion.start(context, records);
  const { key } = keys.findLast(({ isPadding }) => !isPadding)!;
  await expectAmongPadding(region, 'kvBatchRollback', rollbackOfKeys(keys), {
    keys,
    meanwhile: [unlocked(key), ...COMMITTED.records(key)],
    response: ABORT,
    property: 'committed transactions',
    why: 'Another request committed the last key but one, just before the rollback got its latches.',
  });
}

/**
 * The put of transaction 20 lies behind the records of many other transactions, and a newer put lies before them.
 * A scan that seeks past these records must not miss the keys that begin with "a".
 */
export async function commitBehindManyRecords(context: ScenarioContext): Promise<void> {
  const [previous, following] = ['A', ['a\0', 'aa', 'b']];
  const region = await CheckedRegion.start(context, [
    ...committedPut('a', 'by 20', 20n, 25n),
    ...committedPut('a', 'newest', MUCH_LATER + 1n, MUCH_LATER + 2n),
    ...[previous, ...following].flatMap((key) => committedPut(key, 'old', 1n, 2n)),
  ]);
  region.region.addPadding(idleHistory('a', padding(context, 'newer records')), 'committed transactions');
  const why = 'Transaction 20 has committed "a" at 25. The newer records belong to other transactions.';
  const status = { primaryKey: bytesOf('a'), lockTs: 20n, currentTs: MUCH_LATER };
  const response = statusWith({ commitVersion: 25n });
  await expectRequest(region, 'kvCheckTxnStatus', status, { property: 'status of a transaction', response, why });
  const rollback = { startVersion: 20n, keys: [bytesOf('a')] };
  await expectRequest(region, 'kvBatchRollback', rollback, {
    property: 'committed transactions',
    response: ABORT,
    why,
  });
  for (const version of [25n, MUCH_LATER, MUCH_LATER + 2n]) {
    const busy = pair('a', version > MUCH_LATER ? 'newest' : 'by 20');
    const pairs = [pair(previous, 'old'), busy, ...following.map((key) => pair(key, 'old'))];
    const scan = { startKey: EMPTY_BYTES, limit: 9, version };
    await expectRequest(region, 'kvScan', scan, { property: 'keys of a scan', response: { pairs }, why });
  }
}

/** Readers keep asking about a slow transaction, whose client has extended the TTL. */
export async function lockOutlastsChecks(context: ScenarioContext): Promise<void> {
  const ttlMs = Number.MAX_SAFE_INTEGER;
  const region = await CheckedRegion.start(context, [lockedBy('a', 20n, { ttlMs, kind: WriteKind.Delete })]);
  await expectAgainAndAgain(
    region,
    'kvCheckTxnStatus',
    () => ({ primaryKey: bytesOf('a'), lockTs: 20n, currentTs: MUCH_LATER }),
    {
      property: 'expired locks',
      response: statusWith({ lockTtl: ttlMs }),
      why: 'The lock has not expired, however often readers ask.',
    },
  );
}

/** Transaction 20 has the first and the last lock of the region. Transaction 22 has one lock, behind the padding. */
export async function resolvesAmongOtherLocks(context: ScenarioContext): Promise<void> {
  const options = { primary: PRIMARY, kind: WriteKind.Delete };
  const others = Array.from({ length: padding(context, 'other locks') }, (_, i) => lockedBy(`m ${i}`, 30n, options));
  const own = [lockedBy('a', 20n, options), lockedBy('y', 22n, options), lockedBy('z', 20n, options)];
  const region = await CheckedRegion.start(context, own);
  region.region.addPadding(others, 'resolving locks');
  const expected = {
    keys: ['a', 'y', 'z'].map((name) => ({ key: bytesOf(name), state: OWN_DELETE, isPadding: false })),
    response: SUCCESS,
    property: 'resolving locks',
    why: `The request must find all locks of its transaction. Transaction 30 has ${others.length} locks before "y".`,
  } as const;
  const commits = ['a', 'z'].flatMap((key) => [unlocked(key), committed(key, WriteKind.Delete, 20n, 25n)]);
  const [commit, rollback] = [
    { startVersion: 20n, commitVersion: 25n },
    { startVersion: 22n, commitVersion: 0n },
  ];
  await expectAmongPadding(region, 'kvResolveLock', commit, { ...expected, writes: commits });
  const writes = [unlocked('y'), rolledBack('y', 22n)];
  await expectAmongPadding(region, 'kvResolveLock', rollback, { ...expected, writes });
}

/** The request reads many locks of each kind. Before it gets their latches, other requests resolve a few of them. */
export async function fewOfManyResolvedMeanwhile(context: ScenarioContext, commitVersion: bigint): Promise<void> {
  const ended = commitVersion === 0n ? ROLLED_BACK : COMMITTED;
  const special = [followedBy(ended, LATER_LOCK), followedBy(ended, LATER_PUT), ended, OWN_PUT, OWN_OLD_LOCK];
  const count = padding(context, 'other locks', RESOLVED_LOCKS);
  const keys = withLongKeys(paddedKeys(special, OWN_DELETE, count), RESOLVED_LONG_KEYS);
  const records = keys.flatMap(({ key, state }) => (state.hasEnded ? OWN_DELETE : state).records(key));
  const region = await CheckedRegion.start(context, records);
  const resolved = keys.filter(({ state }) => state.hasEnded);
  const request = { startVersion: 20n, commitVersion };
  await expectAmongPadding(region, 'kvResolveLock', request, {
    keys,
    meanwhile: resolved.flatMap(({ key, state }) => [unlocked(key), ...state.records(key)]),
    response: SUCCESS,
    writes: commitVersion === 0n ? rollbacksOfKeys(keys) : commitsOfKeys(keys),
    property: 'reading and latching',
    why: `Just before the request got its latches, others resolved and used the keys that are named "${ended.name}".`,
  });
}

function rollbackOfKeys(keys: readonly PaddedKey[]): BatchRollbackRequest {
  return { startVersion: 20n, keys: keys.map(({ key }) => key) };
}
