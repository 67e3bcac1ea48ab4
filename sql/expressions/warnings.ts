/** Operations that MySQL completes with a warning. In a write in strict mode, the warning is an error. */
import { SqlError } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';
import { isMemberType, splitNumber, textToParse } from '#sql/values/convert';
import { type SqlType, isString } from '#sql/values/sql-type';

import type { SessionFacts } from './compile-context';
import { type Expression, derived } from './expression';

/** @returns `null`, which is the result of most operations that warn */
export function warn(session: SessionFacts, warning: SqlError): null {
  if (session.isStrict === true) throw warning;
  session.warn?.(warning);
  return null;
}

/** Marks an expression that can warn. A store cannot report a warning, so a strict write evaluates it on the server. */
export function canWarn(expression: Expression, session: SessionFacts): Expression {
  return session.isStrict === true && !expression.isConstant ? { ...expression, needsSession: true } : expression;
}

const DIVISION_BY_ZERO = new SqlError(1365, '22012', 'Division by 0');

export function divisionByZero(session: SessionFacts): null {
  return session.hasMode?.('ERROR_FOR_DIVISION_BY_ZERO') === false ? null : warn(session, DIVISION_BY_ZERO);
}

export function truncated(type: string, text: string): SqlError {
  return new SqlError(1292, '22007', `Truncated incorrect ${type} value: '${text.slice(0, 128)}'`);
}

/** Whether a number must be parsed from the values. `ENUM` values and hexadecimal literals have a number. */
export function isParsedAsNumber(type: SqlType): boolean {
  return isString(type) && type.isHexLiteral !== true && !isMemberType(type);
}

/** The same values, with a warning for each text that is no number. */
export function checkedNumber(operand: Expression, to: SqlType, session: SessionFacts): Expression {
  if (operand.type.isJsonPart === true) return operand;
  if (!isParsedAsNumber(operand.type) || (session.warn === undefined && session.isStrict !== true)) return operand;
  const check = (value: Value): Value => {
    if (value === null) return null;
    const text = textToParse(value);
    const [number, rest] = splitNumber(text);
    if (number === '' || rest.trim() !== '') warn(session, truncated(to.kind.toUpperCase(), text));
    return value;
  };
  return canWarn(
    derived(operand.type, [operand], (row) => check(operand.evaluate(row))),
    session,
  );
}
