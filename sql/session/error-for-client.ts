import { isBelowSafePoint, isCallerRefused } from '#cluster/client/request-refused';
import { LockWaitTimeout } from '#cluster/client/transactions/commit-outcome';
import { NotCommitted, OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import { TypeKVError } from '#kit/errors';
import { Unavailable } from '#kit/unavailable';
import { SqlError, conflict, sqlError } from '#kit/sql/errors';
import { isStringOverflow, valueTooLarge } from '#sql/limits/value-size';
import { tooDeep } from '#sql/parser/expression-depth';

/** Stores have no code for a limit of size. So only the message shows it. */
const SIZE_LIMIT = /; the maximum is \d|is larger than \d+ bytes|keys, which are too many/;

/**
 * Translates an error of the cluster into a MySQL error. Clients decide by the error code whether they may retry the
 * transaction.
 */
export function errorForClient(error: unknown): SqlError {
  if (error instanceof SqlError) return error;
  if (error instanceof NotCommitted) return notCommitted(error.message, error.cause instanceof Unavailable);
  if (error instanceof LockWaitTimeout)
    return sqlError(
      'ER_LOCK_WAIT_TIMEOUT',
      `Lock wait timeout exceeded; try restarting transaction (${error.message})`,
    );
  if (error instanceof Unavailable || isBelowSafePoint(error))
    return temporaryFailure('ER_LOCK_WAIT_TIMEOUT', error.message);
  if (error instanceof OutcomeUnknown) return outcomeUnknown();
  if (isCallerRefused(error))
    return sqlError('ER_UNKNOWN_ERROR', `The cluster refuses this SQL server: ${error.message}`);
  if (hasCode(error, 'KeyTooLarge')) return sqlError('ER_TOO_LONG_KEY', `Specified key was too long: ${error.message}`);
  if (hasCode(error, 'InvalidArgument') && SIZE_LIMIT.test(error.message))
    return sqlError('ER_TRANS_CACHE_FULL', `Too large: ${error.message}`);
  if (isStackOverflow(error)) return tooDeep('the statement and its views are nested too deeply. Simplify them');
  if (isStringOverflow(error)) return valueTooLarge();
  return sqlError('ER_UNKNOWN_ERROR', `Internal error: ${error instanceof Error ? error.message : String(error)}`);
}

/** The error for a transaction that was aborted. Its code tells clients that the transaction has ended. */
export function notCommitted(reason: string, isUnanswered = false): SqlError {
  return isUnanswered ? temporaryFailure('ER_LOCK_DEADLOCK', reason) : conflict(reason);
}

/**
 * MySQL has no code for a cluster that does not answer. We use its codes for locks, because clients retry them. MySQL's
 * text for them would send the reader looking for a lock, so the message names the real cause instead.
 */
function temporaryFailure(code: 'ER_LOCK_WAIT_TIMEOUT' | 'ER_LOCK_DEADLOCK', cause: string): SqlError {
  return sqlError(code, `Temporary failure: ${cause}; try restarting transaction`);
}

/**
 * The connection to a real cluster throws `RequestRefused`, whose message begins with the code. `instanceof` would miss
 * it, because code that is loaded with a solution has its own copy of that class.
 */
function hasCode(error: unknown, code: TypeKVError['code']): error is Error {
  if (error instanceof TypeKVError) return error.code === code;
  return error instanceof Error && error.name === 'RequestRefused' && error.message.startsWith(`${code}:`);
}

/**
 * Each kind of nesting has its own limit, but a statement can combine them, for example a long sum in each of many
 * views. V8 marks the overflow only by its message. The error can be of another realm, so `instanceof` would miss it.
 */
function isStackOverflow(error: unknown): boolean {
  return (error as Partial<Error> | undefined)?.message === 'Maximum call stack size exceeded';
}

/**
 * The error for a commit with an unknown outcome. MySQL has no code for this. We use ER_UNKNOWN_ERROR, because no
 * client retries it automatically.
 */
export function outcomeUnknown(): SqlError {
  return sqlError(
    'ER_UNKNOWN_ERROR',
    'No answer to the commit: it may have taken effect. Read the data before you repeat the transaction',
  );
}
