import type { Breach } from '#grader/diagnosis/contracts/breach';
import { type Clause, type Contracts, underCourseRule } from '#grader/diagnosis/contracts/contract';
import { showItems, showSafely } from '#grader/parts/lab4a/contracts/show-comparison';
import { describeKey } from '#grader/parts/lab4a/contracts/show-keys';
import { showList } from '#grader/diagnosis/contracts/values';
import { lockedBy, storedValue } from '#grader/parts/scenarios/mvcc/records';
import { type RegionModel, modelOfKey, obstacleOf, withLocks } from '#grader/parts/scenarios/mvcc/region-model';
import {
  comparedFields,
  errorFields,
  printResponses,
  sameFields,
  sameResponse,
} from '#grader/parts/scenarios/transactions/compare-responses';
import { describeError } from '#grader/parts/scenarios/transactions/describe-responses';
import { allowedErrors, missedErrors, prewriteErrors } from '#grader/parts/scenarios/transactions/prewrite-errors';
import { equalValues } from '#harness/checkers/difference';
import { keyId } from '#kit/bytes';
import type { MemTree } from '#kit/engines/mem-tree';
import { WriteKind } from '#kit/mvcc/write';
import { printTimestamp } from '#kit/timestamp';
import type { KeyError, Mutation, PrewriteRequest, PrewriteResponse } from '#kit/wire/kvrpc';
import type * as Prewrite from '#labs/lab4b/prewrite';

import { type Change, FAILS_WITHOUT_WRITES, type Promised, findWrongChange } from './changes';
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
        const regionOf = (key: Uint8Array): RegionModel => modelOfKey(tree, key);
        const errors =
          allowedErrors(regionOf, request, response, call.overlooked) ??
          missedErrors(regionOf, request, response) ??
          prewriteErrors(regionOf, request);
        const promised = request.mutations.flatMap((mutation) => promisedBy(tree, request, mutation));
        return (
          findWrongErrors(change, request, errors, response) ??
          (errors.length > 0
            ? findWrongChange(change, [], FAILS_WITHOUT_WRITES)
            : findWrongChange(change, promised, OTHERS_STAY))
        );
      },
    });
  },
};

/** Asks the model of the tests what one mutation writes if the prewrite succeeds. */
function promisedBy(tree: MemTree, request: PrewriteRequest, mutation: Mutation): Promised[] {
  const { key } = mutation;
  const before = modelOfKey(tree, key);
  const { locks, values } = withLocks(before, { ...request, mutations: [mutation] });
  return [
    ...locks.slice(before.locks.length).map((lock): Promised => [LOCKS, lockedBy(key, request.startVersion, lock)]),
    ...values.map(({ value }): Promised => [STORES_VALUES, storedValue(key, value, request.startVersion)]),
  ];
}

function findWrongErrors(
  { tree, overlooked, given }: Change,
  { mutations, startVersion }: PrewriteRequest,
  errors: readonly KeyError[],
  response: PrewriteResponse,
): Breach | undefined {
  if (sameResponse('kvPrewrite', { errors }, response, overlooked)) return undefined;
  const yours = response?.errors;
  if (!Array.isArray(yours))
    return {
      clause: REPORTS_RIGHT_ERRORS,
      given: given(),
      values: { response: printResponses('kvPrewrite', { errors }, response) },
    };
  const keys = mutations.map((mutation) => mutation.key);
  const keyOf = (error: KeyError | undefined): Uint8Array | undefined =>
    keys.find((each) => equalValues(each, (error?.locked ?? error?.conflict)?.key));
  const isExpected = (error: KeyError): boolean =>
    errors.some((each) => sameFields(each, error, comparedFields(overlooked)));

  // The list may be shorter than the expected one, so an error for a key that passes is wrong at any position.
  for (const [i, error] of yours.entries()) {
    const key = keyOf(error);
    if (key === undefined || obstacleOf(modelOfKey(tree, key), key, startVersion) || isExpected(error)) continue;
    const values = { [`errors[${i}]`]: ['no error for this key', showSafely(error, describeError)] } as const;
    return { clause: REPORTS_NO_MORE, given: `${given()} ${describeKey(tree, key)}`, values };
  }

  const rows = Array.from({ length: Math.max(errors.length, yours.length) }, (_, i) =>
    showItems(errors[i], yours[i], errorFields, describeError),
  );
  const first = rows.findIndex((_, i) => !sameFields(errors[i]!, yours[i]!, comparedFields(overlooked)));
  const key = keyOf(yours.length > errors.length ? yours[first] : errors[first]) ?? keys[0];
  const own = key && modelOfKey(tree, key).writes.find(({ startTimestamp }) => startTimestamp === startVersion);
  const isLate = yours.length === 0 && own !== undefined && own.kind !== WriteKind.Rollback;
  return {
    clause: underCourseRule(clauseFor(errors, yours), 'latePrewriteFails', isLate),
    given: key === undefined ? given() : `${given()} ${describeKey(tree, key)}`,
    values: Object.fromEntries(rows.map((row, i) => [`errors[${i}]`, row])),
  };
}

function clauseFor(expected: readonly KeyError[], yours: readonly KeyError[]): Clause {
  if (yours.length > expected.length) return REPORTS_NO_MORE;
  if (yours.length > 0 || expected.length === 0) return REPORTS_RIGHT_ERRORS;
  return expected[0]?.locked ? REFUSES_LOCKED : REFUSES_CONFLICT;
}
