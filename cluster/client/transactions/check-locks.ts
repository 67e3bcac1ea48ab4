import type { RegionRequests } from '#cluster/client/region-requests';
import type { LockInfo } from '#kit/wire/kvrpc';

import { sendByRegion } from './requests-by-region';

export interface CheckedLocks {
  /** Greater than 0 if the transaction has committed one of the keys. */
  readonly commitTs: bigint;
  /** The locks of the transaction on all of the keys; `undefined` if one is missing. */
  readonly locks: readonly LockInfo[] | undefined;
}

/**
 * Finds out which of the keys a transaction has locked or committed. A key with neither is rolled back: see
 * `kvCheckSecondaryLocks`.
 * @returns `undefined` if a region does not answer, and the others do not decide without it
 */
export async function checkLocks(
  requests: RegionRequests,
  startVersion: bigint,
  keys: readonly Uint8Array[],
): Promise<CheckedLocks | undefined> {
  const items = keys.map((key) => ({ key }));
  const replies = await sendByRegion(requests, items, {
    method: 'kvCheckSecondaryLocks',
    request: (context, inRegion) => ({ context, startVersion, keys: inRegion.map(({ key }) => key) }),
  });
  const responses = replies.flatMap((reply) => (reply.kind === 'answered' ? reply.response : []));
  const commitTs = greatest(responses.map((response) => response.commitTs));
  if (commitTs > 0n || responses.some(({ locks }) => locks.length === 0)) return { commitTs, locks: undefined };
  return responses.length < replies.length ? undefined : { commitTs, locks: responses.flatMap(({ locks }) => locks) };
}

/**
 * The commit timestamp of a transaction with async commit, whose keys are all locked.
 * @param minima of all locks. 0: a store could not decide on one
 * @returns 0 if the locks do not decide: the transaction commits in two phases
 */
export function commitTimestampOf(minima: readonly bigint[]): bigint {
  return minima.includes(0n) ? 0n : greatest(minima);
}

function greatest(timestamps: readonly bigint[]): bigint {
  return timestamps.reduce((found, timestamp) => (timestamp > found ? timestamp : found), 0n);
}
