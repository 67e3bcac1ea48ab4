import type { RegionRequests } from '#cluster/client/region-requests';
import type { LockInfo } from '#kit/wire/kvrpc';

import { sendByRegion } from './requests-by-region';

export interface CheckedLocks {
  /** The commit timestamp if one of the keys is committed, otherwise 0. */
  readonly commitTs: bigint;
  /** The locks of the transaction on all of the keys; `undefined` if one is missing. */
  readonly locks: readonly LockInfo[] | undefined;
}

/**
 * Checks whether a transaction has locked or committed the keys. A key that is neither locked nor committed is rolled
 * back: see `kvCheckSecondaryLocks`.
 *
 * @returns `undefined` if a region does not answer and the answers of the other regions do not determine the outcome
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
 * The commit timestamp of an async-commit transaction whose keys are all locked: the greatest `minCommitTs` of its
 * locks.
 *
 * @param minima the `minCommitTs` of each lock. It is 0 if the store could not choose one
 * @returns 0 if any lock has no `minCommitTs`. Such a transaction falls back to two-phase commit
 */
export function commitTimestampOf(minima: readonly bigint[]): bigint {
  return minima.includes(0n) ? 0n : greatest(minima);
}

function greatest(timestamps: readonly bigint[]): bigint {
  return timestamps.reduce((found, timestamp) => (timestamp > found ? timestamp : found), 0n);
}
