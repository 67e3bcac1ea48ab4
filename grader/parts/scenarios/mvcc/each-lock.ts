/**
 * Each kind of lock that a request can meet. The region has the keys from "c" to "p", so "a" and "z" belong to other
 * regions. Transaction 20 writes the key "k", which has an old value, and the new key "n".
 */
import { lockOnly, prewriteOf, put, remove } from '#grader/parts/scenarios/transactions/requests';
import { bytesOf } from '#kit/bytes';
import { MAX_TIMESTAMP, lockKey } from '#kit/mvcc/keys';
import { WriteKind } from '#kit/mvcc/write';
import type { Mutation, PrewriteRequest } from '#kit/wire/kvrpc';
import { Region } from '#kit/wire/meta';

import { type RegionModel, union } from './region-model';
import { MUCH_LATER } from './timestamps';

export const REGION_START = bytesOf('c');
export const MIDDLE_REGION = Region.create({ id: 2, startKey: lockKey(REGION_START), endKey: lockKey(bytesOf('p')) });
export const [OLD_KEY, NEW_KEY] = [bytesOf('k'), bytesOf('n')];

const MIN_COMMIT_TIMESTAMP = 25n;
/** A transaction commits after the `minCommitTimestamp` of a lock if another of its locks has a greater one. */
export const COMMIT_TIMESTAMP = 27n;
/** The timestamps from the transaction's start on at which a reader might treat a lock differently. */
export const BLOCKED_TIMESTAMPS = [20n, MIN_COMMIT_TIMESTAMP - 1n, MIN_COMMIT_TIMESTAMP, MUCH_LATER, MAX_TIMESTAMP];

const OLD_KEYS = [bytesOf('d'), OLD_KEY];

/** Transaction 10 has put "d" and "k". */
export const UNLOCKED: RegionModel = {
  locks: [],
  writes: OLD_KEYS.map((key) => ({ key, kind: WriteKind.Put, startTimestamp: 10n, commitTimestamp: 15n })),
  values: OLD_KEYS.map((key) => ({ key, startTimestamp: 10n, value: bytesOf('old') })),
};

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

interface Change {
  readonly mutations: readonly Mutation[];
  /** The kinds of the locks of "k" and "n". */
  readonly kinds: readonly WriteKind[];
  readonly values?: RegionModel['values'];
}

const CHANGES: readonly Change[] = [
  {
    mutations: [put(OLD_KEY, 'new'), put(NEW_KEY, 'new')],
    kinds: [WriteKind.Put, WriteKind.Put],
    values: [OLD_KEY, NEW_KEY].map((key) => ({ key, startTimestamp: 20n, value: bytesOf('new') })),
  },
  { mutations: [remove(OLD_KEY), lockOnly(NEW_KEY)], kinds: [WriteKind.Delete, WriteKind.Lock] },
  { mutations: [lockOnly(OLD_KEY), remove(NEW_KEY)], kinds: [WriteKind.Lock, WriteKind.Delete] },
];

export const EACH_LOCK: readonly Locked[] = PROTOCOLS.flatMap((protocol) =>
  CHANGES.map((change) => lockWith(change, protocol)),
);

function lockWith({ mutations, kinds, values }: Change, { primary, secondaries }: Protocol): Locked {
  const prewrite = prewriteOf(20n, mutations, { primary });
  const shared = { primary: bytesOf(primary), startTimestamp: 20n, ttlMs: 3000 };
  const plain = [OLD_KEY, NEW_KEY].map((key, i) => ({ key, ...shared, kind: kinds[i]! }));
  const model = union(UNLOCKED, { locks: plain, values });
  const hasPrimary = primary === 'k';
  if (secondaries === undefined) return { prewrite, model, hasPrimary, isAsync: false };
  const locks = model.locks.map((lock, i) => {
    // Only the lock of the primary key lists the other keys.
    const listed = hasPrimary && i === 0 ? secondaries.map((key) => bytesOf(key)) : [];
    return { ...lock, asyncCommit: { minCommitTimestamp: MIN_COMMIT_TIMESTAMP, secondaries: listed } };
  });
  return { prewrite, model: { ...model, locks }, hasPrimary, isAsync: true };
}
