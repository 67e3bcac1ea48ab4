/**
 * Formats responses so that they can be compared as texts. The functions accept any value, because a solution may
 * return anything.
 */
import { printObject } from '#harness/scenario/print-object';
import { printBytes } from '#kit/bytes';
import { describeKeyError } from '#kit/mvcc/describe-requests';
import { printTimestamp } from '#kit/timestamp';
import type { CommitResponse, GetResponse, KeyError, PrewriteResponse } from '#kit/wire/kvrpc';

export const COMMITTED = 'success';
export const REFUSED = 'the error abort';

/** Formats a get response: `the value "1"`, `not found`, or `the error: …`. */
export function describeGetResponse(response: GetResponse): string {
  return describe(response, ({ error, value, notFound }) => {
    const found = value.length === 0 ? '' : ` and the value ${printBytes(value)}`;
    if (error !== undefined) return `the error: ${describeKeyError(error)}${found}`;
    if (typeof notFound !== 'boolean') throw new TypeError('notFound is missing');
    return notFound ? `not found${found}` : `the value ${printBytes(value)}`;
  });
}

/** Formats a prewrite response: `no errors`, or the list of errors. */
export function describePrewriteResponse(response: PrewriteResponse): string {
  return describe(response, ({ errors }) => describeErrors(errors));
}

export function describeErrors(errors: readonly KeyError[]): string {
  return errors.length === 0 ? 'no errors' : `the errors: ${errors.map(describeError).join('; ')}`;
}

/** Describes a conflict by its commit timestamp only: its other fields may have any value. */
export function describeError({ conflict, ...others }: KeyError): string {
  if (conflict === undefined) return describeKeyError(others);
  const hasOthers = [others.locked, others.abort, others.retryable].some(Boolean);
  return (
    'conflict with the record at ' +
    `${printTimestamp(conflict.conflictTs)}${hasOthers ? `; ${describeKeyError(others)}` : ''}`
  );
}

/** Formats a commit response: `success`, `the error abort` (its message is ignored), or another error. */
export function describeCommitResponse(response: CommitResponse): string {
  return describe(response, ({ error }) => {
    if (error === undefined) return COMMITTED;
    const text = describeKeyError(error);
    return text === `abort: ${error.abort}` ? REFUSED : `the error: ${text}`;
  });
}

function describe<Response>(response: Response, print: (response: Response) => string): string {
  try {
    return print(response);
  } catch {
    return `an invalid response: ${printObject(response)}`;
  }
}
