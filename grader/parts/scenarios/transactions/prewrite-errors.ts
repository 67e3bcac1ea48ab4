/** The page allows several responses to one prewrite. This file finds the one that a solution has chosen. */
import { type PrewriteChecks, type RegionModel, obstacleOf } from '#grader/parts/scenarios/mvcc/region-model';
import type { Overlooked } from '#harness/verdict/detail';
import { locked, writeConflict } from '#kit/mvcc/key-errors';
import type { KeyError, PrewriteRequest, PrewriteResponse } from '#kit/wire/kvrpc';

import { comparedFields, sameFields, sameResponse } from './compare-responses';

/** Each combination of the choices under "Also accepted" in the section "Write conflicts" of lab4b's page. */
const CHECKS: readonly PrewriteChecks[] = [
  {},
  { isConflictFirst: true },
  { passesRollbacks: true },
  { isConflictFirst: true, passesRollbacks: true },
].flatMap((checks) => [checks, { ...checks, passesCommitAtStart: true }]);

/**
 * The errors of the response `found` if the page allows them, and otherwise `undefined`.
 * @param regionOf returns a model that has the lock and the records of a key
 */
export function allowedErrors(
  regionOf: (key: Uint8Array) => RegionModel,
  request: PrewriteRequest,
  found: unknown,
  overlooked: Overlooked = [],
): KeyError[] | undefined {
  for (const checks of CHECKS) {
    const all = prewriteErrors(regionOf, request, checks);
    // A response may have any of the errors, in any order, but it needs at least one.
    const reported = reportedIn(found, all, overlooked);
    const errors = reported.length > 0 ? reported : all;
    if (sameResponse('kvPrewrite', { errors }, found, overlooked)) return errors;
  }
  return undefined;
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

/** Those of the errors that the response `found` has, in its order, up to its first error that is not among them. */
function reportedIn(found: unknown, errors: readonly KeyError[], overlooked: Overlooked): KeyError[] {
  const reported = (found as PrewriteResponse | undefined)?.errors;
  const sorted: KeyError[] = [];
  const others = [...errors];
  for (const error of Array.isArray(reported) ? reported : []) {
    const i = others.findIndex((other) => sameFields(other, error, comparedFields(overlooked)));
    if (i < 0) break;
    sorted.push(...others.splice(i, 1));
  }
  return sorted;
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
