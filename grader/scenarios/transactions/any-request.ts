/**
 * The requests of lab4b as data: a test sends them to a solution and to a model, and compares the responses as texts.
 */
import type { TransactionRequests } from '#grader/scenarios/mvcc/transaction-requests';
import { type RegionModel, commit, lockOf, prewrite, valueAt } from '#grader/scenarios/mvcc/region-model';
import { printBytes } from '#kit/bytes';
import { locked, writeConflict } from '#kit/mvcc/key-errors';
import { describeCommit, describeGet, describePrewrite } from '#kit/mvcc/describe-requests';
import type { CommitRequest, GetRequest, PrewriteRequest } from '#kit/wire/kvrpc';

import {
  COMMITTED,
  REFUSED,
  describeCommitResponse,
  describeErrors,
  describeGetResponse,
  describePrewriteResponse,
} from './describe-responses';

export type AnyRequest =
  | { readonly kind: 'get'; readonly request: GetRequest }
  | { readonly kind: 'prewrite'; readonly request: PrewriteRequest }
  | { readonly kind: 'commit'; readonly request: CommitRequest };

export function describeRequest({ kind, request }: AnyRequest): string {
  if (kind === 'get') return describeGet(request);
  return kind === 'prewrite' ? describePrewrite(request) : describeCommit(request);
}

/** The user keys that the request names. */
export function keysOf({ kind, request }: AnyRequest): readonly Uint8Array[] {
  if (kind === 'get') return [request.key];
  return kind === 'prewrite' ? request.mutations.map(({ key }) => key) : request.keys;
}

/** @returns a description of the response */
export async function send(requests: TransactionRequests, { kind, request }: AnyRequest): Promise<string> {
  if (kind === 'get') return describeGetResponse(await requests.kvGet(request));
  if (kind === 'prewrite') return describePrewriteResponse(await requests.kvPrewrite(request));
  return describeCommitResponse(await requests.kvCommit(request));
}

export interface Executed {
  readonly region: RegionModel;
  /** The model's response, in the format that `send` returns. */
  readonly response: string;
}

export function executeOnModel(region: RegionModel, { kind, request }: AnyRequest): Executed {
  if (kind === 'get') return { region, response: getFromModel(region, request) };
  if (kind === 'commit') {
    const after = commit(region, request);
    return { region: after ?? region, response: after === undefined ? REFUSED : COMMITTED };
  }
  const { region: after, obstacles } = prewrite(region, request);
  const { startVersion: startTs, primaryLock: primary } = request;
  const errors = obstacles.map((obstacle) =>
    'lock' in obstacle
      ? locked(obstacle.key, obstacle.lock)
      : writeConflict({ startTs, primary, key: obstacle.key, conflictTs: obstacle.conflict }),
  );
  return { region: after, response: describeErrors(errors) };
}

function getFromModel(region: RegionModel, { key, version }: GetRequest): string {
  const lock = lockOf(region, key);
  if (lock !== undefined && lock.startTimestamp <= version) return lockedResponse(key, lock);
  const value = valueAt(region, key, version);
  return value === undefined ? 'not found' : valueResponse(value);
}

export function lockedResponse(key: Uint8Array, lock: Parameters<typeof locked>[1]): string {
  return describeGetResponse({ error: locked(key, lock), value: new Uint8Array(), notFound: false });
}

export function valueResponse(value: Uint8Array): string {
  return `the value ${printBytes(value)}`;
}
