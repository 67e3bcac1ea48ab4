/** The page allows several responses to one prewrite. This file checks whether a response is one of them. */
import { type RegionModel, hasLock, lockOf, writesOf } from '#grader/parts/scenarios/mvcc/region-model';
import type { Overlooked } from '#harness/verdict/detail';
import { locked } from '#kit/mvcc/key-errors';
import { type CommittedWrite, WriteKind } from '#kit/mvcc/write';
import { printTimestamp } from '#kit/timestamp';
import type { KeyError, PrewriteRequest, PrewriteResponse } from '#kit/wire/kvrpc';

import { type Objection, comparedFields, errorFields, printApart, sameFields } from './compare-responses';
import { describeError } from './describe-responses';

/** Returns a model that has the lock and the records of a key. */
export type RegionOf = (key: Uint8Array) => RegionModel;

function isConflict({ commitTimestamp }: CommittedWrite, start: bigint): boolean {
  return commitTimestamp >= start;
}

/** Whether no solution may ignore the record: see "Also accepted" in the section "Write conflicts" of lab4b. */
export function isUnavoidable(write: CommittedWrite, start: bigint): boolean {
  const isHarmless = write.kind === WriteKind.Rollback || write.commitTimestamp === start;
  return isConflict(write, start) && (write.startTimestamp === start || !isHarmless);
}

/** Whether each solution must accept the key. */
export function mustPass(region: RegionModel, key: Uint8Array, start: bigint): boolean {
  if (lockOf(region, key) !== undefined) return hasLock(region, key, start);
  return !writesOf(region, key).some((write) => isConflict(write, start));
}

/** Whether a solution may accept the key. */
export function mayPass(region: RegionModel, key: Uint8Array, start: bigint): boolean {
  if (lockOf(region, key) !== undefined) return hasLock(region, key, start);
  return !writesOf(region, key).some((write) => isUnavoidable(write, start));
}

/** Whether the key has the cause that `error` names. A conflict must not lie behind one that is unavoidable. */
export function hasCause(
  region: RegionModel,
  key: Uint8Array,
  start: bigint,
  error: KeyError,
  overlooked: Overlooked,
): boolean {
  if (hasLock(region, key, start)) return false;
  const isReported = (cause: object): boolean => sameFields(cause as KeyError, error, comparedFields(overlooked));
  const lock = lockOf(region, key);
  if (lock !== undefined && isReported(locked(key, lock))) return true;
  const conflicts = writesOf(region, key).filter((write) => isConflict(write, start));
  const named = conflicts.findIndex(({ commitTimestamp }) => isReported({ conflict: { conflictTs: commitTimestamp } }));
  return named >= 0 && !conflicts.slice(0, named).some((write) => isUnavoidable(write, start));
}

/**
 * Whether the page allows the response `found`. Each key has its own choices. A response may leave out errors, and have
 * them in any order, but it needs one if a key must fail.
 */
export function hasAllowedErrors(
  regionOf: RegionOf,
  { mutations, startVersion: start }: PrewriteRequest,
  found: unknown,
  overlooked: Overlooked = [],
): boolean {
  const reported = (found as PrewriteResponse | undefined)?.errors;
  if (!Array.isArray(reported)) return false;
  const keys = mutations.map(({ key }) => ({ key, region: regionOf(key) }));
  if (reported.length === 0) return keys.every(({ key, region }) => mayPass(region, key, start));
  const failing = keys.filter(({ key, region }) => !mustPass(region, key, start));
  return canMatch(reported, failing, (error, { key, region }) => hasCause(region, key, start, error, overlooked));
}

/**
 * Whether there is a different key for each reported error. A conflict need not name its key, so it can fit several. If
 * all of them are taken, an earlier error moves to another key, as in any bipartite matching.
 */
function canMatch<Key>(
  reported: readonly KeyError[],
  keys: readonly Key[],
  fits: (error: KeyError, key: Key) => boolean,
): boolean {
  /** The position in `reported` of the error that each key has got. */
  const owners = new Map<Key, number>();
  const match = (position: number, visited: Set<Key>): boolean => {
    const free = keys.filter((key) => !owners.has(key));
    for (const key of [...free, ...owners.keys()]) {
      if (visited.has(key) || !fits(reported[position]!, key)) continue;
      visited.add(key);
      const owner = owners.get(key);
      if (owner !== undefined && !match(owner, visited)) continue;
      owners.set(key, position);
      return true;
    }
    return false;
  };
  return reported.length <= keys.length && Array.from(reported).every((_, position) => match(position, new Set()));
}

/**
 * Says why a key fails; `undefined` if it does not.
 * @param isLenient whether only the causes count that no solution may ignore
 */
export function describeObstacle(
  region: RegionModel,
  key: Uint8Array,
  start: bigint,
  isLenient: boolean,
): string | undefined {
  if ((isLenient ? mayPass : mustPass)(region, key, start)) return undefined;
  const lock = lockOf(region, key);
  if (lock !== undefined) return describeError(locked(key, lock));
  const conflict = writesOf(region, key).find((write) => !isLenient || isUnavoidable(write, start))!;
  return `conflict with the record at ${printTimestamp(conflict.commitTimestamp)}`;
}

/** If a wrong error reads like the description of the key's obstacle, this adds the field in which they differ. */
export function printErrorApart(region: RegionModel, key: Uint8Array, error: KeyError, texts: Objection): Objection {
  if (texts[0] !== texts[1]) return texts;
  const lock = lockOf(region, key);
  if (lock !== undefined) return printApart(texts, errorFields(locked(key, lock)), errorFields(error));
  return printApart(
    texts,
    { 'type of conflictTs': 'bigint' },
    { 'type of conflictTs': typeof error.conflict?.conflictTs },
  );
}
