import type { Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import {
  type Promised,
  findWrongChange,
  findWrongError,
  isCommitted,
  progressOn,
} from '#grader/parts/lab4b/contracts/changes';
import { checkCommit } from '#grader/parts/lab4b/contracts/commit';
import { checkRequest } from '#grader/parts/lab4b/contracts/requests';
import { showList } from '#grader/diagnosis/contracts/values';
import { entriesIn, lockIn } from '#grader/parts/scenarios/mvcc/read-records';
import { SUCCESS } from '#grader/parts/scenarios/transactions/compare-responses';
import type { PeekedReader } from '#harness/simulation/disk/peek';
import { keyId } from '#kit/bytes';
import type { MemTree } from '#kit/engines/mem-tree';
import { describeMvccRecord } from '#kit/mvcc/describe-mvcc';
import { decodeUserKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { printTimestamp } from '#kit/timestamp';
import type * as ResolveLock from '#labs/lab4c/resolve-lock';

import { checkRollback } from './batch-rollback';

const SUCCEEDS: Clause = {
  broken: 'did not succeed, although every key can be committed or rolled back as requested',
  hint: 'Which keys does the request concern? Is it an error if there are none, or if another request was faster?',
};

const RESOLVES_ALL: Clause = {
  broken: "did not resolve one of the transaction's locks",
  hint: "Where in the region can this transaction's locks be, and how do you recognize them?",
};

const OTHERS_STAY: Clause = {
  broken: 'changed a lock, record or value that must not change',
  hint: "Does this key have the transaction's lock at the moment when you hold its latch?",
  exam: {
    rule:
      'Resolving commits or rolls back the locks of one transaction, as its primary key has decided. It changes ' +
      'nothing else.',
  },
};

export const RESOLVE_LOCK: Contracts<typeof ResolveLock> = {
  kvResolveLock(call, store, { startVersion: start, commitVersion }) {
    const isCommit = commitVersion !== 0n;
    const given = (): string =>
      isCommit
        ? `It commits transaction ${printTimestamp(start)} at ${printTimestamp(commitVersion)}.`
        : `It rolls back transaction ${printTimestamp(start)}.`;
    call.requires(!isCommit || commitVersion > start);
    checkRequest(call, store, {
      given,
      maySkipStore: false,
      closesIterators: true,
      judgeParts(batch, snapshots) {
        const keys = lockedKeys(snapshots[0]!, start);
        const isLockedIn = (tree: MemTree, key: Uint8Array): boolean => lockIn(tree, key)?.startTimestamp === start;
        const after = snapshots[0]!.tree.apply(batch);
        const left = keys.filter((key) => isLockedIn(after, key));
        // If another request has ended a key, it may have done so in the opposite way.
        if (left.length === 0 || snapshots.some(({ tree }) => left.some((key) => !isLockedIn(tree, key))))
          return undefined;
        return { clause: RESOLVES_ALL, given: given(), values: { 'keys still locked': ['none', showList(left)] } };
      },
      judge({ response, batch, data: { tree }, snapshots }) {
        const change = { tree, batch, overlooked: call.overlooked, given };
        const written = new Set(batch.map(({ key }) => keyId(decodeUserKey(key))));
        const keys = snapshots.flatMap((snapshot) => lockedKeys(snapshot, start));
        const progress = progressOn(change, [...new Map(keys.map((key) => [keyId(key), key])).values()], start);
        if (progress === undefined) return undefined;
        // Nothing is promised if another request has ended a key in the opposite way.
        if (progress.some((each) => !each.lock && (!each.record || isCommitted(each) !== isCommit))) return undefined;
        // The request may miss a lock that the transaction acquires while it runs.
        const isKnown = (key: Uint8Array): boolean => lockIn(snapshots[0]!.tree, key)?.startTimestamp === start;
        const promised = (after: MemTree): Promised[] =>
          progress.flatMap((each) => {
            const results = isCommit ? checkCommit(after, each, commitVersion) : checkRollback(after, each, start);
            if (written.has(keyId(each.key))) return results;
            return isKnown(each.key) ? results.map(([, result]) => [RESOLVES_ALL, result] as const) : [];
          });
        return (
          findWrongError(change, progress.find(({ record }) => record)?.key, SUCCEEDS, [SUCCESS, response]) ??
          findWrongChange(change, promised, OTHERS_STAY)
        );
      },
    });
  },
};

/** Clients of raw requests can store other data among the locks. */
function lockedKeys({ tree, range }: PeekedReader, start: bigint): Uint8Array[] {
  return [...entriesIn(tree, 'lock', range)]
    .filter(({ key, value }) => describeMvccRecord('lock', key, value) && decodeLock(value).startTimestamp === start)
    .map(({ key }) => decodeUserKey(key));
}
