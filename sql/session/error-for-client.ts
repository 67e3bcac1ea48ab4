import { NotCommitted, OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import { TypeKVError } from '#kit/errors';
import { Unavailable } from '#kit/unavailable';
import { SqlError, conflict } from '#kit/sql/errors';

/**
 * An error of the cluster as MySQL would report it. Clients decide by the number whether they may repeat the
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

/** No number of MySQL says this, so it is the one for unknown errors: no client repeats the transaction by itself. */
export function outcomeUnknown(): SqlError {
  return new SqlError(
    1105,
    'HY000',
    'No answer to the commit: it may have taken effect. Read the data before you repeat the transaction',
  );
}
