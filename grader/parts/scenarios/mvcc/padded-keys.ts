/**
 * Keys in each state that transaction 20 can meet, and lists that hide a few such keys among many others. If
 * transaction 20 commits, it does so at 25.
 */
import { among } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { WriteKind } from '#kit/mvcc/write';

import { longKey } from './other-keys';
import { committed, committedPut, lockedBy, removedValue, rolledBack, storedValue, unlocked } from './records';

export interface KeyState {
  /** It becomes a part of the key, so that a failure shows it. */
  readonly name: string;
  readonly records: (key: Uint8Array) => WriteBatch;
  /** The kind of transaction 20's lock, if it has one. */
  readonly lock?: WriteKind;
  /** The kind of lock that transaction 20 asks for, if it has none. Default: `Delete`. */
  readonly wanted?: WriteKind;
  /** Whether transaction 20 has a record. */
  readonly hasEnded?: boolean;
}

const { Put, Delete, Lock } = WriteKind;

/** The primary key of all transactions. It is in no list. */
export const PRIMARY = 'p';

function lockOf(key: Uint8Array, start: bigint, kind: WriteKind, ttlMs?: number): WriteBatch {
  const lock = lockedBy(key, start, { primary: PRIMARY, kind, ttlMs });
  return kind === Put ? [lock, storedValue(key, `by ${start}`, start)] : [lock];
}

export const UNUSED: KeyState = { name: 'new', records: () => [] };
export const OLD_VALUE: KeyState = { name: 'old', records: (key) => committedPut(key, 'old', 1n, 2n) };

export const OWN_PUT: KeyState = { name: 'put', records: (key) => lockOf(key, 20n, Put), lock: Put };
export const OWN_DELETE: KeyState = { name: 'del', records: (key) => lockOf(key, 20n, Delete), lock: Delete };
/** A heartbeat has extended the lock, and another transaction was rolled back while the key was locked. */
export const OWN_OLD_LOCK: KeyState = {
  name: 'long locked',
  records: (key) => [...lockOf(key, 20n, Lock, 9000), rolledBack(key, 22n)],
  lock: Lock,
};

export const COMMITTED: KeyState = {
  name: 'committed',
  records: (key) => [committed(key, Delete, 20n, 25n)],
  hasEnded: true,
};
export const ROLLED_BACK: KeyState = { name: 'rolled back', records: (key) => [rolledBack(key, 20n)], hasEnded: true };

export const EARLIER_LOCK: KeyState = { name: 'locked by 10', records: (key) => lockOf(key, 10n, Lock) };
export const LATER_LOCK: KeyState = { name: 'locked by 30', records: (key) => lockOf(key, 30n, Put) };
export const OVERLAPPING_PUT: KeyState = { name: 'put by 15', records: (key) => committedPut(key, 'v', 15n, 21n) };
export const LATER_PUT: KeyState = { name: 'put by 30', records: (key) => committedPut(key, 'v', 30n, 35n) };
export const LATER_DELETE: KeyState = { name: 'deleted by 30', records: (key) => [committed(key, Delete, 30n, 35n)] };
export const LATER_LOCK_RECORD: KeyState = { name: 'read by 30', records: (key) => [committed(key, Lock, 30n, 35n)] };
export const LATER_ROLLBACK: KeyState = { name: 'given up by 40', records: (key) => [rolledBack(key, 40n)] };

/** The state `first`, after which another transaction has left `second`. */
export function followedBy(first: KeyState, second: KeyState): KeyState {
  const records = (key: Uint8Array): WriteBatch => [...first.records(key), ...second.records(key)];
  return { ...first, name: `${first.name}, ${second.name}`, records };
}

export interface PaddedKey {
  readonly key: Uint8Array;
  readonly state: KeyState;
  readonly isPadding: boolean;
}

/**
 * Lists about `count` keys in the state `usual`, and keys in the states `special`, in ascending order. Each special
 * state comes behind the padding. The first two also come before it and in its middle. The first and the last key are
 * usual ones, so they tell a solution nothing about the others.
 */
export function paddedKeys(special: readonly KeyState[], usual: KeyState, count: number): PaddedKey[] {
  const [first, second = first] = special as readonly [KeyState, ...KeyState[]];
  const others = Array.from({ length: count }, () => usual);
  return keysIn([usual, ...among([first, second, first], others, 'between'), ...special.slice(1), usual], usual);
}

/** One key for each state, in ascending order. Those in the state `usual` are padding. */
export function keysIn(states: readonly KeyState[], usual: KeyState): PaddedKey[] {
  return states.map((state, i) => ({
    key: bytesOf(`${String(i).padStart(5, '0')} ${state.name}`),
    state,
    isPadding: state === usual,
  }));
}

/** Gives the first `count` keys of the padding the greatest length. The order stays the same. */
export function withLongKeys(keys: readonly PaddedKey[], count: number): PaddedKey[] {
  let left = count;
  return keys.map((each) => (each.isPadding && left-- > 0 ? { ...each, key: longKey(each.key) } : each));
}

export function recordsOfKeys(keys: readonly PaddedKey[]): WriteBatch {
  return keys.flatMap(({ key, state }) => state.records(key));
}

/** The operations that commit transaction 20's locks on these keys. */
export function commitsOfKeys(keys: readonly PaddedKey[]): WriteBatch {
  return keys.flatMap(({ key, state: { lock } }) =>
    lock === undefined ? [] : [unlocked(key), committed(key, lock, 20n, 25n)],
  );
}

/** The operations that roll back transaction 20 on these keys, unless it has ended there. */
export function rollbacksOfKeys(keys: readonly PaddedKey[]): WriteBatch {
  return keys.flatMap(({ key, state: { lock, hasEnded } }) => [
    ...(hasEnded ? [] : [rolledBack(key, 20n)]),
    ...(lock === undefined ? [] : [unlocked(key)]),
    ...(lock === Put ? [removedValue(key, 20n)] : []),
  ]);
}

/** The records of `count` transactions from 100 on, none of which has changed the value of the key. */
export function idleHistory(key: string, count: number): WriteBatch {
  return Array.from({ length: count }, (_, i) => {
    const start = BigInt(100 + 2 * i);
    return i % 2 === 0 ? rolledBack(key, start) : committed(key, Lock, start, start + 1n);
  });
}
