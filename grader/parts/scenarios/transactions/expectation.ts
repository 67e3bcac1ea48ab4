/** What a test expects of one request: literal values, or only that it follows the rules. */
import { EMPTY_REGION, type RegionModel, modelOfKey, recordsOf } from '#grader/parts/scenarios/mvcc/region-model';
import type { RequestName } from '#grader/parts/scenarios/mvcc/transaction-requests';
import type { Overlooked } from '#harness/verdict/detail';
import type { Property } from '#harness/verdict/property';
import type { WriteBatch } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import type { PrewriteRequest, PrewriteResponse } from '#kit/wire/kvrpc';

import { sameResponse } from './compare-responses';
import { hasAllowedErrors, isUnavoidable, mayPass } from './prewrite-errors';
import type { EntryCheck } from './write-rules';

export interface Expectation {
  /** See `sameResponse`. */
  readonly response: object;
  /** The data on the disk afterwards. */
  readonly disk: MemTree;
  /** Another outcome that the page allows. It applies if the solution gives its response. */
  readonly alternative?: Outcome;
  readonly property: Property;
  /** The property that wrong records violate. Default: `property`. */
  readonly ofRecords?: Property;
  /** A sentence for the failure message that explains the expected result, if it is not obvious from the request. */
  readonly why?: string;
  /** The keys whose records a message lists. Default: all. */
  readonly keys?: readonly Uint8Array[];
}

type Outcome = Pick<Expectation, 'response' | 'disk'>;

/** The rules in request-rules.ts judge the request. */
export interface ByRules extends Pick<Expectation, 'why' | 'keys'> {
  readonly property: Property;
}

/** What a request must have done to the disk. */
export interface ExpectedWrites extends Omit<Expectation, 'response'> {
  /** The entries that break a rule. `disk` has them as they were found. Default: none. */
  readonly wrong?: readonly EntryCheck[];
  /** The records that make the expected response necessary. Default: none. */
  readonly deciding?: WriteBatch;
}

/** The outcome that a test has listed for the response `found`; `undefined` if the rules must judge a prewrite. */
export function outcomeToCompare(
  usual: Expectation,
  before: MemTree,
  name: RequestName,
  request: object,
  found: unknown,
  overlooked: Overlooked,
): Outcome | undefined {
  const isChosen = (outcome?: Outcome): boolean =>
    outcome !== undefined && sameResponse(name, outcome.response, found, overlooked);
  if (name !== 'kvPrewrite') return isChosen(usual.alternative) ? usual.alternative : usual;
  if (isChosen(usual)) return usual;
  const hasSucceeded = (found as PrewriteResponse | undefined)?.errors?.length === 0;
  const regionOf = (key: Uint8Array): RegionModel => modelOfKey(before, key);
  return hasSucceeded || hasAllowedErrors(regionOf, request as PrewriteRequest, found, overlooked) ? undefined : usual;
}

/** The record that makes the first failing key of a prewrite fail. Empty if a lock does. */
export function firstUnavoidable(before: MemTree, { mutations, startVersion }: PrewriteRequest): WriteBatch {
  const failing = mutations.find(({ key }) => !mayPass(modelOfKey(before, key), key, startVersion));
  const { locks, writes } = failing ? modelOfKey(before, failing.key) : EMPTY_REGION;
  const unavoidable = locks.length > 0 ? [] : writes.filter((write) => isUnavoidable(write, startVersion));
  return recordsOf({ ...EMPTY_REGION, writes: unavoidable.slice(0, 1) });
}
