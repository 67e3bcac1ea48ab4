import type { Breach } from '#grader/diagnosis/contracts/breach';
import type { Clause, Contracts } from '#grader/diagnosis/contracts/contract';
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
} from '#grader/parts/lab4b/contracts/changes';
import { checkRequest } from '#grader/parts/lab4b/contracts/requests';
import { showList } from '#grader/diagnosis/contracts/values';
import { ABORT, SUCCESS } from '#grader/parts/scenarios/transactions/compare-responses';
import { checkRolledBack } from '#grader/parts/scenarios/transactions/write-rules';
import type { MemTree } from '#kit/engines/mem-tree';
import { printTimestamp } from '#kit/timestamp';
import type { BatchRollbackRequest, BatchRollbackResponse } from '#kit/wire/kvrpc';
import type * as BatchRollback from '#labs/lab4c/batch-rollback';

const ABORTS: Clause = {
  broken: 'did not return the error `abort`, although the transaction has committed the key',
  hint: "How do you find this transaction's commit, even if others have written the key since then?",
  exam: {
    rule: 'A commit is final, so a rollback fails if the transaction has committed one of the keys.',
    harm:
      'The client believes that the transaction is undone, and its other keys are rolled back, so half of it ' +
      'remains.',
    question: 'What is the result, if all other keys succeed?',
  },
};

const SUCCEEDS: Clause = {
  broken: 'did not succeed, although every key can be rolled back',
  hint: 'A rollback can come early, late or twice. What is the only thing that makes it impossible?',
  exam: {
    rule:
      'A rollback succeeds unless the transaction has committed a key. It may be repeated, or arrive before the ' +
      'prewrite.',
    question: 'What is the result, if all other keys succeed?',
  },
};

const RECORDS_ROLLBACK: Clause = {
  broken: 'did not write a rollback record for a key',
  hint: 'A prewrite of this transaction may still be in flight. What stops it on this key, and at which timestamp?',
  exam: {
    rule: 'A rollback leaves a record on each key, even on one that the transaction has not locked.',
    harm: 'A late prewrite succeeds, and revives a transaction that others have seen rolled back.',
  },
};

const UNLOCKS: Clause = {
  broken: 'did not remove the lock of the transaction',
  hint: 'What does a later request for this key check first?',
};

const REMOVES_VALUE: Clause = {
  broken: 'did not remove the value of the transaction',
  hint: 'What has the prewrite stored for this key, and who will ever remove it?',
};

const OTHERS_STAY: Clause = {
  broken: 'changed a lock, record or value that must not change',
  hint: 'Which transaction does it belong to, and which transaction is rolled back?',
  exam: {
    rule: 'A rollback removes only its own transaction’s lock and value, and leaves one record. Everything else stays.',
    question: 'What happens to the lock, records and values of the described key?',
  },
};

export const BATCH_ROLLBACK: Contracts<typeof BatchRollback> = {
  kvBatchRollback(call, store, { startVersion, keys }) {
    const request = { startVersion, keys: [...keys] };
    const given = (): string => describeRollback(request);
    checkRequest(call, store, {
      given,
      maySkipStore: true,
      closesIterators: true,
      judge: ({ response, batch, data: { tree } }) =>
        judgeRollback(request, { tree, batch, overlooked: call.overlooked, given }, response),
    });
  },
  rollbackKey(call, transaction, key) {
    const request = { startVersion: transaction.startTimestamp, keys: [key] };
    const given = (): string => describeRollback(request);
    checkKeyEnding(call, transaction, key, given, (change, response) => judgeRollback(request, change, response));
  },
};

function describeRollback({ startVersion, keys }: BatchRollbackRequest): string {
  return `It rolls back transaction ${printTimestamp(startVersion)} on ${showList(keys)}.`;
}

function judgeRollback(
  { startVersion, keys }: BatchRollbackRequest,
  change: Change,
  response: BatchRollbackResponse,
): Breach | undefined {
  const progress = progressOn(change, keys, startVersion);
  if (progress === undefined) return undefined;
  const failing = progress.find(isCommitted);
  if (failing !== undefined)
    return (
      findWrongError(change, failing.key, ABORTS, [ABORT, response], 'kvBatchRollback') ??
      findWrongChange(change, () => [], FAILS_WITHOUT_WRITES)
    );
  const promised = (after: MemTree): Promised[] => progress.flatMap((each) => checkRollback(after, each, startVersion));
  const unusual = progress.find(({ lock }) => lock === undefined);
  return (
    findWrongError(change, unusual?.key ?? keys[0], SUCCEEDS, [SUCCESS, response]) ??
    findWrongChange(change, promised, OTHERS_STAY)
  );
}

export function checkRollback(after: MemTree, { key, lock, record }: Progress, start: bigint): Promised[] {
  if (record !== undefined) return [];
  const clauses = { record: RECORDS_ROLLBACK, 'no lock': UNLOCKS, 'no value': REMOVES_VALUE };
  return underClauses(checkRolledBack(after, key, start, lock !== undefined), clauses);
}
