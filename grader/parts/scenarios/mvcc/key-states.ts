/** The states of the keys that padding adds to a request. In each of them, the request succeeds on the key. */
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { locked } from '#kit/mvcc/key-errors';
import type { Lock } from '#kit/mvcc/lock';
import { WriteKind } from '#kit/mvcc/write';
import type { KvPair } from '#kit/wire/kvrpc';

import { committed, committedPut, lockedBy, removedValue, rolledBack, storedValue, unlocked } from './records';

/** A key, the lock that the request's transaction has or wants on it, and the value for a put. */
export interface Target {
  readonly key: Uint8Array;
  readonly lock: Lock;
  readonly value: Uint8Array;
  /** It is 0 if the request does not commit. */
  readonly commitTimestamp: bigint;
}

/** What a key has, and what the request must do with it. Default of each field: nothing. */
export interface Effect {
  readonly records?: WriteBatch;
  /** What the request writes if it succeeds. */
  readonly writes?: WriteBatch;
  /** What a scan returns. */
  readonly pair?: KvPair;
}

export type State = (target: Target) => Effect;

const { Put, Delete } = WriteKind;
const OLD = bytesOf('old');

function prewritten({ key, lock, value }: Target, start = lock.startTimestamp): WriteBatch {
  return lock.kind === Put
    ? [lockedBy(key, start, lock), storedValue(key, value, start)]
    : [lockedBy(key, start, lock)];
}

function lockedLater(target: Target): WriteBatch {
  return prewritten(target, target.lock.startTimestamp + 1n);
}

function recordOf({ key, lock: { kind, startTimestamp }, commitTimestamp }: Target): WriteBatch {
  return [
    commitTimestamp > 0n ? committed(key, kind, startTimestamp, commitTimestamp) : rolledBack(key, startTimestamp),
  ];
}

/** The request commits or rolls back the lock of its transaction. */
function ownLock(target: Target): Effect {
  const { key, lock, commitTimestamp } = target;
  if (commitTimestamp > 0n) return { records: prewritten(target), writes: [...recordOf(target), unlocked(key)] };
  const value = lock.kind === Put ? [removedValue(key, lock.startTimestamp)] : [];
  return { records: prewritten(target), writes: [...value, unlocked(key), ...recordOf(target)] };
}

function ended(target: Target): Effect {
  const { key, lock, value, commitTimestamp } = target;
  const hasValue = commitTimestamp > 0n && lock.kind === Put;
  return { records: [...recordOf(target), ...(hasValue ? [storedValue(key, value, lock.startTimestamp)] : [])] };
}

/** The states below use the timestamps 1 to 4 for earlier transactions. */
export const EARLIEST_START = 5n;

export const TO_PREWRITE: readonly State[] = [
  (target) => ({ writes: prewritten(target) }),
  (target) => ({ records: prewritten(target) }),
  (target) => ({ records: committedPut(target.key, OLD, 1n, 2n), writes: prewritten(target) }),
];

export const TO_COMMIT: readonly State[] = [ownLock, ended];

export const TO_ROLL_BACK: readonly State[] = [
  ownLock,
  (target) => ({ writes: recordOf(target) }),
  ended,
  (target) => ({ records: lockedLater(target), writes: recordOf(target) }),
];

export const TO_RESOLVE: readonly State[] = [ownLock];

export const LOCKED_BY_ANOTHER: State = (target) => ({ records: lockedLater(target) });

/** These keys do not count for the limit of a scan. */
export const TO_SKIP: readonly State[] = [
  ({ key }) => ({ records: [committed(key, Delete, 3n, 4n)] }),
  ({ key, lock: { startTimestamp } }) => ({ records: committedPut(key, OLD, 3n, startTimestamp + 1n) }),
  ({ key }) => ({ records: [rolledBack(key, 3n)] }),
  LOCKED_BY_ANOTHER,
];

export const TO_RETURN: readonly State[] = [
  ({ key, value }) => ({ records: committedPut(key, value, 1n, 2n), pair: { key, value } }),
  ({ key, lock }) => {
    const earlier = { ...lock, kind: Delete, startTimestamp: 3n };
    return { records: [lockedBy(key, 3n, earlier)], pair: { key, value: EMPTY_BYTES, error: locked(key, earlier) } };
  },
];
