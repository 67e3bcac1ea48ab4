/** The page allows several responses to one prewrite. This file finds the one that a solution has chosen. */
import {
  type PrewriteChecks,
  type RegionModel,
  lockOf,
  obstacleOf,
  writesOf,
} from '#grader/parts/scenarios/mvcc/region-model';
import type { Overlooked } from '#harness/verdict/detail';
import { locked, writeConflict } from '#kit/mvcc/key-errors';
import { WriteKind } from '#kit/mvcc/write';
import type { KeyError, PrewriteRequest, PrewriteResponse } from '#kit/wire/kvrpc';

import { comparedFields, sameFields } from './compare-responses';

/** What the page lets a prewrite do with one key: see "Also accepted" in the section "Write conflicts" of lab4b. */
interface Choices {
  readonly mayPass: boolean;
  /** A response can have at most one of these errors. */
  readonly errors: readonly KeyError[];
}

/**
 * The errors of the response `found` if the page allows them, and otherwise `undefined`. Each key has its own choices.
 * A response may leave out errors, and have them in any order, but it needs one if a key must fail.
 * @param regionOf returns a model that has the lock and the records of a key
 */
export function allowedErrors(
  regionOf: (key: Uint8Array) => RegionModel,
  request: PrewriteRequest,
  found: unknown,
  overlooked: Overlooked = [],
): KeyError[] | undefined {
  const reported = (found as PrewriteResponse | undefined)?.errors;
  if (!Array.isArray(reported)) return undefined;
  const choices = request.mutations.map(({ key }) => choicesFor(regionOf(key), key, request));
  if (reported.length === 0) return choices.every(({ mayPass }) => mayPass) ? [] : undefined;
  const failing = choices.filter(({ errors }) => errors.length > 0);
  return matchErrors(reported, failing, overlooked);
}

function choicesFor(region: RegionModel, key: Uint8Array, request: PrewriteRequest): Choices {
  const { startVersion: startTs, primaryLock: primary } = request;
  const lock = lockOf(region, key);
  if (lock?.startTimestamp === startTs) return { mayPass: true, errors: [] };
  const errors = lock === undefined ? [] : [locked(key, lock)];
  for (const { kind, startTimestamp, commitTimestamp: conflictTs } of writesOf(region, key)) {
    if (conflictTs < startTs) break;
    errors.push(writeConflict({ startTs, primary, key, conflictTs }));
    const mayBeIgnored = startTimestamp !== startTs && (kind === WriteKind.Rollback || conflictTs === startTs);
    if (!mayBeIgnored) return { mayPass: false, errors };
  }
  return { mayPass: lock === undefined, errors };
}

/**
 * Finds a different key for each reported error. A conflict need not name its key, so it can fit several. If all of
 * them are taken, an earlier error moves to another key, as in any bipartite matching.
 * @returns the allowed errors that equal the reported ones, or `undefined` if there is no such matching
 */
function matchErrors(
  reported: readonly KeyError[],
  keys: readonly Choices[],
  overlooked: Overlooked,
): KeyError[] | undefined {
  const matched: KeyError[] = [];
  /** The position in `reported` of the error that each key has got. */
  const owners = new Map<Choices, number>();
  const match = (position: number, visited: Set<Choices>): boolean => {
    const free = keys.filter((key) => !owners.has(key));
    for (const key of [...free, ...owners.keys()]) {
      if (visited.has(key)) continue;
      const error = key.errors.find((each) => sameFields(each, reported[position]!, comparedFields(overlooked)));
      if (error === undefined) continue;
      visited.add(key);
      const owner = owners.get(key);
      if (owner !== undefined && !match(owner, visited)) continue;
      owners.set(key, position);
      matched[position] = error;
      return true;
    }
    return false;
  };
  if (reported.length > keys.length) return undefined;
  return Array.from(reported).every((_, position) => match(position, new Set())) ? matched : undefined;
}

/**
 * If the response `found` has no errors, the errors that no choice of the page avoids. A failure names these, because
 * the solution may be right to pass the other records. `undefined` if there are none.
 */
export function missedErrors(
  regionOf: (key: Uint8Array) => RegionModel,
  request: PrewriteRequest,
  found: unknown,
): KeyError[] | undefined {
  if ((found as PrewriteResponse | undefined)?.errors?.length !== 0) return undefined;
  const errors = prewriteErrors(regionOf, request, { passesRollbacks: true, passesCommitAtStart: true });
  return errors.length > 0 ? errors : undefined;
}

/** One error for each mutation that fails. Without `checks`, these are the errors that a failure message expects. */
export function prewriteErrors(
  regionOf: (key: Uint8Array) => RegionModel,
  { mutations, startVersion: startTs, primaryLock: primary }: PrewriteRequest,
  checks?: PrewriteChecks,
): KeyError[] {
  return mutations.flatMap(({ key }) => {
    const obstacle = obstacleOf(regionOf(key), key, startTs, checks);
    if (obstacle === undefined) return [];
    return 'lock' in obstacle
      ? locked(key, obstacle.lock)
      : writeConflict({ startTs, primary, key, conflictTs: obstacle.conflict });
  });
}
