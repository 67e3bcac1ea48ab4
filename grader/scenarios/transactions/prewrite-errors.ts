/** The page allows several responses to one prewrite. This file finds the one that a solution has chosen. */
import { type PrewriteChecks, type RegionModel, obstacleOf } from '#grader/scenarios/mvcc/region-model';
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
    const ordered = prewriteErrors(regionOf, request, checks);
    const all = overlooked.includes('order of errors') ? inOrderOf(found, ordered, overlooked) : ordered;
    const firstConflict = all.find(({ conflict }) => conflict !== undefined);
    // A response may have all errors, only the first error, or only the first conflict.
    const lists = [all, all.slice(0, 1), ...(firstConflict === undefined ? [] : [[firstConflict]])];
    const chosen = lists.find((errors) => sameResponse('kvPrewrite', { errors }, found, overlooked));
    if (chosen !== undefined) return chosen;
  }
  return undefined;
}

/** Sorts the errors as the response `found` does, up to its first error that is not among them. */
function inOrderOf(found: unknown, errors: readonly KeyError[], overlooked: Overlooked): KeyError[] {
  const reported = (found as PrewriteResponse | undefined)?.errors;
  const sorted: KeyError[] = [];
  const others = [...errors];
  for (const error of Array.isArray(reported) ? reported : []) {
    const i = others.findIndex((other) => sameFields(other, error, comparedFields(overlooked)));
    if (i < 0) break;
    sorted.push(...others.splice(i, 1));
  }
  return [...sorted, ...others];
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
