/** The requests of lab4b as data: a test sends them to a solution and to a model, and compares the responses. */
import type { RequestName } from '#grader/parts/scenarios/mvcc/transaction-requests';
import { type RegionModel, commit, lockOf, valueAt, withLocks } from '#grader/parts/scenarios/mvcc/region-model';
import type { Overlooked } from '#harness/verdict/detail';
import { EMPTY_BYTES } from '#kit/bytes';
import { locked } from '#kit/mvcc/key-errors';
import { describeRequest as describe } from '#kit/mvcc/describe-requests';
import {
  type CommitRequest,
  type GetRequest,
  GetResponse,
  type PrewriteRequest,
  PrewriteResponse,
} from '#kit/wire/kvrpc';

import { ABORT, type ResponseTo, SUCCESS } from './compare-responses';
import { describeAnswer } from './describe-responses';
import { allowedErrors, prewriteErrors } from './prewrite-errors';

export type AnyRequest =
  | { readonly kind: 'get'; readonly request: GetRequest }
  | { readonly kind: 'prewrite'; readonly request: PrewriteRequest }
  | { readonly kind: 'commit'; readonly request: CommitRequest };

/** The handler of each kind of request. */
export const HANDLER_OF = { get: 'kvGet', prewrite: 'kvPrewrite', commit: 'kvCommit' } as const;

export function describeRequest({ kind, request }: AnyRequest): string {
  return describe(HANDLER_OF[kind], request);
}

/** The user keys that the request names. */
export function keysOf({ kind, request }: AnyRequest): readonly Uint8Array[] {
  if (kind === 'get') return [request.key];
  return kind === 'prewrite' ? request.mutations.map(({ key }) => key) : request.keys;
}

export interface Executed<Name extends RequestName = RequestName> {
  readonly region: RegionModel;
  /** The model's response. */
  readonly answer: ResponseTo<Name>;
  /** The description of `answer`. */
  readonly response: string;
}

export function executed<Name extends RequestName>(
  name: Name,
  region: RegionModel,
  answer: ResponseTo<Name>,
): Executed<Name> {
  return {
    region,
    answer,
    get response() {
      return describeAnswer(name, answer);
    },
  };
}

/** @param found the response of a solution. If the page leaves a choice, the model chooses as this response has */
export function executeOnModel(
  region: RegionModel,
  { kind, request }: AnyRequest,
  found?: unknown,
  overlooked?: Overlooked,
): Executed {
  if (kind === 'get') return executed('kvGet', region, getFromModel(region, request));
  if (kind === 'commit') {
    const after = commit(region, request);
    return executed('kvCommit', after ?? region, after === undefined ? ABORT : SUCCESS);
  }
  const chosen = found === undefined ? undefined : allowedErrors(() => region, request, found, overlooked);
  const errors = chosen ?? prewriteErrors(() => region, request);
  const after = errors.length > 0 ? region : withLocks(region, request);
  return executed('kvPrewrite', after, PrewriteResponse.create({ errors }));
}

function getFromModel(region: RegionModel, { key, version }: GetRequest): GetResponse {
  const lock = lockOf(region, key);
  if (lock !== undefined && lock.startTimestamp <= version) return GetResponse.create({ error: locked(key, lock) });
  const value = valueAt(region, key, version);
  return value === undefined ? { value: EMPTY_BYTES, notFound: true } : { value, notFound: false };
}
