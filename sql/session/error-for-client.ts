import { NotCommitted, OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import { TypeKVError } from '#kit/errors';
import { Unavailable } from '#kit/unavailable';
import { SqlError, conflict } from '#kit/sql/errors';

/**
 * Translates an error of the cluster into a MySQL error. Clients decide by the error code whether they may retry the
 * transaction.
 */
export function errorForClient(error: unknown): SqlError {
  if (error instanceof SqlError) return error;
  if (error instanceof NotCommitted) return conflict(error.message);
  if (error instanceof Unavailable)
    return new SqlError(1205, 'HY000', `Lock wait timeout exceeded; try restarting transaction (${error.message})`);
  if (error instanceof OutcomeUnknown) return outcomeUnknown();
  if (error instanceof TypeKVError && error.code === 'KeyTooLarge')
    return new SqlError(1071, '42000', `Specified key was too long: ${error.message}`);
  if (error instanceof TypeKVError && error.code === 'InvalidArgument')
    return new SqlError(1197, 'HY000', `Too large: ${error.message}`);
  return new SqlError(1105, 'HY000', `Internal error: ${error instanceof Error ? error.message : String(error)}`);
}

/**
 * The error for a commit with an unknown outcome. MySQL has no code for this. We use 1105 (unknown error), because no
 * client retries it automatically.
 */
export function outcomeUnknown(): SqlError {
  return new SqlError(
    1105,
    'HY000',
    'No answer to the commit: it may have taken effect. Read the data before you repeat the transaction',
  );
}
