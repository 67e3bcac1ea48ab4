import { kvCommit } from '#labs/lab4b/commit';
import { TypeKVError } from '#kit/errors';
import { aborted } from '#kit/mvcc/key-errors';
import { MAX_TIMESTAMP } from '#kit/mvcc/keys';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { printTimestamp } from '#kit/timestamp';
import type { CommitRequest, CommitResponse, KeyError, ResolveLockRequest, ResolveLockResponse } from '#kit/wire/kvrpc';

import { resolveInParts } from './resolve-in-parts';

/**
 * Rejects the start timestamp `MAX_TIMESTAMP`, after which no commit timestamp exists. The rollback record of such a
 * transaction would stay the newest record of its key forever, and every later write of the key would conflict with it.
 *
 * @throws TypeKVError `InvalidArgument`
 */
export function checkStart(startVersion: bigint): void {
  if (startVersion < MAX_TIMESTAMP) return;
  throw new TypeKVError(
    'InvalidArgument',
    `a transaction cannot start at ${startVersion}: get the start timestamp from the scheduler`,
  );
}

/**
 * Calls `kvCommit` after checking that the commit timestamp is after the start timestamp. If it is not, the response
 * has an `abort` error.
 */
export function checkedCommit(store: MvccStore, request: CommitRequest): Promise<CommitResponse> {
  const error = orderError(request);
  return error === undefined ? kvCommit(store, request) : Promise.resolve({ error });
}

/**
 * Resolves locks after checking that the commit timestamp is after the start timestamp. The commit timestamp 0
 * requests a rollback, and is not checked.
 */
export function checkedResolveLock(store: MvccStore, request: ResolveLockRequest): Promise<ResolveLockResponse> {
  const error = request.commitVersion === 0n ? undefined : orderError(request);
  return error === undefined ? resolveInParts(store, request) : Promise.resolve({ error });
}

/**
 * Returns an error unless the commit timestamp is between the start timestamp and `MAX_TIMESTAMP`. An earlier commit
 * would change snapshots that other transactions have already read, and a retry of the commit would not find its
 * record.
 */
function orderError({
  startVersion,
  commitVersion,
}: {
  startVersion: bigint;
  commitVersion: bigint;
}): KeyError | undefined {
  if (commitVersion > startVersion && commitVersion < MAX_TIMESTAMP) return undefined;
  const [start, commit] = [printTimestamp(startVersion), printTimestamp(commitVersion)];
  return aborted(
    `transaction ${start} cannot commit at ${commit}: ` +
      'get the commit timestamp from the scheduler, after the last prewrite',
  );
}
