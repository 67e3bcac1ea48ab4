import type { Breach } from '#grader/diagnosis/contracts/breach';
import { type Clause, type Contracts, underCourseRule } from '#grader/diagnosis/contracts/contract';
import { showSafely } from '#grader/parts/lab4a/contracts/show-comparison';
import { showList } from '#grader/diagnosis/contracts/values';
import { hasLock, modelOfKey } from '#grader/parts/scenarios/mvcc/region-model';
import { describeKey } from '#grader/parts/scenarios/mvcc/show-keys';
import { describeAnswer, describeError } from '#grader/parts/scenarios/transactions/describe-responses';
import {
  describeObstacle,
  hasAllowedErrors,
  hasCause,
  mayPass,
  mustPass,
  printErrorApart,
} from '#grader/parts/scenarios/transactions/prewrite-errors';
import { checkPrewritten } from '#grader/parts/scenarios/transactions/write-rules';
import { equalValues } from '#harness/checkers/difference';
import { keyId } from '#kit/bytes';
import type { MemTree } from '#kit/engines/mem-tree';
import { WriteKind } from '#kit/mvcc/write';
import { printTimestamp } from '#kit/timestamp';
import type { KeyError, PrewriteRequest, PrewriteResponse } from '#kit/wire/kvrpc';
import type * as Prewrite from '#labs/lab4b/prewrite';

import { type Change, FAILS_WITHOUT_WRITES, type Promised, findWrongChange, underClauses } from './changes';
import { checkRequest } from './requests';

const REFUSES_LOCKED: Clause = {
  broken: 'accepted a key that is locked by another transaction',
  hint: 'How many transactions can have prewritten a key at a time? Does anything about the other lock matter?',
  exam: {
    rule: 'A key that another transaction has locked cannot be prewritten, whichever of the two is older.',
    harm: 'The other lock is overwritten, so that transaction can commit only in part, or an update is lost.',
    question: 'Does the prewrite report an error for the described key?',
  },
};

const REFUSES_CONFLICT: Clause = {
  broken: 'reported no conflict for a key that has a record at or after the start timestamp',
  hint: 'Which records prevent this transaction from writing the key? Consider each kind, and both timestamps.',
  exam: {
    rule:
      'A record at or after the transaction’s start is a conflict. The start itself counts, because its own ' +
      'rollback would be recorded there.',
    harm:
      'The transaction overwrites an update that it has not seen, or a late prewrite revives it after its ' +
      'rollback.',
    question: 'Does the prewrite report an error for the described key?',
  },
};

const REPORTS_NO_MORE: Clause = {
  broken: 'reported an error without a cause, or several errors for one mutation',
  hint: 'Which locks and records cause no error? How many errors can one mutation have?',
  exam: {
    rule:
      'A mutation has at most one error. It fails on another transaction’s lock, or on a record at or after the ' +
      'start timestamp. The transaction’s own lock means that the request is repeated.',
    harm:
      'The client gets an error without a cause, such as one for its own earlier success, and aborts or waits ' +
      'without need.',
  },
};

const REPORTS_RIGHT_ERRORS: Clause = {
  broken: 'reported the wrong errors for its mutations',
  hint: 'Which error does each key get, and with which fields?',
};

const LOCKS: Clause = {
  broken: 'did not write the right lock for a mutation',
  hint: 'Does each mutation get a lock? Where in the request do you find each field of the lock?',
};

const STORES_VALUES: Clause = {
  broken: 'did not store the value of a put',
  hint: 'A commit gets only keys. Where will a reader find the value of each put, even an empty one?',
  exam: {
    rule: 'A prewrite stores the value of each put, because the commit gets only keys.',
    harm: 'The commit publishes a version without a value, so the write is lost.',
  },
};

const OTHERS_STAY: Clause = {
  broken: 'changed a lock, record or value that must not change',
  hint: 'Which mutations have a value? What is left to do for a key that the transaction has locked already?',
};

