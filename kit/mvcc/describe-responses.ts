/** Describes the responses to the requests of transactions for people. */
import { printBytes } from '#kit/bytes';
import { printEnds } from '#kit/print-ends';
import { quantity } from '#kit/quantity';
import { printTimestamp } from '#kit/timestamp';
import {
  Action,
  type CheckSecondaryLocksResponse,
  type CheckTxnStatusResponse,
  type CommitResponse,
  type GetResponse,
  type KeyError,
  type PrewriteResponse,
  type ScanResponse,
} from '#kit/wire/kvrpc';

import { type DescribedMethod, describeKeyError } from './describe-requests';

const DESCRIPTIONS: Partial<Record<DescribedMethod, (response: never) => string>> = {
  kvGet: ({ error, notFound, value }: GetResponse) =>
    describeError(error) ?? (notFound ? 'not found' : printBytes(value)),
  kvPrewrite: (response: PrewriteResponse) =>
    response.errors.map(describeKeyError).join('; ') || describePrewritten(response),
  kvCommit: ({ error }: CommitResponse) => describeError(error) ?? 'committed',
  kvScan: describePairs,
  kvBatchRollback: ({ error }: CommitResponse) => describeError(error) ?? 'rolled back',
  kvResolveLock: ({ error }: CommitResponse) => describeError(error) ?? 'resolved',
  kvCheckTxnStatus: describeStatus,
  kvCheckSecondaryLocks: ({ error, commitTs, locks }: CheckSecondaryLocksResponse) =>
    describeError(error) ??
    (commitTs > 0n ? `committed at ${printTimestamp(commitTs)}` : quantity(locks.length, 'lock')),
};

/** Describes a response in words. Undefined for a region error, and for other methods. */
export function describeResponse(
  method: DescribedMethod,
  response: { readonly regionError?: unknown },
): string | undefined {
  return response.regionError === undefined ? DESCRIPTIONS[method]?.(response as never) : undefined;
}

function describeError(error: KeyError | undefined): string | undefined {
  return error && describeKeyError(error);
}

/**
 * Describes a successful prewrite. With one-phase commit, the keys are already committed. With async commit, it shows
 * the earliest possible commit timestamp.
 */
function describePrewritten({ minCommitTs, onePcCommitTs }: PrewriteResponse): string {
  if (onePcCommitTs > 0n) return `committed at ${printTimestamp(onePcCommitTs)}`;
  return minCommitTs > 0n ? `prewritten, commit at ${printTimestamp(minCommitTs)} or later` : 'prewritten';
}

/** Describes the result of a scan, `2 keys: "a", "b"`, and the locks that the scan found. */
function describePairs({ pairs }: ScanResponse): string {
  const found = pairs.map(({ key, error }) => describeError(error) ?? printEnds(key)).join(', ');
  return pairs.length === 0 ? 'no keys' : `${quantity(pairs.length, 'key')}: ${found}`;
}

/** `committed at 8`, `locked, TTL 3000 ms`, or `rolled back`. */
function describeStatus({ lockTtl, commitVersion, action }: CheckTxnStatusResponse): string {
  if (commitVersion > 0n) return `committed at ${printTimestamp(commitVersion)}`;
  if (lockTtl > 0) return `locked, TTL ${lockTtl} ms`;
  if (action === Action.TTLExpireRollback) return 'rolled back, because its lock had expired';
  return action === Action.LockNotExistRollback ? 'rolled back, because it had no lock' : 'rolled back';
}
