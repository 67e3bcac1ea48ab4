import { QueueTimeout } from '#cluster/client/store-connection';
import { printTimestamp } from '#kit/timestamp';
import { Unavailable } from '#kit/unavailable';
import type { KeyError } from '#kit/wire/kvrpc';

/** How a transaction ended, as far as its client knows. */
export type CommitOutcome =
  /** All writes take effect at `commitTimestamp`, which is `undefined` for a read-only transaction. */
  | { readonly kind: 'committed'; readonly commitTimestamp: bigint | undefined }
  /**
   * The transaction has no effect and never will. It is safe to retry. `isUnanswered` is set if the cause was not
   * another transaction, but a part of the cluster that does not answer. `isQueued` is set if it has spent its time in
   * a queue of the client.
   */
  | { readonly kind: 'aborted'; readonly reason: string; readonly isUnanswered?: boolean; readonly isQueued?: boolean }
  /** The deciding request got no answer, so the transaction may or may not have committed. */
  | { readonly kind: 'unknown' };

/** The transaction cannot commit. The message says why. */
export class Aborted extends Error {
  override readonly name = 'Aborted';
}

/** The lock of another transaction did not end in time. */
export class LockWaitTimeout extends Unavailable {}

/** The outcome of a transaction that an error has ended. */
export function abortedBy(error: Error): CommitOutcome {
  const isUnanswered = error instanceof Unavailable && !(error instanceof LockWaitTimeout);
  const isQueued = error instanceof QueueTimeout;
  return {
    kind: 'aborted',
    reason: error.message,
    ...(isUnanswered && { isUnanswered }),
    ...(isQueued && { isQueued }),
  };
}

/** @param startVersion that of the refused transaction. lab4b need not put it into a conflict */
export function describeError({ conflict, abort, retryable }: KeyError, startVersion?: bigint): string {
  if (conflict === undefined) return abort || retryable;
  return (
    `another transaction wrote a key at ${printTimestamp(conflict.conflictTs)}, after this one had started at ` +
    `${printTimestamp(startVersion ?? conflict.startTs)}`
  );
}
