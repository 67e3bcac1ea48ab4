import { printObject } from '#harness/scenario/print-object';
import type { RequestName } from '#grader/scenarios/mvcc/transaction-requests';
import {
  describeCommitResponse,
  describeGetResponse,
  describePrewriteResponse,
} from '#grader/scenarios/transactions/describe-responses';
import { printBytes } from '#kit/bytes';
import { describeKeyError } from '#kit/mvcc/describe-requests';
import { printTimestamp } from '#kit/timestamp';
import { Action, type CheckTxnStatusResponse, type KvPair, type ScanResponse } from '#kit/wire/kvrpc';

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

/** Formats the response to any request for comparison as text. It accepts any value that a solution may return. */
export function describeAnswer(name: RequestName, response: unknown): string {
  try {
    return DESCRIPTIONS[name](response as never);
  } catch {
    return `an invalid response: ${printObject(response)}`;
  }
}

/** Formats one result of a scan: `"a"="1"`, or `"b" is locked by transaction 5, primary key "a", TTL 3000 ms`. */
export function describePair({ key, value, error }: KvPair): string {
  const pair = `${printBytes(key)}=${printBytes(value)}`;
  if (error === undefined) return pair;
  const isOfKey = error.locked !== undefined && printBytes(error.locked.key) === printBytes(key) && value.length === 0;
  return isOfKey ? describeKeyError(error) : `${pair} with the error: ${describeKeyError(error)}`;
}

function describeStatus({ lockTtl, commitVersion, action }: CheckTxnStatusResponse): string {
  return `lockTtl ${lockTtl}, commitVersion ${printTimestamp(commitVersion)}, action ${Action[action] ?? action}`;
}
