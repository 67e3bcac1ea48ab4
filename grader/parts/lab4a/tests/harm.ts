/**
 * Decides whether a wrong result of lab4a is harmful: see `Diagnosis.unsafe`. No client sees these results, so each
 * rule asks what the requests of lab4b and lab4c would do with them.
 */
import { unlessMalformed } from '#grader/parts/scenarios/transactions/harm';
import { equalValues } from '#harness/checkers/difference';
import { isSame } from '#harness/checkers/store/compare-data';
import { keyId } from '#kit/bytes';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import { type Lock, decodeLock } from '#kit/mvcc/lock';
import { type CommittedWrite, WriteKind, decodeWrite } from '#kit/mvcc/write';

export function isWrongValue(expected: Uint8Array | undefined, found: Uint8Array | undefined): boolean {
  if (!found) return expected !== undefined;
  return ArrayBuffer.isView(found) && !isSame(expected, found);
}

/** A lock that does not exist, or a wrong TTL, only makes others wait or abort. */
export function hidesLock(expected: Lock | undefined, found: Lock | undefined): boolean {
  if (expected === undefined) return false;
  const outcome = ({ startTimestamp, kind, primary, asyncCommit }: Lock): unknown[] => [
    startTimestamp,
    kind,
    primary,
    asyncCommit,
  ];
  return !found || (typeof found.startTimestamp === 'bigint' && !equalValues(outcome(expected), outcome(found)));
}

/** For `currentWrite`. If it misses a rollback, a commit still fails, and a rollback only writes its record again. */
export function isWrongOutcome(expected: CommittedWrite | undefined, found: CommittedWrite | undefined): boolean {
  const committedAt = (write: CommittedWrite | undefined): bigint | undefined =>
    write?.kind === WriteKind.Rollback ? undefined : write?.commitTimestamp;
  if (!found) return committedAt(expected) !== undefined;
  if (typeof found.commitTimestamp !== 'bigint') return false;
  return expected === undefined || committedAt(expected) !== committedAt(found);
}

/** For `mostRecentWrite`: whether the transaction `start` could lock the key, although it must meet a conflict. */
export function hidesConflict(
  expected: CommittedWrite | undefined,
  found: CommittedWrite | undefined,
  start: bigint,
): boolean {
  if (expected === undefined) return false;
  const isConflict =
    expected.kind === WriteKind.Rollback ? expected.startTimestamp === start : expected.commitTimestamp > start;
  return isConflict && (!found || found.commitTimestamp < start);
}

/**
 * Whether a put of `expected` is missing or has another meaning. A missing delete only leaves garbage or a lock, and a
 * put may be left out if a later operation deletes its key.
 */
export function losesPut(expected: WriteBatch, found: WriteBatch): boolean {
  const place = ({ cf, key }: WriteOperation): string => `${cf} ${keyId(key)}`;
  return unlessMalformed(() => {
    const last = new Map(expected.map((operation) => [place(operation), operation]));
    const values = new Map(found.flatMap((put) => (put.type === 'put' ? [[place(put), put.value] as const] : [])));
    return expected.some((operation) => {
      if (operation.type !== 'put') return false;
      const value = values.get(place(operation));
      if (value === undefined) return last.get(place(operation)) === operation;
      if (operation.cf === 'lock') return hidesLock(decodeLock(operation.value), decodeLock(value));
      // Whatever remains in the place of a deleted value is garbage.
      if (operation.cf === 'default')
        return last.get(place(operation))!.type === 'put' && isWrongValue(operation.value, value);
      const [wanted, actual] = [decodeWrite(operation.value), decodeWrite(value)];
      return wanted.kind !== actual.kind || wanted.startTimestamp !== actual.startTimestamp;
    });
  });
}
