import type { Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { showRow } from '#grader/parts/lab4a/contracts/show-comparison';
import { describeKey } from '#grader/parts/lab4a/contracts/show-keys';
import { type Progress, findWrongChange, isCommitted, progressOn } from '#grader/parts/lab4b/contracts/changes';
import { checkRequest } from '#grader/parts/lab4b/contracts/requests';
import { sameResponse } from '#grader/parts/scenarios/transactions/compare-responses';
import { printEnds } from '#kit/print-ends';
import { decomposeTimestamp, printTimestamp } from '#kit/timestamp';
import { Action, type CheckTxnStatusResponse } from '#kit/wire/kvrpc';
import type * as CheckTxnStatus from '#labs/lab4c/check-txn-status';

import { promisedByRollback } from './batch-rollback';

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
        const [clause, { lockTtl = 0, commitVersion = 0n, action = Action.NoAction }] = statusOf(
          progress,
          ageMs,
          response,
        );
        const promised = action === Action.NoAction ? [] : promisedByRollback(progress, lockTs);
        const values = {
          lockTtl: [lockTtl, response?.lockTtl],
          commitVersion: showRow([commitVersion, response?.commitVersion], printTimestamp),
          action: showRow([action, response?.action], (each) => Action[each] ?? String(each)),
        } as const;
        if (sameResponse('kvCheckTxnStatus', { lockTtl, commitVersion, action }, response))
          return findWrongChange(change, promised, OTHERS_STAY);
        const { lock } = progress;
        const state = lock ? `Its lock has a TTL of ${lock.ttlMs} ms, and is ${ageMs} ms old.` : describeKey(tree, key);
        return { clause, given: `${given()} ${state}`, values };
      },
    });
  },
};

/** The fields of the response that are not 0. If a lock is exactly as old as its TTL, `found` decides. */
function statusOf(
  progress: Progress,
  ageMs: number,
  found: CheckTxnStatusResponse | undefined,
): [Clause, Partial<CheckTxnStatusResponse>] {
  const { lock, record } = progress;
  if (record)
    return isCommitted(progress) ? [REPORTS_COMMIT, { commitVersion: record.commitTimestamp }] : [REPORTS_ROLLBACK, {}];
  if (lock === undefined) return [REPORTS_MISSING, { action: Action.LockNotExistRollback }];
  return ageMs > lock.ttlMs || (ageMs === lock.ttlMs && found?.action === Action.TTLExpireRollback)
    ? [REPORTS_EXPIRED, { action: Action.TTLExpireRollback }]
    : [REPORTS_LIVE, { lockTtl: lock.ttlMs }];
}
