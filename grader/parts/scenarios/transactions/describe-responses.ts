/** Formats responses for messages. The functions accept any value, because a solution may return anything. */
import type { RequestName } from '#grader/parts/scenarios/mvcc/transaction-requests';
import { printObject } from '#harness/scenario/print-object';
import { equalBytes, printBytes } from '#kit/bytes';
import { describeKeyError } from '#kit/mvcc/describe-requests';
import { printEnds } from '#kit/print-ends';
import { printTimestamp } from '#kit/timestamp';
import {
  Action,
  type CheckTxnStatusResponse,
  type CommitResponse,
  type GetResponse,
  type KeyError,
  type KvPair,
  type PrewriteResponse,
  type ScanResponse,
} from '#kit/wire/kvrpc';

export const COMMITTED = 'success';
export const REFUSED = 'the error abort';

/** Formats a get response: `the value "1"`, `not found`, or `the error: …`. */
export function describeGetResponse(response: GetResponse): string {
  return describe(response, ({ error, value, notFound }) => {
    const found = value.length === 0 ? '' : ` and the value ${printBytes(value)}`;
    if (error !== undefined) return `the error: ${describeKeyError(error)}${found}`;
    if (typeof notFound !== 'boolean') throw new TypeError('notFound is missing');
    return notFound ? `not found${found}` : `the value ${printBytes(value)}`;
  });
}

/** Formats a prewrite response: `no errors`, or the list of errors. */
export function describePrewriteResponse(response: PrewriteResponse): string {
  return describe(response, ({ errors }) => describeErrors(errors));
}

export function describeErrors(errors: readonly KeyError[]): string {
  return errors.length === 0 ? 'no errors' : `the errors: ${errors.map(describeError).join('; ')}`;
}

/** Describes a conflict by its commit timestamp only: its other fields may have any value. */
export function describeError({ conflict, ...others }: KeyError): string {
  if (conflict === undefined) return describeKeyError(others);
  const hasOthers = [others.locked, others.abort, others.retryable].some(Boolean);
  return (
    'conflict with the record at ' +
    `${printTimestamp(conflict.conflictTs)}${hasOthers ? `; ${describeKeyError(others)}` : ''}`
  );
}

/** Formats a commit response: `success`, `the error abort` (its message is ignored), or another error. */
export function describeCommitResponse(response: CommitResponse): string {
  return describe(response, ({ error }) => {
    if (error === undefined) return COMMITTED;
    const isAbort = error.abort && !(error.locked || error.conflict || error.retryable);
    return isAbort ? REFUSED : `the error: ${describeKeyError(error)}`;
  });
}

const DESCRIPTIONS: Readonly<Record<RequestName, (response: never) => string>> = {
  kvGet: describeGetResponse,
  kvPrewrite: describePrewriteResponse,
  kvCommit: describeCommitResponse,
  // The responses to these requests have the same fields as a commit response.
  kvBatchRollback: describeCommitResponse,
  kvResolveLock: describeCommitResponse,
  // Use `Array.from`, because `map` would skip the holes of a sparse array.
  kvScan: ({ pairs }: ScanResponse) => Array.from(pairs, describePair).join('; ') || 'no pairs',
  kvCheckTxnStatus: describeStatus,
};

/** Formats the response to any request. */
export function describeAnswer(name: RequestName, response: unknown): string {
  return describe(response as never, DESCRIPTIONS[name]);
}

/** Formats one result of a scan: `"a"="1"`, or `"b" is locked by transaction 5, primary key "a", TTL 3000 ms`. */
export function describePair({ key, value, error }: KvPair): string {
  const pair = `${printEnds(key)}=${printBytes(value)}`;
  if (error === undefined) return pair;
  const isOfKey = error.locked !== undefined && equalBytes(error.locked.key, key) && value.length === 0;
  return isOfKey ? describeKeyError(error) : `${pair} with the error: ${describeKeyError(error)}`;
}

function describeStatus({ lockTtl, commitVersion, action }: CheckTxnStatusResponse): string {
  return `lockTtl ${lockTtl}, commitVersion ${printTimestamp(commitVersion)}, action ${Action[action] ?? action}`;
}

function describe<Response>(response: Response, print: (response: Response) => string): string {
  try {
    return print(response);
  } catch {
    return `an invalid response: ${printObject(response)}`;
  }
}
