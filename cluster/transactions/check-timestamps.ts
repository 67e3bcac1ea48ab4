import { kvCommit } from '#labs/lab4b/commit';
import { kvResolveLock } from '#labs/lab4c/resolve-lock';
import { TypeKVError } from '#kit/errors';
import { aborted } from '#kit/mvcc/key-errors';
import { MAX_TIMESTAMP } from '#kit/mvcc/keys';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { printTimestamp } from '#kit/timestamp';
import type { CommitRequest, CommitResponse, KeyError, ResolveLockRequest, ResolveLockResponse } from '#kit/wire/kvrpc';

/**
 * Refuses a start timestamp after which no commit is possible. The rollback of such a transaction would be the newest
 * record of its key forever, and every later write of the key would conflict with it.
 * @throws TypeKVError `InvalidArgument`
 */
export function checkStart(startVersion: bigint): void {
  if (startVersion < MAX_TIMESTAMP) return;
  throw new TypeKVError(
    'InvalidArgument',
    `a transaction cannot start at ${startVersion}: get the start timestamp from the scheduler`,
  );
}

/** `kvCommit`. A commit timestamp that is not after the start of the transaction is refused, with `abort`. */
export function commitLater(store: MvccStore, request: CommitRequest): Promise<CommitResponse> {
  const error = orderError(request);
  return error === undefined ? kvCommit(store, request) : Promise.resolve({ error });
}

/** `kvResolveLock`, with the same check. The commit timestamp 0 means: roll back. */
export function resolveLater(store: MvccStore, request: ResolveLockRequest): Promise<ResolveLockResponse> {
  const error = request.commitVersion === 0n ? undefined : orderError(request);
  return error === undefined ? kvResolveLock(store, request) : Promise.resolve({ error });
}

/**
 * A commit before the start would change snapshots that others have already read, and a repeated commit would not find
 * the first one.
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
