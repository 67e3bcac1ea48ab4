import type { Breach } from '#grader/diagnosis/contracts/breach';
import type { Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { showList } from '#grader/diagnosis/contracts/values';
import { ABORT, SUCCESS } from '#grader/parts/scenarios/transactions/compare-responses';
import { checkCommitted } from '#grader/parts/scenarios/transactions/write-rules';
import type { MemTree } from '#kit/engines/mem-tree';
import { printTimestamp } from '#kit/timestamp';
import type { CommitRequest, CommitResponse } from '#kit/wire/kvrpc';
import type * as Commit from '#labs/lab4b/commit';

import {
  type Change,
  FAILS_WITHOUT_WRITES,
  type Progress,
  type Promised,
  checkKeyEnding,
  findWrongChange,
  findWrongError,
  isCommitted,
  progressOn,
  underClauses,
} from './changes';
import { checkRequest } from './requests';

const ABORTS: Clause = {
  broken: 'did not return the error `abort` for a key that cannot be committed',
  hint: 'Success tells the client that its write is visible. Has this transaction locked or committed the key?',
  exam: {
    rule:
      'A key can be committed only if it has this transaction’s lock, or its commit record. A rollback record is no ' +
      'commit.',
    question: 'What is the result, if all other keys succeed?',
  },
};

const SUCCEEDS: Clause = {
  broken: 'did not succeed, although this transaction has a lock or a commit record on each key',
  hint: 'A commit can arrive late or twice. What has this transaction left on the key in each case?',
  exam: {
    rule:
      'A commit succeeds if each key has this transaction’s lock or its commit record, because a request can be ' +
      'repeated.',
    harm:
      'The client is told that its transaction has failed, although it is or could be committed. It may then run it ' +
      'twice.',
    question: 'What is the result, if all other keys succeed?',
  },
};

const RECORDS_COMMIT: Clause = {
  broken: 'did not write the right commit record for a locked key',
  hint: 'Does each locked key get a record? Where do its kind and its two timestamps come from?',
};

const UNLOCKS: Clause = {
  broken: 'did not remove the lock of a committed key',
  hint: 'What does a later read of this key check first?',
};

const OTHERS_STAY: Clause = {
  broken: 'changed a lock, record or value that must not change',
  hint: 'Which transaction does it belong to, and who still needs it after the commit?',
};

export const COMMIT: Contracts<typeof Commit> = {
  kvCommit(call, store, { startVersion, commitVersion, keys }) {
    const request = { startVersion, commitVersion, keys: [...keys] };
    const given = (): string => describeCommit(request);
    checkRequest(call, store, {
      given,
      maySkipStore: true,
      closesIterators: false,
      judge: ({ response, batch, data: { tree } }) =>
        judgeCommit(request, { tree, batch, overlooked: call.overlooked, given }, response),
    });
  },
  commitKey(call, transaction, key, commitVersion) {
    const request = { startVersion: transaction.startTimestamp, commitVersion, keys: [key] };
    const given = (): string => describeCommit(request);
    checkKeyEnding(call, transaction, key, given, (change, response) => judgeCommit(request, change, response));
  },
};

function describeCommit({ startVersion, commitVersion, keys }: CommitRequest): string {
  return `Transaction ${printTimestamp(startVersion)} commits ${showList(keys)} at ${printTimestamp(commitVersion)}.`;
}

function judgeCommit(
  { startVersion, commitVersion, keys }: CommitRequest,
  change: Change,
  response: CommitResponse,
): Breach | undefined {
  const progress = progressOn(change, keys, startVersion);
  if (progress === undefined || commitVersion <= startVersion) return undefined;
  const failing = progress.find((each) => each.lock === undefined && !isCommitted(each));
  if (failing !== undefined)
    return (
      findWrongError(change, failing.key, ABORTS, [ABORT, response]) ??
      findWrongChange(change, () => [], FAILS_WITHOUT_WRITES)
    );
  const promised = (after: MemTree): Promised[] => progress.flatMap((each) => checkCommit(after, each, commitVersion));
  return (
    findWrongError(change, progress.find(isCommitted)?.key ?? keys[0], SUCCEEDS, [SUCCESS, response]) ??
    findWrongChange(change, promised, OTHERS_STAY)
  );
}

export function checkCommit(after: MemTree, { key, lock }: Progress, commitTimestamp: bigint): Promised[] {
  if (lock === undefined) return [];
  return underClauses(checkCommitted(after, key, lock, commitTimestamp), {
    record: RECORDS_COMMIT,
    'no lock': UNLOCKS,
  });
}
