/**
 * Each kind of lock that a request can meet. The region has the keys from "c" to "p", so "a" and "z" belong to other
 * regions. Transaction 20 writes the key "k", which has an old value, and the new key "n".
 */
import { commitOf, lockOnly, prewriteOf, put, remove } from '#grader/parts/scenarios/transactions/requests';
import { bytesOf } from '#kit/bytes';
import { MAX_TIMESTAMP, lockKey } from '#kit/mvcc/keys';
import type { PrewriteRequest } from '#kit/wire/kvrpc';
import { Region } from '#kit/wire/meta';

import { EMPTY_REGION, type RegionModel, commit, withLocks } from './region-model';
import { MUCH_LATER } from './timestamps';

export const REGION_START = bytesOf('c');
export const MIDDLE_REGION = Region.create({ id: 2, startKey: lockKey(REGION_START), endKey: lockKey(bytesOf('p')) });
export const [OLD_KEY, NEW_KEY] = [bytesOf('k'), bytesOf('n')];

const MIN_COMMIT_TIMESTAMP = 25n;
/** A transaction commits after the `minCommitTimestamp` of a lock if another of its locks has a greater one. */
export const COMMIT_TIMESTAMP = 27n;
/** The timestamps from the transaction's start on at which a reader might treat a lock differently. */
export const BLOCKED_TIMESTAMPS = [20n, MIN_COMMIT_TIMESTAMP - 1n, MIN_COMMIT_TIMESTAMP, MUCH_LATER, MAX_TIMESTAMP];

/** Transaction 10 has put "d" and "k". */
export const UNLOCKED = commit(
  withLocks(EMPTY_REGION, prewriteOf(10n, [put('d', 'old'), put(OLD_KEY, 'old')])),
  commitOf(10n, 15n, 'd', OLD_KEY),
)!;

export interface Locked {
  /** The request that has locked "k" and "n". */
  readonly prewrite: PrewriteRequest;
  /** The region after this request. */
  readonly model: RegionModel;
  readonly hasPrimary: boolean;
  readonly isAsync: boolean;
}

interface Protocol {
  readonly primary: string;
  /** Only with async commit: the other keys of the transaction. */
  readonly secondaries?: readonly string[];
}

const PROTOCOLS: readonly Protocol[] = [
  { primary: 'a' },
  { primary: 'k' },
  { primary: 'z' },
  { primary: 'k', secondaries: ['n'] },
  { primary: 'k', secondaries: ['a', 'n', 'z'] },
  { primary: 'a', secondaries: ['k', 'n'] },
];

const MUTATIONS = [
  [put(OLD_KEY, 'new'), put(NEW_KEY, 'new')],
  [remove(OLD_KEY), lockOnly(NEW_KEY)],
  [lockOnly(OLD_KEY), remove(NEW_KEY)],
];

export const EACH_LOCK: readonly Locked[] = PROTOCOLS.flatMap((protocol) =>
  MUTATIONS.map((mutations) => lockWith(prewriteOf(20n, mutations, { primary: protocol.primary }), protocol)),
);

function lockWith(prewrite: PrewriteRequest, { primary, secondaries }: Protocol): Locked {
  const model = withLocks(UNLOCKED, prewrite);
  const hasPrimary = primary === 'k';
  if (secondaries === undefined) return { prewrite, model, hasPrimary, isAsync: false };
  const locks = model.locks.map((lock, i) => {
    // Only the lock of the primary key lists the other keys.
    const listed = hasPrimary && i === 0 ? secondaries.map((key) => bytesOf(key)) : [];
    return { ...lock, asyncCommit: { minCommitTimestamp: MIN_COMMIT_TIMESTAMP, secondaries: listed } };
  });
  return { prewrite, model: { ...model, locks }, hasPrimary, isAsync: true };
}
