/** Compares the responses of a solution with expected ones, in the fields that the pages promise. */
import type { RequestName, TransactionRequests } from '#grader/parts/scenarios/mvcc/transaction-requests';
import { equalValues, printBoth } from '#harness/checkers/difference';
import type { Overlooked } from '#harness/verdict/detail';
import { aborted } from '#kit/mvcc/key-errors';
import type { CommitResponse, KeyError, KvPair, ScanResponse } from '#kit/wire/kvrpc';

import { describeAnswer, describePair } from './describe-responses';

export type ResponseTo<Name extends RequestName> = Awaited<ReturnType<TransactionRequests[Name]>>;

/** The two responses of a commit, of a rollback, and of a request that resolves locks. */
export const SUCCESS: CommitResponse = {};
export const ABORT: CommitResponse = { error: aborted('any message') };

/** The message of `abort` and the other fields of a conflict may have any value. */
export function errorFields({ locked, conflict, abort, retryable }: KeyError): object {
  return {
    locked: locked && {
      key: locked.key,
      lockVersion: locked.lockVersion,
      primaryLock: locked.primaryLock,
      lockTtl: locked.lockTtl,
      useAsyncCommit: Boolean(locked.useAsyncCommit),
      ...(locked.useAsyncCommit && { minCommitTs: locked.minCommitTs, secondaries: locked.secondaries }),
    },
    conflict: conflict && { conflictTs: conflict.conflictTs },
    abort: Boolean(abort),
    retryable: Boolean(retryable),
  };
}

/** What a client acts on: the lock, or else the kind of the error. It treats `abort` and `retryable` alike. */
function decisiveFields(error: KeyError): object {
  const { locked, conflict, abort, retryable } = error;
  if (locked) return errorFields({ ...error, abort: '', retryable: '' });
  return conflict ? { conflict: true } : { abort: Boolean(abort || retryable) };
}

type OfError = (error: KeyError) => object;

/** Selects the fields of an error that a test compares. */
export function comparedFields(overlooked: Overlooked): OfError {
  return overlooked.includes('fields of errors') ? decisiveFields : errorFields;
}

export function pairFields(pair: KvPair): object {
  return pairFieldsWith(pair, errorFields);
}

function pairFieldsWith({ key, value, error }: KvPair, ofError: OfError): object {
  return { key, value, error: error && ofError(error) };
}

/** A commit that fails may use the field `retryable` instead of `abort`. */
function commitFields({ error }: CommitResponse, ofError: OfError): object {
  return { error: error && ofError({ ...error, abort: error.abort || error.retryable, retryable: '' }) };
}

const FIELDS: { readonly [Name in RequestName]: (response: ResponseTo<Name>, ofError: OfError) => object } = {
  kvGet: ({ error, value, notFound }, ofError) =>
    error === undefined ? { value, notFound } : { value, error: ofError(error) },
  kvPrewrite: ({ errors }, ofError) => ({ errors: errors.map(ofError) }),
  kvCommit: commitFields,
  kvBatchRollback: ({ error }, ofError) => ({ error: error && ofError(error) }),
  kvResolveLock: commitFields,
  kvScan: ({ pairs }, ofError) => ({ pairs: pairs.map((pair) => pairFieldsWith(pair, ofError)) }),
  kvCheckTxnStatus: ({ lockTtl, commitVersion, action }) => ({ lockTtl, commitVersion, action }),
};

/** Selects fields of a solution's value, which need not have its declared type. `undefined` if it is malformed. */
function fieldsOf<Value>(value: Value, select: (value: Value) => object): object | undefined {
  try {
    return select(value);
  } catch {
    return undefined;
  }
}

export function sameFields<Value>(expected: Value, found: Value, select: (value: Value) => object): boolean {
  return equalValues(fieldsOf(expected, select), fieldsOf(found, select));
}

/** Prints two values. If their fields differ, so do the texts: see `printBoth`. */
export function printFields<Value>(
  expected: Value,
  found: Value,
  select: (value: Value) => object,
  print: (value: Value) => string,
): [expected: string, found: string] {
  const [left, right] = [expected, found].map((value) => fieldsOf(value, select));
  return printBoth(left, right, (fields) => print(fields === left ? expected : found));
}

/** What a rule requires, and what a solution has done instead. */
export type Objection = [expected: string, found: string];

/** Long keys and values are shortened. If that makes the texts equal, this adds where two of their parts differ. */
export function printApart(texts: Objection, expectedPart: unknown, foundPart: unknown): Objection {
  return texts[0] === texts[1] ? printBoth(expectedPart, foundPart, () => texts[0]) : texts;
}

export function sameResponse(
  name: RequestName,
  expected: object,
  found: unknown,
  overlooked: Overlooked = [],
): boolean {
  return sameFields<never>(expected as never, found as never, (response) =>
    FIELDS[name](response, comparedFields(overlooked)),
  );
}

/** Prints two responses for a message. If they differ only in bytes that a text omits, it shows these bytes. */
export function printResponses(name: RequestName, expected: object, found: unknown): [expected: string, found: string] {
  const print = (response: unknown): string => describeAnswer(name, response);
  if (name === 'kvScan' && print(expected) === print(found) && !sameResponse(name, expected, found))
    return printPairs(expected as ScanResponse, found as ScanResponse);
  return printFields<never>(
    expected as never,
    found as never,
    (response) => FIELDS[name](response, errorFields),
    print,
  );
}

/** A scan can have many pairs, so each difference is shown at its pair. */
function printPairs(expected: ScanResponse, found: ScanResponse): [expected: string, found: string] {
  const texts = expected.pairs.map((pair, i) => printFields(pair, found.pairs[i]!, pairFields, describePair));
  return [texts.map(([text]) => text).join('; '), texts.map(([, text]) => text).join('; ')];
}