export const PREWRITE: Contracts<typeof Prewrite> = {
  kvPrewrite(call, store, sent) {
    const request = { ...sent, mutations: sent.mutations.map((mutation) => ({ ...mutation })) };
    const keys = request.mutations.map(({ key }) => key);
    const given = (): string => `Transaction ${printTimestamp(request.startVersion)} prewrites ${showList(keys)}.`;
    call.requires(new Set(keys.map(keyId)).size === keys.length);
    checkRequest(call, store, {
      given,
      maySkipStore: keys.length === 0,
      closesIterators: false,
      judge({ response, batch, data: { tree } }) {
        const change = { tree, batch, overlooked: call.overlooked, given };
        if (!hasAllowedErrors((key) => modelOfKey(tree, key), request, response, call.overlooked))
          return explainErrors(change, request, response);
        if (response.errors.length > 0) return findWrongChange(change, () => [], FAILS_WITHOUT_WRITES);
        return findWrongChange(change, (after) => checkMutations(tree, after, request), OTHERS_STAY);
      },
    });
  },
};

function checkMutations(before: MemTree, after: MemTree, request: PrewriteRequest): Promised[] {
  const due = request.mutations.filter(({ key }) => !hasLock(modelOfKey(before, key), key, request.startVersion));
  const checks = due.flatMap((mutation) => checkPrewritten(after, request, mutation));
  return underClauses(checks, { lock: LOCKS, value: STORES_VALUES });
}

/** Finds one key or one error that refutes a response which the page does not allow. */
function explainErrors(change: Change, request: PrewriteRequest, response: PrewriteResponse): Breach {
  const { tree, overlooked, given } = change;
  const yours = response?.errors;
  if (!Array.isArray(yours)) {
    const values = { response: ['a list of errors', describeAnswer('kvPrewrite', response)] } as const;
    return { clause: REPORTS_RIGHT_ERRORS, given: given(), values };
  }
  if (yours.length === 0) return explainSuccess(change, request);

  const { mutations, startVersion: start } = request;
  const keys = mutations.map(({ key }) => key);
  const failing = keys.filter((key) => !mustPass(modelOfKey(tree, key), key, start));
  const keyOf = (error: KeyError | undefined): Uint8Array | undefined =>
    keys.find((each) => equalValues(each, (error?.locked ?? error?.conflict)?.key));
  const hasAnyCause = (error: KeyError): boolean =>
    failing.some((key) => hasCause(modelOfKey(tree, key), key, start, error, overlooked));
  const breach = (clause: Clause, key: Uint8Array | undefined, i: number, expected: string | undefined): Breach => {
    const found = showSafely(yours[i], describeError);
    const isAlike = key !== undefined && found !== undefined && found === expected;
    const row = isAlike
      ? printErrorApart(modelOfKey(tree, key), key, yours[i]!, [found, found])
      : ([expected, found] as const);
    const about = key === undefined ? given() : `${given()} ${describeKey(tree, key)}`;
    return { clause, given: about, values: { [`errors[${i}]`]: row } };
  };

  for (const [i, error] of yours.entries()) {
    const key = keyOf(error);
    if (key !== undefined && !failing.includes(key) && !hasAnyCause(error))
      return breach(REPORTS_NO_MORE, key, i, 'no error for this key');
  }

  // If each error has a cause, one cause is reported twice.
  const causeless = yours.findIndex((error) => !hasAnyCause(error));
  const named = Array.from(yours, keyOf);
  const repeated = named.findIndex((each, i) => each !== undefined && named.indexOf(each) < i);
  const first = [causeless, repeated].find((position) => position >= 0) ?? yours.length - 1;
  const key = named[first] ?? failing[first] ?? keys[0];
  if (yours.length > failing.length && (causeless < 0 || first >= failing.length))
    return breach(REPORTS_NO_MORE, key, first, undefined);
  // An error that repeats an earlier one stands in the place of another key's error.
  const due = causeless < 0 ? (failing.find((each) => !named.includes(each)) ?? key) : key;
  return breach(REPORTS_RIGHT_ERRORS, due, first, due && describeObstacle(modelOfKey(tree, due), due, start, false));
}

/** Names the first key that no solution may accept. */
function explainSuccess({ tree, given }: Change, { mutations, startVersion: start }: PrewriteRequest): Breach {
  const { key } = mutations.find((each) => !mayPass(modelOfKey(tree, each.key), each.key, start))!;
  const region = modelOfKey(tree, key);
  const isLate = region.writes.some(
    ({ startTimestamp, kind }) => startTimestamp === start && kind !== WriteKind.Rollback,
  );
  return {
    clause: underCourseRule(region.locks.length > 0 ? REFUSES_LOCKED : REFUSES_CONFLICT, 'latePrewriteFails', isLate),
    given: `${given()} ${describeKey(tree, key)}`,
    values: { 'errors[0]': [describeObstacle(region, key, start, true), undefined] },
  };
}
