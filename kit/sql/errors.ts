/** An error that a client sees: MySQL's number, the SQLSTATE of the standard, and a message. */
export class SqlError extends Error {
  override readonly name = 'SqlError';

  constructor(
    readonly code: number,
    readonly sqlState: string,
    message: string,
  ) {
    super(message);
  }
}

/**
 * The error for a SQL feature that this server does not support. Such a feature is rejected by name, never
 * misinterpreted.
 */
export function unsupported(what: string): SqlError {
  return new SqlError(1235, '42000', `TypeKV does not support ${what}`);
}

export function syntaxError(message: string): SqlError {
  return new SqlError(1064, '42000', `You have an error in your SQL syntax: ${message}`);
}

export function unknownColumn(name: string, place = 'field list'): SqlError {
  return new SqlError(1054, '42S22', `Unknown column '${name}' in '${place}'`);
}

export function unknownTable(database: string, name: string): SqlError {
  return new SqlError(1146, '42S02', `Table '${database}.${name}' doesn't exist`);
}

export function duplicateEntry(shown: string, index: string): SqlError {
  return new SqlError(1062, '23000', `Duplicate entry '${shown}' for key '${index}'`);
}

export function outOfRange(type: string, where: string): SqlError {
  return new SqlError(1690, '22003', `${type} value is out of range in '${where}'`);
}

/**
 * MySQL's error for a transaction that lost a conflict with another one. Clients recognize its code, and retry the
 * transaction.
 */
export function conflict(reason: string): SqlError {
  return new SqlError(1213, '40001', `Deadlock found when trying to get lock; try restarting transaction (${reason})`);
}

/**
 * The error for a transaction that writes a table whose definition has changed since the transaction began. Clients
 * retry it like a conflict.
 */
export function tableChanged(name: string): SqlError {
  return new SqlError(1412, 'HY000', `Table definition has changed, please retry transaction (${name})`);
}
