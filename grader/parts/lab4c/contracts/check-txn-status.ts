import type { Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { showSafely } from '#grader/parts/lab4a/contracts/show-comparison';
import { type Progress, findWrongChange, isCommitted, progressOn } from '#grader/parts/lab4b/contracts/changes';
import { checkRequest } from '#grader/parts/lab4b/contracts/requests';
import { modelOfKey } from '#grader/parts/scenarios/mvcc/region-model';
import { describeKey } from '#grader/parts/scenarios/mvcc/show-keys';
import { checkStatus } from '#grader/parts/scenarios/transactions/request-rules';
import { printEnds } from '#kit/print-ends';
import { decomposeTimestamp, printTimestamp } from '#kit/timestamp';
import { Action } from '#kit/wire/kvrpc';
import type * as CheckTxnStatus from '#labs/lab4c/check-txn-status';

import { checkRollback } from './batch-rollback';

const REPORTS_LIVE: Clause = {
  broken: 'gave the wrong answer for a lock that has not expired',
  hint: 'Which parts of the two timestamps count? When exactly does a lock expire? What is `lockTtl` until then?',
  exam: {
    rule:
      'A lock is alive until its TTL has passed, in physical time. The answer then has its TTL, and ' +
      'nothing changes.',
    question: 'What does it answer?',
  },
};

const REPORTS_EXPIRED: Clause = {
  broken: 'gave the wrong answer for an expired lock',
  hint: 'In which millisecond does a lock expire, and what does the client learn about a lock that you remove?',
  exam: {
    rule: 'A primary lock whose TTL has passed, in physical time, is rolled back, and the answer says so.',
    question: 'What does it answer?',
  },
};

const REPORTS_COMMIT: Clause = {
  broken: 'gave the wrong answer for a committed transaction',
  hint: "How do you find this transaction's record among newer ones? What does the client need from it?",
  exam: {
    rule: 'The transaction’s own record on the primary key decides. If it is a commit, the answer has its timestamp.',
    question: 'What does it answer?',
  },
};

const REPORTS_ROLLBACK: Clause = {
  broken: 'gave the wrong answer for a transaction that was already rolled back',
  hint: 'How does a rollback record differ from a commit record? Has this request done anything?',
  exam: {
    rule: 'A rollback record is no commit. The answer has no TTL and no commit timestamp, and nothing is left to do.',
    question: 'What does it answer?',
  },
};

const REPORTS_MISSING: Clause = {
  broken: 'gave the wrong answer for a transaction that has no lock and no record',
  hint: "Who owns the key's lock and records? What must happen to a transaction if its prewrite is lost or late?",
  exam: {
    rule:
      'A transaction with neither its own lock nor a record on the primary key is rolled back there, so that the ' +
      'answer is final.',
    question: 'What does it answer?',
  },
};

const OTHERS_STAY: Clause = {
  broken: 'changed a lock, record or value that must not change',
  hint: "In which cases may this request write? Which transaction's data may it change then?",
};

export const CHECK_TXN_STATUS: Contracts<typeof CheckTxnStatus> = {
  kvCheckTxnStatus(call, store, { primaryKey: key, lockTs, currentTs }) {
    const given = (): string =>
      `It checks transaction ${printTimestamp(lockTs)} on ${printEnds(key)} at ${printTimestamp(currentTs)}.`;
    checkRequest(call, store, {
      given,
      maySkipStore: true,
      closesIterators: true,
      judge({ response, batch, data: { tree } }) {
        const change = { tree, batch, overlooked: call.overlooked, given };
        const [progress] = progressOn(change, [key], lockTs) ?? [];
        if (progress === undefined || progress.lock?.ttlMs === 0) return undefined;
        const ageMs = decomposeTimestamp(currentTs).physicalMs - decomposeTimestamp(lockTs).physicalMs;
        const { lock, record } = progress;
        // If a lock is exactly as old as its TTL, the response decides.
        const saysExpired = response?.action === Action.TTLExpireRollback;
        const isRunning = lock !== undefined && (ageMs < lock.ttlMs || (ageMs === lock.ttlMs && !saysExpired));
        const fields = checkStatus(modelOfKey(tree, key), { primaryKey: key, lockTs }, isRunning, response);
        if (fields.every(({ isRight }) => isRight))
          return findWrongChange(
            change,
            (after) => (isRunning || record ? [] : checkRollback(after, progress, lockTs)),
            OTHERS_STAY,
          );
        const yours = {
          lockTtl: showSafely(response?.lockTtl, String),
          commitVersion: showSafely(response?.commitVersion, printTimestamp),
          action: showSafely(response?.action, (each) => Action[each] ?? String(each)),
        };
        const values = Object.fromEntries(
          fields.map(({ field, isRight, required }) => {
            const hasWrongType = !isRight && yours[field] === required;
            return [
              field,
              [required, hasWrongType ? `${required} (a ${typeof response[field]})` : yours[field]] as const,
            ];
          }),
        );
        const state = lock ? `Its lock has a TTL of ${lock.ttlMs} ms, and is ${ageMs} ms old.` : describeKey(tree, key);
        return { clause: clauseFor(progress, isRunning), given: `${given()} ${state}`, values };
      },
    });
  },
};

function clauseFor(progress: Progress, isRunning: boolean): Clause {
  if (progress.record) return isCommitted(progress) ? REPORTS_COMMIT : REPORTS_ROLLBACK;
  if (progress.lock === undefined) return REPORTS_MISSING;
  return isRunning ? REPORTS_LIVE : REPORTS_EXPIRED;
}
