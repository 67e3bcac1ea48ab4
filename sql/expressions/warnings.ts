/** Operations that MySQL completes with a warning. In a write in strict mode, the warning is an error. */
import { type SqlError, sqlError } from '#kit/sql/errors';
import { isRepeating } from '#sql/limits/sliced-evaluation';
import type { SqlType } from '#sql/values/sql-type';

import type { SessionContext } from './compile-context';
import type { Expression } from './expression';
import { isRejected, replaceInvalid, validated } from './invalid-values';

export { isParsedAsNumber, truncated } from './invalid-values';

/** @returns `null`, which is the result of most operations that warn */
export function warn(session: SessionContext, warning: SqlError): null {
  if (session.isStrict === true) throw warning;
  if (!isRepeating()) session.warn?.(warning);
  return null;
}

/** Marks an expression that can warn. A store cannot report a warning, so a strict write evaluates it on the server. */
export function canWarn(expression: Expression, session: SessionContext): Expression {
  return session.isStrict === true && !expression.isConstant ? { ...expression, needsSession: true } : expression;
}

const DIVISION_BY_ZERO = sqlError('ER_DIVISION_BY_ZERO', 'Division by 0');

export function divisionByZero(session: SessionContext): null {
  return session.hasMode?.('ERROR_FOR_DIVISION_BY_ZERO') === false ? null : warn(session, DIVISION_BY_ZERO);
}

/** The same values, with a warning or an error for each text that is no number. */
export function checkedNumber(operand: Expression, to: SqlType, session: SessionContext): Expression {
  if (isRejected(operand, session)) return validated(operand, to, session);
  if (operand.type.isJsonPart === true || (session.warn === undefined && session.isStrict !== true)) return operand;
  return replaceInvalid(operand, to, (warning, value) => warn(session, warning) ?? value);
}
